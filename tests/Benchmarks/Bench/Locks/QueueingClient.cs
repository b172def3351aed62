using Bench.Http2;
using Bench.Loads;
using Google.Protobuf;
using Kv.Common.Protos;

namespace Bench.Locks;

/// <summary>Waits for the lock with the calls that the mutex of etcd's Go client makes. A handover takes a
/// transaction, three linearizable reads, a watch on a new stream, and a deletion.</summary>
internal sealed class QueueingClient(Connection connection, long lease) : LockClient(connection)
{
    private static readonly ByteString Prefix = Text.Of(Name + "/");
    private static readonly ByteString PrefixEnd = Text.Of(Name + "0");

    private readonly ByteString _key = Text.Of($"{Name}/{lease:x}");

    public override void Lock(Action<long> onLocked)
    {
        var readHolder = new RequestOp { RequestRange = OneByAge(RangeRequest.Types.SortOrder.Ascend) };
        var enter = new TxnRequest
        {
            Compare =
            {
                new Compare { Key = _key, Target = Compare.Types.CompareTarget.Create, CreateRevision = 0 },
            },
            Success =
            {
                new RequestOp { RequestPut = new PutRequest { Key = _key, Lease = lease } },
                readHolder,
            },
            Failure = { new RequestOp { RequestRange = new RangeRequest { Key = _key } }, readHolder },
        };
        Ask(Paths.Txn, enter, TxnResponse.Parser, response =>
        {
            var created = response.Succeeded
                ? response.Header.Revision
                : throw new InvalidDataException("a released key still exists");
            if (response.Responses[1].ResponseRange.Kvs[0].CreateRevision == created)
            {
                onLocked(created);
            }
            else
            {
                WaitForOlderKeys(created, onLocked);
            }
        });
    }

    public override void Unlock(Action<long> onReleased) =>
        Ask(
            Paths.DeleteRange, new DeleteRangeRequest { Key = _key }, DeleteRangeResponse.Parser,
            response => onReleased(response.Header.Revision));

    private static RangeRequest OneByAge(RangeRequest.Types.SortOrder order) => new()
    {
        Key = Prefix,
        RangeEnd = PrefixEnd,
        SortTarget = RangeRequest.Types.SortTarget.Create,
        SortOrder = order,
        Limit = 1,
    };

    private void WaitForOlderKeys(long created, Action<long> onLocked)
    {
        var previous = OneByAge(RangeRequest.Types.SortOrder.Descend);
        previous.MaxCreateRevision = created - 1;
        Ask(Paths.Range, previous, RangeResponse.Parser, response =>
        {
            if (response.Kvs.Count == 0)
            {
                ConfirmOwnKey(onLocked);
                return;
            }

            var watch = new DeletionWatch(Connection, () => WaitForOlderKeys(created, onLocked));
            var create = new WatchCreateRequest
            {
                Key = response.Kvs[0].Key,
                StartRevision = response.Header.Revision,
            };
            Connection.Open(watch, Paths.Watch);
            Connection.Send(watch, new WatchRequest { CreateRequest = create }, isLast: false);
        });
    }

    private void ConfirmOwnKey(Action<long> onLocked) =>
        Ask(Paths.Range, new RangeRequest { Key = _key }, RangeResponse.Parser, response =>
            onLocked(response.Kvs.Count == 1
                ? response.Header.Revision
                : throw new InvalidDataException("the key of a waiting client is missing")));

    /// <summary>A stream with one watcher. The Go client resets a stream when its last watcher
    /// ends.</summary>
    private sealed class DeletionWatch(Connection connection, Action onDeleted) : Call
    {
        public override void OnEnd(int status) =>
            throw new IOException($"a watch stream ended with gRPC status {status}");

        protected override void OnMessage(ReadOnlySpan<byte> message)
        {
            var response = WatchResponse.Parser.ParseFrom(message);
            if (response.Canceled)
            {
                throw new IOException($"the server cancelled a watcher: {response.CancelReason}");
            }

            if (response.Events.Any(change => change.Type == Event.Types.EventType.Delete))
            {
                connection.Cancel(this);
                onDeleted();
            }
        }
    }
}
