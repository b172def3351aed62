using Google.Protobuf;
using Kv.Common.Protos;
using Kv.Common.Protos.Changes;
using static Kv.Node.Tests.Grpc.Requests;

namespace Kv.Node.Tests.Auth.Permissions;

/// <summary>Creates random permissions and requests for the keys of the model.</summary>
internal sealed class RandomRequests(Random random, PermissionModel model)
{
    /// <summary>The leases have the IDs from 1 to this number.</summary>
    public const int Leases = 3;

    private const int NestingMax = 3;

    public bool OneIn(int count) => random.Next(count) == 0;

    public T OneOf<T>(params T[] choices) => choices[random.Next(choices.Length)];

    public T[] Several<T>(int minimum, int maximum, Func<T> create) =>
        [.. Enumerable.Range(0, random.Next(minimum, maximum + 1)).Select(_ => create())];

    public ByteString Key() => Text(OneOf(PermissionModel.Points));

    public long Lease() => random.Next(1, Leases + 1);

    public ByteString Value() => Text(OneOf("x", "y"));

    /// <summary>Returns a single key, a range without an end, or a range that is not empty.</summary>
    public (ByteString Key, ByteString End) Interval()
    {
        var points = PermissionModel.Points;
        var first = random.Next(points.Length);
        if (OneIn(3))
        {
            return (Text(points[first]), ByteString.Empty);
        }

        var end = random.Next(first + 1, points.Length + 1);
        return (Text(points[first]), Text(end == points.Length ? "\0" : points[end]));
    }

    public Permission Permission()
    {
        if (OneIn(10))
        {
            // With all keys readable or all keys writable, only the checks of the other kind decide.
            var kind = OneOf(
                Common.Protos.Permission.Types.Type.Read, Common.Protos.Permission.Types.Type.Write);
            return new() { PermType = kind, Key = Text("\0"), RangeEnd = Text("\0") };
        }

        var (key, end) = Interval();
        return new() { PermType = Any<Permission.Types.Type>(), Key = key, RangeEnd = end };
    }

    /// <summary>Prefers a result that is allowed. A partial check only shows if all other parts of a request
    /// are allowed, which would be rare without this bias.</summary>
    public T Mostly<T>(Func<T> create, Func<T, bool> isAllowed)
    {
        var result = create();
        for (var attempts = OneIn(6) ? 0 : 20; attempts > 0 && !isAllowed(result); attempts--)
        {
            result = create();
        }

        return result;
    }

    public RangeRequest Range()
    {
        var (key, end) = AnyInterval();
        return new()
        {
            Key = key,
            RangeEnd = end,
            Serializable = OneIn(2),
            Limit = random.Next(3),
            KeysOnly = OneIn(4),
            CountOnly = OneIn(4),
        };
    }

    public PutRequest Put()
    {
        var put = new PutRequest { Key = Key(), PrevKv = OneIn(2), IgnoreValue = OneIn(8) };
        put.IgnoreLease = OneIn(8);
        put.Value = put.IgnoreValue ? ByteString.Empty : Value();
        put.Lease = put.IgnoreLease || OneIn(2) ? 0 : Lease();
        return put;
    }

    public DeleteRangeRequest Delete()
    {
        var (key, end) = AnyInterval();
        return new() { Key = key, RangeEnd = end, PrevKv = OneIn(2) };
    }

    /// <param name="isReadOnly">The server handles a transaction without writes on a separate path.</param>
    public TxnRequest Txn(bool isReadOnly, int depth = 1)
    {
        return new()
        {
            Compare = { Several(0, 2, () => Mostly(Compare, model.Allows)) },
            Success = { Several(0, 2, Next) },
            Failure = { Several(0, 2, Next) },
        };

        RequestOp Next()
        {
            if (depth < NestingMax && OneIn(4))
            {
                return new() { RequestTxn = Txn(isReadOnly, depth + 1) };
            }

            var operation = Mostly(() => Operation(isReadOnly), model.Allows);
            if (OneIn(4))
            {
                // Often, the previous value is then the only part that the user may not read.
                operation.RequestPut?.PrevKv = true;
                operation.RequestDeleteRange?.PrevKv = true;
            }

            return operation;
        }
    }

    public ApplyRequest Change() => new()
    {
        Txn = new()
        {
            Compare = { Several(0, 1, () => Mostly(Compare, model.Allows)) },
            Success = { Several(0, 3, () => Mostly(Write, model.Allows)) },
            Failure = { Several(0, 1, () => Mostly(() => Operation(isReadOnly: true), model.Allows)) },
        },
        Counts = { Several(0, 1, () => Mostly(Count, model.Allows)) },
        CheckOnly = OneIn(4),
    };

    private RequestOp Write()
    {
        var write = OneIn(2) ? new RequestOp { RequestPut = Put() } : new() { RequestDeleteRange = Delete() };
        write.RequestPut?.PrevKv = false;
        write.RequestDeleteRange?.PrevKv = false;
        return write;
    }

    private KeyCount Count()
    {
        var (key, end) = AnyInterval();
        return new() { Key = key, RangeEnd = end, Count = random.Next(2) };
    }

    private RequestOp Operation(bool isReadOnly) => random.Next(isReadOnly ? 1 : 3) switch
    {
        0 => new() { RequestRange = Range() },
        1 => new() { RequestPut = Put() },
        _ => new() { RequestDeleteRange = Delete() },
    };

    private Compare Compare()
    {
        var (key, end) = AnyInterval();
        var compare = OneOf<Compare>(
            new() { Target = Common.Protos.Compare.Types.CompareTarget.Version, Version = 1 },
            new() { Target = Common.Protos.Compare.Types.CompareTarget.Create, CreateRevision = 0 },
            new() { Target = Common.Protos.Compare.Types.CompareTarget.Mod, ModRevision = 0 },
            new() { Target = Common.Protos.Compare.Types.CompareTarget.Value, Value = Value() },
            new() { Target = Common.Protos.Compare.Types.CompareTarget.Lease, Lease = Lease() });
        (compare.Key, compare.RangeEnd) = (key, end);
        compare.Result = Any<Compare.Types.CompareResult>();
        return compare;
    }

    /// <summary>Also returns ranges that end before they begin.</summary>
    private (ByteString Key, ByteString End) AnyInterval() => OneIn(8) ? (Key(), Key()) : Interval();

    private T Any<T>()
        where T : struct, Enum => OneOf(Enum.GetValues<T>());
}
