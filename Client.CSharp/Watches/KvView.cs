using Google.Protobuf;
using Kv.Client.Transport;
using Kv.Node.Protos;

namespace Kv.Client;

/// <summary>A copy of the keys with a prefix that follows the cluster by whole revisions. It keeps its keys during an outage, and
/// reloads them after a compaction or restore.</summary>
public sealed class KvView : IAsyncDisposable
{
    private static readonly TimeSpan ReloadPause = TimeSpan.FromSeconds(1);

    private readonly Connection _connection;
    private readonly ByteString _prefix;
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _following;
    private volatile TaskCompletionSource _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile KvSnapshot _current;
    private long _confirmed;

    private KvView(Connection connection, ByteString prefix, KvSnapshot first, long read)
    {
        (_connection, _prefix, _current, _confirmed) = (connection, prefix, first, read);
        _following = Background.Run(FollowAsync);
    }

    /// <summary>The latest keys. They may lag behind the cluster, even behind this client's own writes.</summary>
    public KvSnapshot Current => _current;

    /// <summary>The time since the view was last known to be up to date. It is checked every five seconds.</summary>
    public TimeSpan Age => _connection.Time.GetElapsedTime(Volatile.Read(ref _confirmed));

    /// <summary>Waits until <see cref="Current"/> is no longer the given snapshot, and returns it. A slow caller skips
    /// revisions.</summary>
    /// <exception cref="ObjectDisposedException">The view or its client is disposed.</exception>
    public async Task<KvSnapshot> WaitForChangeAsync(KvSnapshot seen, CancellationToken cancellationToken = default)
    {
        while (true)
        {
            var changed = _changed;
            if (_current != seen)
            {
                return _current;
            }

            await changed.Task.WaitAsync(cancellationToken).ConfigureAwait(false);
            // A change replaces the signal, but the end does not.
            ObjectDisposedException.ThrowIf(changed == _changed, this);
        }
    }

    /// <summary>Stops following the cluster.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        await _following.ConfigureAwait(false);
    }

    internal static async Task<KvView> OpenAsync(Connection connection, ByteString prefix, CancellationToken stop)
    {
        var sent = connection.Time.GetTimestamp();
        return new(connection, prefix, await KvSnapshot.LoadAsync(connection, prefix, stop).ConfigureAwait(false), sent);
    }

    private async Task FollowAsync()
    {
        try
        {
            for (var needsLoad = false; ; needsLoad = true)
            {
                try
                {
                    if (needsLoad)
                    {
                        var sent = _connection.Time.GetTimestamp();
                        Publish(await KvSnapshot.LoadAsync(_connection, _prefix, _stop.Token).ConfigureAwait(false));
                        Confirm(sent);
                    }

                    await WatchAsync().ConfigureAwait(false);
                }
                catch (KvException problem)
                {
                    _connection.Settings.Logger?.ViewReloading(problem.Message);
                    await Task.Delay(ReloadPause, _connection.Time, _stop.Token).ConfigureAwait(false);
                }
            }
        }
        catch (Exception problem) when (problem is OperationCanceledException or ObjectDisposedException)
        {
            // The view or its client is disposed.
        }
        finally
        {
            _changed.SetResult();
        }
    }

    private async Task WatchAsync()
    {
        var request = new WatchCreateRequest { Key = Ranges.PrefixStart(_prefix), RangeEnd = Ranges.PrefixEnd(_prefix), StartRevision = _current.Revision + 1 };
        var watch = new WatchStream(_connection, request, _current.Header) { OnCurrent = Confirm };
        await foreach (var response in watch.ReadAsync(_stop.Token).ConfigureAwait(false))
        {
            Publish(KvChangeBatch.Of(response).Aggregate(_current, (snapshot, batch) => snapshot.After(batch)));
        }
    }

    private void Confirm(long time) => Volatile.Write(ref _confirmed, time);

    private void Publish(KvSnapshot snapshot)
    {
        var changed = _changed;
        _current = snapshot;
        _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);
        changed.SetResult();
    }
}
