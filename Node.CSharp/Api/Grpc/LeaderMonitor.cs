using Kv.Node.Engine.Replication;
using Kv.Node.Options;

namespace Kv.Node.Api.Grpc;

/// <summary>Cancels streams that require a leader when there has been none for three election timeouts, as in etcd. The timer
/// runs only while there are such streams.</summary>
internal sealed class LeaderMonitor : IDisposable
{
    /// <summary>Number of election timeouts without a leader after which streams are cancelled.</summary>
    private const int MissedTimeoutsMax = 3;

    private readonly Leadership _leadership;
    private readonly TimeSpan _interval;
    private readonly Timer _timer;
    private readonly HashSet<CancellationTokenSource> _streams = [];
    private int _missed;

    public LeaderMonitor(Leadership leadership, NodeOptions options)
    {
        _leadership = leadership;
        _interval = options.ElectionTimeout;
        _timer = new Timer(static monitor => ((LeaderMonitor)monitor!).Check(), this, Timeout.Infinite, Timeout.Infinite);
    }

    /// <summary>Cancels the source when the leader is lost. Dispose the result to stop watching.</summary>
    public IDisposable Watch(CancellationTokenSource stream)
    {
        lock (_streams)
        {
            _streams.Add(stream);
            if (_streams.Count == 1)
            {
                _missed = 0;
                _timer.Change(_interval, _interval);
            }
        }

        return new Registration(this, stream);
    }

    public void Dispose() => _timer.Dispose();

    private void Check()
    {
        CancellationTokenSource[] lost;
        lock (_streams)
        {
            _missed = _leadership.IsKnown ? 0 : _missed + 1;
            if (_missed < MissedTimeoutsMax)
            {
                return;
            }

            lost = [.. _streams];
            _streams.Clear();
            _timer.Change(Timeout.Infinite, Timeout.Infinite);
        }

        foreach (var stream in lost)
        {
            // Cancelling runs the stream's continuations. The source is already disposed if the stream has just ended.
            try
            {
                stream.Cancel();
            }
            catch (ObjectDisposedException)
            {
                // The stream has already ended.
            }
        }
    }

    private void Remove(CancellationTokenSource stream)
    {
        lock (_streams)
        {
            if (_streams.Remove(stream) && _streams.Count == 0)
            {
                _timer.Change(Timeout.Infinite, Timeout.Infinite);
            }
        }
    }

    private sealed class Registration(LeaderMonitor monitor, CancellationTokenSource stream) : IDisposable
    {
        public void Dispose() => monitor.Remove(stream);
    }
}
