using System.Runtime.CompilerServices;
using Google.Protobuf;
using Kv.Client.Transport;
using Kv.Node.Net;
using Kv.Node.Protos;

namespace Kv.Client;

/// <summary>Finds and follows the holder of a lock or the leader of an election.</summary>
internal static class Leaders
{
    /// <summary>Returns the leader's key; null if nobody leads.</summary>
    public static async Task<KeyValue?> FindAsync(
        Connection connection, ByteString name, CancellationToken stop)
    {
        var (_, oldest) = await ReadOldestAsync(connection, name, null, stop).ConfigureAwait(false);
        return LeaderOf(connection, name, oldest);
    }

    /// <summary>Returns the leader's key now and after each change. A response without a key means that nobody leads.</summary>
    public static async IAsyncEnumerable<RangeResponse> ObserveAsync(Connection connection, ByteString name, [EnumeratorCancellation] CancellationToken stop)
    {
        var request = LockQueue.Oldest(name);
        var (read, oldest) = await ReadOldestAsync(connection, name, null, stop).ConfigureAwait(false);
        var leader = LeaderOf(connection, name, oldest);
        yield return Report(read.Header);
        var history = new WatchHistory();
        while (true)
        {
            var (known, revision) = (oldest ?? read.Kvs.FirstOrDefault(), read.Header.Revision);
            WatchedKey? sample = known is null ? null : HistoryCheck.KeyOf(known);
            history.Begin(read.Header.ClusterId, revision, read.Count, sample, unchangedAfter: revision);
            var queue = new WatchCreateRequest { Key = request.Key, RangeEnd = request.RangeEnd };
            var changes = ChangesAsync(connection, queue, read.Header, history, stop);
            await foreach (var (header, change) in changes.ConfigureAwait(false))
            {
                var isQueued =
                    change.Type == Event.Types.EventType.Put && LockState.IsQueued(change.Kv.Lease);
                if (!isQueued && change.Kv.Key == oldest?.Key)
                {
                    break;
                }

                // Data that gets a lease enters the queue at the place of its creation.
                if (isQueued && (oldest is null || change.Kv.Key == oldest.Key
                    || change.Kv.CreateRevision < oldest.CreateRevision))
                {
                    oldest = change.Kv;
                    if (ChangesLeader(oldest))
                    {
                        yield return Report(header);
                    }
                }
            }

            (read, oldest) = await connection.PersistAsync(
                () => ReadOldestAsync(connection, name, history, stop), stop).ConfigureAwait(false);
            if (ChangesLeader(oldest))
            {
                yield return Report(read.Header);
            }
        }

        bool ChangesLeader(KeyValue? first)
        {
            var before = leader;
            leader = LeaderOf(connection, name, first);
            return !Equals(before, leader);
        }

        RangeResponse Report(ResponseHeader header) =>
            new() { Header = header, Kvs = { leader is null ? [] : new[] { leader } } };
    }

    /// <summary>Returns the changes after a read. Ends if the watch cannot continue, and the caller then reads again.</summary>
    public static async IAsyncEnumerable<(ResponseHeader Header, Event Change)> ChangesAsync(
        Connection connection, WatchCreateRequest request, ResponseHeader read, WatchHistory history,
        [EnumeratorCancellation] CancellationToken stop)
    {
        request.StartRevision = read.Revision + 1;
        history.NoteHeader(read.ClusterId, read.Revision);
        var watch = new WatchStream(connection, request, history);
        var responses = watch.ReadAsync(stop).GetAsyncEnumerator(stop);
        await using var closing = responses.ConfigureAwait(false);
        while (await MoveNextAsync().ConfigureAwait(false))
        {
            foreach (var change in responses.Current.Events)
            {
                yield return (responses.Current.Header, change);
            }
        }

        await connection.PauseAsync(stop).ConfigureAwait(false);

        async Task<bool> MoveNextAsync()
        {
            try
            {
                return await responses.MoveNextAsync().ConfigureAwait(false);
            }
            catch (KvHistoryLostException)
            {
                return false;
            }
        }
    }

    /// <summary>Returns a read of the election's keys, and the first key in its queue.</summary>
    /// <param name="history">Rules out clusters that have been replaced; null for a first read.</param>
    private static Task<(RangeResponse Read, KeyValue? Oldest)> ReadOldestAsync(
        Connection connection, ByteString name, WatchHistory? history, CancellationToken stop) =>
        LockQueue.RepeatAsync(async () =>
        {
            var request = LockQueue.Oldest(name);
            var reading = history is null
                ? connection.ReadAsync(Rpc.Range, request, stop: stop)
                : HistoryCheck.ReadAsync(connection, request, history, stop);
            var read = await reading.ConfigureAwait(false);
            await LockQueue.CompleteAsync(connection, name, [read], read.Header.Revision, stop)
                .ConfigureAwait(false);
            var queued = read.Kvs.Where(row => LockState.IsQueued(row.Lease));
            return (read, queued.MinBy(row => row.CreateRevision));
        });

    /// <summary>Returns the oldest key if it is a claim. Any other key blocks the election.</summary>
    private static KeyValue? LeaderOf(Connection connection, ByteString name, KeyValue? oldest)
    {
        var state = LockQueue.StateOf(name, oldest is null ? [] : [oldest]);
        if (state.Blockers is [var blocker])
        {
            connection.Blockers.NoteQuery(name, state, blocker);
        }

        return state.Holders.Count > 0 ? oldest : null;
    }
}
