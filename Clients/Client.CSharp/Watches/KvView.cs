using Google.Protobuf;
using Kv.Client.Transport;
using Kv.Node.Net;
using Kv.Node.Protos;

namespace Kv.Client;

/// <summary>A copy of the keys with a prefix that follows the cluster by whole revisions. It keeps its keys during an outage, and
/// reloads them after a compaction or restore.</summary>
public sealed class KvView : IAsyncDisposable
{
    private static readonly TimeSpan ReloadPause = TimeSpan.FromSeconds(1);

    private readonly TimeProvider _time;
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _following;
    private volatile TaskCompletionSource _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile KvSnapshot _current;
    private long _confirmed;

    /// <param name="follow">Publishes the later snapshots until its token is canceled.</param>
    internal KvView(TimeProvider time, KvSnapshot first, long read, Func<KvView, CancellationToken, Task> follow)
    {
        (_time, _current, _confirmed) = (time, first, read);
        _following = Background.Run(async () =>
        {
            try
            {
                await follow(this, _stop.Token).ConfigureAwait(false);
            }
            catch (Exception problem) when (problem is OperationCanceledException or ObjectDisposedException)
            {
                // The view or its client is disposed.
            }
            finally
            {
                _changed.SetResult();
            }
        });
    }

    /// <summary>The latest keys. They may lag behind the cluster, even behind this client's own writes.</summary>
    public KvSnapshot Current => _current;

    /// <summary>The time since the view was last known to be up to date. It is checked every five seconds.</summary>
    public TimeSpan Age => _time.GetElapsedTime(Volatile.Read(ref _confirmed));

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

    internal static async Task<KvView> OpenAsync(Connection connection, (ByteString Key, ByteString End) range, CancellationToken stop)
    {
        var sent = connection.Time.GetTimestamp();
        var first = await KvSnapshot.LoadAsync(connection, range, 0, stop).ConfigureAwait(false);
        return new(connection.Time, first, sent, (view, end) => view.FollowAsync(connection, range, end));
    }

    private async Task FollowAsync(Connection connection, (ByteString Key, ByteString End) range, CancellationToken stop)
    {
        var history = new WatchHistory();
        _current.Begin(history);
        for (var needsLoad = false; ; needsLoad = true)
        {
            try
            {
                if (needsLoad)
                {
                    var sent = _time.GetTimestamp();
                    var loaded = await KvSnapshot.LoadAsync(connection, range, 0, stop).ConfigureAwait(false);
                    // If an old cluster has responded, the watch moves the client to another member.
                    if (!history.IsReplaced(loaded.Header.ClusterId))
                    {
                        loaded.Begin(history);
                        Publish(loaded);
                        Confirm(sent);
                    }
                }

                var request = new WatchCreateRequest { Key = range.Key, RangeEnd = range.End, StartRevision = _current.Revision + 1 };
                var watch = new WatchStream(connection, request, history) { OnCurrent = Confirm };
                await foreach (var response in watch.ReadAsync(stop).ConfigureAwait(false))
                {
                    Publish(watch.BatchesOf(response)
                        .Aggregate(_current, (snapshot, batch) => snapshot.After(batch)));
                }
            }
            catch (KvException problem)
            {
                connection.Settings.Logger?.ViewReloading(problem.Message);
                await Task.Delay(ReloadPause, _time, stop).ConfigureAwait(false);
            }
        }
    }

    private void Confirm(long time) => Volatile.Write(ref _confirmed, time);

    internal void Publish(KvSnapshot snapshot)
    {
        var changed = _changed;
        _current = snapshot;
        _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);
        changed.SetResult();
    }
}
