namespace Kv.ClientSimulation;

/// <summary>A write that the cluster may apply only while a claim holds its lock.</summary>
internal static class GuardedWrite
{
    public static Task RunAsync(SimClient client, Claim claim)
    {
        var (world, core) = (client.World, client.Core);
        var put = world.Writes.NewPut(world.PickKey(), claim);
        var request = new TxnRequest { Success = [new() { Put = put }] };
        if (world.Chance.Percent(30))
        {
            // A lost lock also selects the failure branch, so a write in that branch needs its own guard.
            request = new() { Compare = [Compare.CreatedAt("absent".Bytes(), 1)], Failure = request.Success };
        }

        return world.Writes.TrackAsync(put, () => Claim.GuardAsync(
            [claim],
            request,
            guarded => core.SendAsync(guarded, default),
            _ => core.Fail(FailureKind.LockLost, RpcCode.FailedPrecondition, "the lock was lost")));
    }
}
