using Checking;
using Etcdserverpb;
using Harness;
using Torture.Runs;
using Torture.Workload;
using V3Lockpb;
using Xunit;

namespace Torture.Chart;

/// <summary>Runs clients during an operation and checks all their results. One of them holds a lock for the whole time.</summary>
internal static class CheckedLoad
{
    /// <summary>Longer than a busy machine stalls, and shorter than the operation.</summary>
    private const int LockSeconds = 40;

    private static readonly LoadSize Size = new(Keys: 3, Leases: 1, Locks: 1, Followers: 1, RandomWatchers: 0);

    /// <param name="endpoints">The members at the end of the operation. The first already runs.</param>
    /// <param name="operation">The operation.</param>
    public static async Task<History> RunAsync(Endpoint[] endpoints, Func<Task> operation)
    {
        var client = endpoints[0].Client;
        var lease = await Retry.CallAsync(end => client.Lease.LeaseGrantAsync(new LeaseGrantRequest { TTL = LockSeconds }, deadline: end), "a lease is granted");
        await using var holder = new LeaseHolder(lease.ID, endpoints);
        await Retry.CallAsync(end => client.Locks.LockAsync(new LockRequest { Name = MessageMapping.Bytes("held"), Lease = lease.ID }, deadline: end), "the lock is held");
        var initial = await ReadAllAsync(client);

        var history = new History(new FinalState(endpoints[0].Name, initial.Revision, initial.Rows), []);
        var context = new WorkloadContext(history, endpoints);
        var violations = new List<Violation>();
        using var load = new Load(context, new Random(1), Size);
        using var writing = new CancellationTokenSource();
        var writers = Task.WhenAll(
            endpoints.Select(member => NewKeyWriter.RunAsync(context.NewCaller(), member, writing.Token)));
        try
        {
            await operation();
            await writing.CancelAsync();
            await writers;
            await load.EndWorkAsync();
            await new RecoveryCheck(context, new Caller(context, 0), violations).RunAsync(load.Followers);
        }
        finally
        {
            await writing.CancelAsync();
            await writers;
            await load.EndWorkAsync();
            await load.EndWatchesAsync();
        }

        var report = HistoryCheck.Run(history);
        violations.AddRange(report.Violations);
        Assert.True(violations.Count == 0, string.Join('\n', violations));
        Assert.Empty(report.Undecided);
        var rows = (await ReadAllAsync(client)).Rows;
        Assert.Contains(Assert.Single(initial.Rows), rows);
        var acknowledged = (await writers).SelectMany(keys => keys).ToList();
        Assert.NotEmpty(acknowledged);
        Assert.Empty(acknowledged.Except(rows.Select(row => row.Key)));
        return history;
    }

    public static async Task<ReadReply> ReadAllAsync(Client client) => MessageMapping.Of(
        await Retry.CallAsync(end => client.Kv.RangeAsync(MessageMapping.Of(new ReadRange(KeyRange.All)), deadline: end), "all keys are read"));
}
