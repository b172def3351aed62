using Kv.Common.Protos;
using Kv.Node.Api.Responses;
using Kv.Node.Api.Watch;
using Kv.Node.Diagnostics;
using Kv.Node.Platform;
using Xunit;

namespace Kv.Node.Tests.Watch;

/// <summary>A store with a watch hub, and the streams of a test.</summary>
internal sealed class WatchFixture : IAsyncDisposable
{
    private readonly List<WatchSession> _sessions = [];

    public WatchFixture(WatchSettings? settings = null, bool isRunning = true)
    {
        settings ??= new WatchSettings();
        // A hub that is not running routes changes to watchers only when the test advances it.
        Settings = isRunning ? settings : settings with { DirectWatchersMax = 0 };
        var metrics = new NodeMetrics();
        var loader = new ResponseLoader(Values.Reader, new ResponseBudget(() => 1 << 30, TimeProvider.System, metrics), new Deliveries(TimeProvider.System, metrics));
        Hub = new WatchHub(() => Store.State, Settings, loader, HostServices.OfProcess, metrics, fault => Fault = fault);
        Store.Published += Hub.Publish;
        if (isRunning)
        {
            Hub.Start();
        }
    }

    public TestStore Store { get; } = new();

    public StubValueSource Values { get; } = new();

    public WatchSettings Settings { get; }

    public WatchHub Hub { get; }

    public Exception? Fault { get; private set; }

    public static ResponseHeader Header(long revision) => new() { ClusterId = 7, MemberId = 1, Revision = revision };

    public WatchSession Open()
    {
        var session = new WatchSession(this);
        _sessions.Add(session);
        return session;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var session in _sessions)
        {
            await session.DisposeAsync();
        }

        await Hub.DisposeAsync();
        Assert.Null(Fault);
    }
}
