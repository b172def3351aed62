using System.Runtime.CompilerServices;
using Google.Protobuf;
using Kv.Client.Transport;
using Kv.Node.Net;
using Kv.Node.Protos;

namespace Kv.Client;

/// <summary>Finds and follows the holder of a lock or the leader of an election.</summary>
internal static class Leaders
{
    /// <summary>Returns a request for the oldest key in the queue.</summary>
    public static RangeRequest Oldest(ByteString name) => new()
    {
        Key = Ranges.Append(name, "/"),
        RangeEnd = Ranges.Append(name, "0"),
        SortTarget = RangeRequest.Types.SortTarget.Create,
        SortOrder = RangeRequest.Types.SortOrder.Ascend,
        Limit = 1,
    };

    /// <summary>Returns the leader's key now and after each change. A response without a key means that nobody leads.</summary>
    public static async IAsyncEnumerable<RangeResponse> ObserveAsync(Connection connection, ByteString name, [EnumeratorCancellation] CancellationToken stop)
    {
        var oldest = Oldest(name);
        var read = await connection.ReadAsync(Rpc.Range, oldest, stop: stop).ConfigureAwait(false);
        yield return read;
        var history = new WatchHistory();
        while (true)
        {
            var (leader, revision) = (read.Kvs.FirstOrDefault(), read.Header.Revision);
            WatchedKey? sample = leader is null ? null : HistoryCheck.KeyOf(leader);
            history.Begin(read.Header.ClusterId, revision, read.Count, sample, unchangedAfter: revision);
            var queue = new WatchCreateRequest { Key = oldest.Key, RangeEnd = oldest.RangeEnd };
            var changes = ChangesAsync(connection, queue, read.Header, history, stop);
            await foreach (var (header, change) in changes.ConfigureAwait(false))
            {
                if (leader is null || change.Kv.Key == leader.Key)
                {
                    if (change.Type == Event.Types.EventType.Delete)
                    {
                        break;
                    }

                    leader = change.Kv;
                    yield return new RangeResponse { Header = header, Kvs = { leader } };
                }
            }

            read = await connection.PersistAsync(
                () => HistoryCheck.ReadAsync(connection, oldest, history, stop), stop).ConfigureAwait(false);
            if (!Equals(read.Kvs.FirstOrDefault(), leader))
            {
                yield return read;
            }
        }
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
}
