using Google.Protobuf;
using Kv.Common.Protos;
using Kv.Common.Protos.Changes;
using Kind = Kv.Common.Protos.Permission.Types.Type;

namespace Kv.Node.Tests.Auth.Permissions;

/// <summary>The table of permissions in docs/security.md for one user. It tests single keys, so it shares no
/// logic for intervals with the server.</summary>
internal sealed class PermissionModel
{
    /// <summary>All keys and ends of ranges in the test, in ascending order. "a" and "b" are also names of
    /// locks, whose keys end with the ID of a lease.</summary>
    public static readonly string[] Points =
        ["\0", "a", "a\0", "a/", "a/1", "a/2", "a/3", "a0", "b", "b/", "b/1", "b/2", "b/3", "b0", "c"];

    /// <summary>A gap between permissions begins at a point or directly after one.</summary>
    private static readonly string[] Witnesses = [.. Points, .. Points.Select(point => point + "\0")];

    /// <summary>The permissions of each role that the user has.</summary>
    public Dictionary<string, Permission[]> Roles { get; } = [];

    /// <summary>The keys in the store.</summary>
    public IReadOnlyList<KeyValue> Rows { get; set; } = [];

    public static bool Contains(ByteString start, ByteString end, string key)
    {
        var order = string.CompareOrdinal(key, start.ToStringUtf8());
        if (end.IsEmpty)
        {
            return order == 0;
        }

        return order >= 0 && (end.Span is [0] || string.CompareOrdinal(key, end.ToStringUtf8()) < 0);
    }

    public bool MayRead(ByteString key, ByteString? end = null) => May(Kind.Read, key, end);

    public bool MayWrite(ByteString key, ByteString? end = null) => May(Kind.Write, key, end);

    public bool MayReadLease(long id) => KeysOf(id).All(key => MayRead(key));

    public bool MayWriteLease(long id) => KeysOf(id).All(key => MayWrite(key));

    public bool Allows(RangeRequest range) => MayRead(range.Key, range.RangeEnd);

    public bool Allows(Compare compare) => MayRead(compare.Key, compare.RangeEnd);

    public bool Allows(PutRequest put) =>
        MayWrite(put.Key) && MayWriteLease(put.Lease) && (!put.PrevKv || MayRead(put.Key));

    public bool Allows(DeleteRangeRequest delete) =>
        MayWrite(delete.Key, delete.RangeEnd) && (!delete.PrevKv || MayRead(delete.Key, delete.RangeEnd));

    public bool Allows(TxnRequest txn) =>
        txn.Compare.All(Allows) && txn.Success.Concat(txn.Failure).All(Allows);

    public bool Allows(KeyCount count) => MayRead(count.Key, count.RangeEnd);

    public bool Allows(ApplyRequest change) => Allows(change.Txn) && change.Counts.All(Allows);

    public bool Allows(RequestOp operation) => operation.RequestCase switch
    {
        RequestOp.RequestOneofCase.RequestRange => Allows(operation.RequestRange),
        RequestOp.RequestOneofCase.RequestPut => Allows(operation.RequestPut),
        RequestOp.RequestOneofCase.RequestDeleteRange => Allows(operation.RequestDeleteRange),
        _ => Allows(operation.RequestTxn),
    };

    private IEnumerable<ByteString> KeysOf(long lease) =>
        Rows.Where(row => lease != 0 && row.Lease == lease).Select(row => row.Key);

    /// <summary>As in etcd, even an empty range needs the permission for its first key.</summary>
    private bool May(Kind kind, ByteString key, ByteString? end)
    {
        var granted = Roles.Values.SelectMany(role => role)
            .Where(permission => permission.PermType == kind || permission.PermType == Kind.Readwrite)
            .ToList();
        return Witnesses.Where(witness => end is not null && Contains(key, end, witness))
            .Append(key.ToStringUtf8())
            .All(one => granted.Exists(permission => Contains(permission.Key, permission.RangeEnd, one)));
    }
}
