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
        var read = await connection.ReadAsync(Rpc.Range, LockQueue.Oldest(name), stop: stop)
            .ConfigureAwait(false);
        return LeaderOf(connection, name, read.Kvs.FirstOrDefault());
    }

    /// <summary>Returns the leader's key now and after each change. A response without a key means that nobody leads.</summary>
    public static async IAsyncEnumerable<RangeResponse> ObserveAsync(Connection connection, ByteString name, [EnumeratorCancellation] CancellationToken stop)
    {
        var request = LockQueue.Oldest(name);
        var read = await connection.ReadAsync(Rpc.Range, request, stop: stop).ConfigureAwait(false);
        var leader = LeaderOf(connection, name, read.Kvs.FirstOrDefault());
        yield return Report(read.Header);
        var history = new WatchHistory();
        while (true)
        {
            var (oldest, revision) = (read.Kvs.FirstOrDefault(), read.Header.Revision);
            WatchedKey? sample = oldest is null ? null : HistoryCheck.KeyOf(oldest);
            history.Begin(read.Header.ClusterId, revision, read.Count, sample, unchangedAfter: revision);
            var queue = new WatchCreateRequest { Key = request.Key, RangeEnd = request.RangeEnd };
            var changes = ChangesAsync(connection, queue, read.Header, history, stop);
            await foreach (var (header, change) in changes.ConfigureAwait(false))
            {
                if (oldest is null || change.Kv.Key == oldest.Key)
                {
                    if (change.Type == Event.Types.EventType.Delete)
                    {
                        break;
                    }

                    oldest = change.Kv;
                    if (ChangesLeader(oldest))
                    {
                        yield return Report(header);
                    }
                }
            }

            read = await connection.PersistAsync(
                () => HistoryCheck.ReadAsync(connection, request, history, stop), stop).ConfigureAwait(false);
            if (ChangesLeader(read.Kvs.FirstOrDefault()))
            {
                yield return Report(read.Header);
            }
        }

        bool ChangesLeader(KeyValue? oldest)
        {
            var before = leader;
            leader = LeaderOf(connection, name, oldest);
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
