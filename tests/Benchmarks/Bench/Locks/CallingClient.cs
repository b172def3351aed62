using Bench.Http2;
using Bench.Loads;
using Google.Protobuf;
using Kv.Common.Protos.Locks;

namespace Bench.Locks;

/// <summary>Lets the server wait for the lock, with the calls Lock and Unlock.</summary>
internal sealed class CallingClient(Connection connection, long lease) : LockClient(connection)
{
    private readonly LockRequest _lock = new() { Name = Text.Of(Name), Lease = lease };
    private ByteString _key = ByteString.Empty;

    public override void Lock(Action<long> onLocked) =>
        Ask(Paths.Lock, _lock, LockResponse.Parser, response =>
        {
            _key = response.Key;
            onLocked(response.Header.Revision);
        });

    public override void Unlock(Action<long> onReleased) =>
        Ask(
            Paths.Unlock, new UnlockRequest { Key = _key }, UnlockResponse.Parser,
            response => onReleased(response.Header.Revision));
}
