using Kv.Client.Core.Calls;
using Kv.Client.Core.Host;
using Kv.Client.Core.Messages;
using Kv.Client.Core.Watches;

namespace Kv.Client;

/// <summary>A copy of the keys with a prefix that follows the cluster by whole revisions. It keeps its keys during an outage, and
/// reloads them after a compaction or restore.</summary>
public sealed class KvView : IAsyncDisposable
{
    private readonly Func<TimeSpan> _age;
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _following;
    private volatile TaskCompletionSource _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile KvSnapshot _current;

    /// <param name="follow">Publishes the later snapshots until its token is canceled.</param>
    internal KvView(KvSnapshot first, Func<TimeSpan> age, Func<KvView, CancellationToken, Task> follow)
    {
        (_current, _age) = (first, age);
        _following = SystemRuntime.RunDetached(async () =>
        {
            try
            {
                await follow(this, _stop.Token).ConfigureAwait(false);
            }
            catch (Exception problem) when (problem is OperationCanceledException or ObjectDisposedException)
            {
                // The view or its client is disposed.
            }
            catch (KvException problem)
            {
                _changed.SetException(problem);
            }
            finally
            {
                _changed.TrySetResult();
            }
        });
    }

    /// <summary>The latest keys. They may lag behind the cluster, even behind this client's own writes.</summary>
    public KvSnapshot Current => _current;

    /// <summary>The time since the view was last known to be up to date. It is checked every five seconds.</summary>
    public TimeSpan Age => _age();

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

    /// <param name="reloads">Any other failure ends the view, and is thrown by its next wait.</param>
    internal static async Task<KvView> OpenAsync(
        ClusterClient client, RangeRequest keys, ReloadAfter reloads, CancellationToken stop)
    {
        var watch = new StateWatch(client, keys.ToWatch(), reloads);
        var first = await NextAsync(watch, null, stop).ConfigureAwait(false);
        return new(first, () => watch.Age, async (view, end) =>
        {
            using var closing = watch;
            while (true)
            {
                view.Publish(
                    await NextAsync(watch, view.Current, new(end) { IsBackground = true })
                        .ConfigureAwait(false));
            }
        });
    }

    internal void Publish(KvSnapshot snapshot)
    {
        var changed = _changed;
        _current = snapshot;
        _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);
        changed.SetResult();
    }

    /// <summary>Returns the keys after the next changes, or after a whole read.</summary>
    private static async Task<KvSnapshot> NextAsync(StateWatch watch, KvSnapshot? current, Call call)
    {
        List<KeyValue> rows = [];
        while (true)
        {
            var update = await watch.NextAsync(call).ConfigureAwait(false);
            if (update.Changes is [.., var last])
            {
                return current!.After(
                    last.Kv.ModRevision, update.Changes.Select(change => new KvChange(change)));
            }

            rows = update.IsFirstPage ? [] : rows;
            rows.AddRange(update.Page ?? []);
            if (update.IsLastPage)
            {
                return KvSnapshot.Of(update.Header.Revision, rows);
            }
        }
    }
}
