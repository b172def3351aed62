namespace Kv.ClientSimulation;

/// <summary>A random transaction that the cluster may apply only while a claim holds its lock. Each branch
/// has any mix of reads, puts, deletes and further transactions.</summary>
internal sealed class GuardedWrite(World world, Claim claim)
{
    private const int DepthMax = 2;

    private static readonly byte[] Absent = "absent".Bytes();

    /// <summary>etcd refuses a transaction that writes a key twice.</summary>
    private readonly HashSet<string> _writtenKeys = [];

    private enum Kind
    {
        Range,
        Put,
        Delete,
        Txn,
    }

    public static async Task RunAsync(SimClient client, Claim claim)
    {
        var (world, core) = (client.World, client.Core);
        var request = new GuardedWrite(world, claim).NewTransaction(depth: 0);
        await world.Writes.TrackAsync([.. WritesOf(request)], async () =>
        {
            var response = await Claim.GuardAsync(
                [claim],
                request,
                guarded => core.SendAsync(guarded, default),
                _ => core.Fail(FailureKind.LockLost, RpcCode.FailedPrecondition, "the lock was lost"));
            if (!Matches(request, response))
            {
                world.Loop.Fail("guard-response", $"{Describe.Request(request)} has the wrong results");
            }
        });
    }

    /// <summary>No client writes the compared key, so the outcome of the condition is known.</summary>
    private static bool Holds(TxnRequest request) => request.Compare.All(one => one.CreateRevision == 0);

    private static RequestOp[] BranchOf(TxnRequest request) =>
        Holds(request) ? request.Success : request.Failure;

    /// <summary>Returns the puts and deletes that a transaction runs.</summary>
    private static IEnumerable<IWrite> WritesOf(TxnRequest request) => BranchOf(request).SelectMany(
        one => one switch
        {
            { Put: { } put } => [put],
            { DeleteRange: { } delete } => [delete],
            { Txn: { } nested } => WritesOf(nested),
            _ => [],
        });

    /// <summary>Returns whether a response has the results that the request has without a guard.</summary>
    private static bool Matches(TxnRequest request, TxnResponse response) =>
        response.Succeeded == Holds(request)
        && response.Responses.Length == BranchOf(request).Length
        && BranchOf(request).Zip(response.Responses, Matches).All(matches => matches);

    private static bool Matches(RequestOp operation, ResponseOp result) => operation switch
    {
        { Range: { } range } => result.Range?.Kvs.All(row => row.Key.SequenceEqual(range.Key)) == true,
        { Put: not null } => result.Put is not null,
        { DeleteRange: not null } => result.DeleteRange is not null,
        _ => result.Txn is { } nested && Matches(operation.Txn!, nested),
    };

    private TxnRequest NewTransaction(int depth) => new()
    {
        Compare = world.Chance.Pick<Compare[]>(
            [[], [Compare.CreatedAt(Absent, 0)], [Compare.CreatedAt(Absent, 1)]]),
        Success = NewBranch(depth),
        Failure = NewBranch(depth),
    };

    /// <summary>Branches are short, because one put would hide a guard that overlooks other writes.</summary>
    private RequestOp[] NewBranch(int depth) =>
        [.. Enumerable.Range(0, world.Chance.Pick([0, 1, 1, 2, 3])).Select(_ => NewOperation(depth))];

    private RequestOp NewOperation(int depth)
    {
        var key = world.PickKey();
        return world.Chance.Pick(Enum.GetValues<Kind>()) switch
        {
            Kind.Put when _writtenKeys.Add(key.Text()) => new() { Put = world.Writes.NewPut(key, claim) },
            Kind.Delete when _writtenKeys.Add(key.Text()) =>
                new() { DeleteRange = world.Writes.NewDelete(key, claim) },
            Kind.Txn when depth < DepthMax => new() { Txn = NewTransaction(depth + 1) },
            _ => new() { Range = new() { Key = key } },
        };
    }
}
