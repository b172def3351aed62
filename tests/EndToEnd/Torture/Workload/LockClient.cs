using Checking;
using Grpc.Core;
using V3Lockpb;

namespace Torture.Workload;

/// <summary>Acquires and releases locks of the Lock service. The service creates and deletes keys itself, which is recorded as
/// transactions with unknown outcome, and the holder reads its key.</summary>
internal sealed class LockClient(WorkloadContext context, Caller caller, Random random)
{
    private const int Names = 2;
    private const int Seconds = 4;
    private const int WaitSeconds = 10;

    public async Task RunAsync(CancellationToken end)
    {
        while (!end.IsCancellationRequested)
        {
            if (await caller.GrantAsync(context.Any(random), random, Seconds) is not { } lease)
            {
                continue;
            }

            using var over = new CancellationTokenSource();
            var renewing = LeaseClient.RenewAsync(context, lease, new Random(random.Next()), over.Token);
            if (await TakeAsync($"lock/{random.Next(Names)}", lease, end) is { } held)
            {
                await HoldAsync(held);
            }

            await over.CancelAsync();
            await renewing;

            // Without a release, the lock is released when its lease expires.
            if (random.Next(10) > 0)
            {
                await caller.RevokeAsync(context.Any(random), lease);
            }
        }
    }

    private async Task<LockRecord?> TakeAsync(string name, LeaseRecord lease, CancellationToken end)
    {
        var endpoint = context.Any(random);
        var key = $"{name}/{lease.Id:x}";
        var enters = context.History.Call(
            caller.Id, new Txn([new Compare(new KeyRange(key), CompareTarget.Create, CompareSign.Equal)], [new Put(key, "", lease.Id)], []),
            WorkloadContext.Now, endpoint.Name);
        var leaves = context.History.Call(caller.Id, new DeleteRange(new KeyRange(key)), WorkloadContext.Now, endpoint.Name);
        try
        {
            var reply = await endpoint.Client.Locks.LockAsync(
                new LockRequest { Name = MessageMapping.Bytes(name), Lease = lease.Id }, deadline: DateTime.UtcNow.AddSeconds(WaitSeconds),
                cancellationToken: end);
            var held = context.History.Acquired(name, caller.Id, lease.Id, reply.Key.ToStringUtf8(), WorkloadContext.Now);
            context.History.Unknown(enters, "the lock was acquired", WorkloadContext.Now);
            context.History.Fail(leaves, "the lock was acquired", WorkloadContext.Now);
            return held;
        }
        catch (RpcException e)
        {
            context.History.Unknown(enters, $"{e.StatusCode}: {e.Status.Detail}", WorkloadContext.Now);
            context.History.Unknown(leaves, $"{e.StatusCode}: {e.Status.Detail}", WorkloadContext.Now);
            await endpoint.Client.RenewLoginAsync(e);
            return null;
        }
    }

    private async Task HoldAsync(LockRecord held)
    {
        for (var i = random.Next(4); i > 0; i--)
        {
            await caller.AskAsync(context.Any(random), new ReadRange(new KeyRange(held.Key)));
            await Task.Delay(random.Next(100), CancellationToken.None);
        }

        context.History.Releasing(held, WorkloadContext.Now);
        if (random.Next(2) == 0)
        {
            await caller.AskAsync(context.Any(random), new DeleteRange(new KeyRange(held.Key)));
        }
    }
}
