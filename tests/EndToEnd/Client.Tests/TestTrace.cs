using System.Collections.Concurrent;
using System.Diagnostics;

namespace Kv.Client.Tests;

/// <summary>Records the client's spans of one test. Other tests can run at the same time.</summary>
internal sealed class TestTrace : IDisposable
{
    private readonly ConcurrentQueue<Activity> _spans = new();
    private readonly Activity _parent = new Activity("test").Start();
    private readonly ActivityListener _listener;

    public TestTrace()
    {
        _listener = new()
        {
            ShouldListenTo = source => source.Name == KvClient.ActivitySourceName,
            Sample = (ref _) => ActivitySamplingResult.AllData,
            ActivityStopped = _spans.Enqueue,
        };
        ActivitySource.AddActivityListener(_listener);
    }

    public IEnumerable<Activity> Spans => _spans.Where(span => span.Parent == _parent);

    public void Dispose()
    {
        _listener.Dispose();
        _parent.Dispose();
    }
}
