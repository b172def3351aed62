using Kv.Common.Protos;
using Kv.Core.Apply;
using Kv.Node.Api.Responses;
using Kv.Node.Platform;
using Kv.Node.Platform.Threads;

namespace Kv.Node.Api.Watch;

/// <summary>Loads a batch of events once for all watchers that send it at the same time. Thread-safe.</summary>
internal sealed class SharedEvents(ResponseLoader loader, Func<StoreState> newest)
{
    private readonly Dictionary<IEventSource, Entry> _entries = [];

    /// <param name="send">Sends the events, which are valid until it completes.</param>
    public async ValueTask SendAsync(IEventSource batch, Func<Event[], ValueTask> send, CallToken token)
    {
        Entry? entry;
        bool isFirst;
        lock (_entries)
        {
            isFirst = !_entries.TryGetValue(batch, out entry);
            entry ??= _entries[batch] = new Entry();
            entry.Watchers++;
        }

        try
        {
            if (isFirst)
            {
                _ = LoadAsync(batch, entry, token with { Gone = entry.Unused.Token });
            }

            var loaded = await entry.Events.Task.WaitAsync(token);
            using var delivery = loader.Deliveries.Begin(token.Recipient, loaded.Claim, memory: null);
            await send(loaded.Content);
        }
        finally
        {
            bool isLast;
            lock (_entries)
            {
                isLast = --entry.Watchers == 0 && _entries.Remove(batch);
            }

            if (isLast)
            {
                entry.Unused.Cancel();
            }
        }
    }

    private async Task LoadAsync(IEventSource batch, Entry entry, CallToken unused)
    {
        try
        {
            var loaded = await loader.LoadAsync<StoreState, Event[]>(newest(), new(batch.Measure, batch.ToProto, () => new(newest())), unused);
            unused.Gone.Register(loaded.Dispose);
            entry.Events.SetResult(loaded);
        }
        catch (OperationCanceledException)
        {
            entry.Events.SetCanceled(unused);
        }
        // Each watcher handles the error.
        catch (Exception error)
        {
            entry.Events.SetException(error);
        }
    }

    private sealed class Entry
    {
        public int Watchers { get; set; }

        /// <summary>Cancelled when the last watcher has left, which ends the wait for memory or frees it.</summary>
        public CancellationTokenSource Unused { get; } = new();

        public TaskCompletionSource<Loaded<Event[]>> Events { get; } = Promise.New<Loaded<Event[]>>();
    }
}
