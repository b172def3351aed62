using Bench.Http2;
using Bench.Loads;
using Bench.Servers;
using Kv.Common.Protos;

namespace Bench.Rows;

/// <summary>Loads that leave the servers mostly idle, so that batching does not help. Costs are in CPU microseconds of all members.</summary>
internal static class LightLoads
{
    private const int PutsPerSecond = 200;
    private const int Calls = 300;

    /// <summary>Returns the cost of a put just after the start and later, its p50 and kilobytes written, the cost of an idle
    /// second, and the resident and private memory of a member.</summary>
    public static double[] Steady(Contender contender)
    {
        using var cluster = contender.Fresh(3, Login.Password);
        using var poller = new Poller();
        Connection[] connections = [.. cluster.Members.Select(member => poller.Connect(member.Client))];
        var puts = new Puts('p', 10_000);
        Run PutFor(int seconds) =>
            Run.Of(cluster, samples => new PacedLoop(poller, connections, puts, PutsPerSecond).Run(samples, TimeSpan.FromSeconds(seconds), () => true));

        var (first, _, written, later) = (PutFor(10), PutFor(20), cluster.WrittenBytes, PutFor(10));
        written = cluster.WrittenBytes - written;
        var idle = Run.Of(cluster, _ => Thread.Sleep(TimeSpan.FromSeconds(10)));
        var (memory, own) = (cluster.MegabytesEach, cluster.PrivateMegabytesEach);
        puts.Verify(poller, connections[0]);
        return
        [
            first.CpuMicroseconds, later.CpuMicroseconds, later.P50, written / 1e3 / later.Latencies.Length,
            idle.CpuTime.TotalMicroseconds / idle.Seconds, memory, own,
        ];
    }

    /// <summary>Returns the CPU milliseconds of a member until the cluster is ready, with a cluster key and
    /// with certificate files.</summary>
    public static double[] Start(Contender contender)
    {
        return [Measure(Login.Certificate), Measure(Login.CertificateFiles)];

        double Measure(Login login)
        {
            using var cluster = contender.Fresh(3, login);
            return cluster.CpuTimeOfStart.TotalMilliseconds / cluster.Members.Count;
        }
    }

    /// <summary>Returns a member's memory at the end of a burst, and a while after its compaction.</summary>
    public static double[] Burst(Contender contender)
    {
        using var cluster = contender.Fresh(3, Login.Password);
        using var poller = new Poller();
        // Only root may compact.
        cluster.Security!.LogIn(cluster.Members, "root");
        Connection[] connections = [.. cluster.Members.Select(member => poller.Connect(member.Client))];
        KeyFiller.Fill(poller, connections, 'b', 10_000, times: 15);
        var busy = cluster.MegabytesEach;
        var put = new PutRequest { Key = Text.Of("b") };
        var last = BlockingCall.Ask(poller, connections[0], Paths.Put, put, PutResponse.Parser).Header;
        var compaction = new CompactionRequest { Revision = last.Revision };
        BlockingCall.Ask(poller, connections[0], Paths.Compact, compaction, CompactionResponse.Parser);
        Thread.Sleep(TimeSpan.FromSeconds(30));
        return [busy, cluster.MegabytesEach];
    }

    /// <summary>Returns the cost of a connection with one serializable get.</summary>
    public static double[] Connections(Cluster cluster) => [CostOf(cluster, () =>
    {
        using var poller = new Poller();
        BlockingCall.Ask(poller, poller.Connect(cluster.Members[0].Client), Paths.Range, new RangeRequest { Key = Text.Of("c"), Serializable = true }, RangeResponse.Parser);
    })];

    /// <summary>Returns the costs of a page at an earlier revision and of a put with a lease, each followed by its growth with ten times the keys.</summary>
    public static double[] Growth(Contender contender)
    {
        const int ListKeys = 20_000;
        const int LeaseKeys = 2_000;
        using var cluster = contender.Fresh(1, Login.Password);
        using var poller = new Poller();
        var connection = poller.Connect(cluster.Members[0].Client);
        // Root's puts are not checked against the keys of their lease.
        cluster.Security!.LogIn(cluster.Members, "root");
        var (few, many) = (Prepare('a', 'b', 1), Prepare('c', 'd', 10));
        cluster.Security.LogIn(cluster.Members, Security.User);
        double[] Compare(Action small, Action large)
        {
            // The minimum excludes the JIT compiler.
            var costs = Enumerable.Range(0, 3).Select(_ => (Small: CostOf(cluster, small), Large: CostOf(cluster, large))).ToArray();
            return [costs.Min(cost => cost.Small), costs.Min(cost => cost.Large) / costs.Min(cost => cost.Small)];
        }

        var revision = few.Put();
        many.Put();
        return [.. Compare(() => few.Page(revision), () => many.Page(revision)), .. Compare(() => few.Put(), () => many.Put())];

        (Action<long> Page, Func<long> Put) Prepare(char listed, char leased, int times)
        {
            var lease = BlockingCall.Ask(poller, connection, Paths.LeaseGrant, new LeaseGrantRequest { TTL = 3_600 }, LeaseGrantResponse.Parser).ID;
            KeyFiller.Fill(poller, [connection], listed, times * ListKeys);
            KeyFiller.Fill(poller, [connection], leased, times * LeaseKeys, lease: lease);
            return (
                at => BlockingCall.Ask(poller, connection, Paths.Range, new RangeRequest { Key = Text.Key(listed, 0), RangeEnd = Text.End(listed), Limit = 500, Revision = at }, RangeResponse.Parser),
                () => BlockingCall.Ask(poller, connection, Paths.Put, new PutRequest { Key = Text.Key(leased, 0), Lease = lease }, PutResponse.Parser).Header.Revision);
        }
    }

    private static double CostOf(Cluster cluster, Action call)
    {
        var before = cluster.CpuTime;
        for (var i = 0; i < Calls; i++)
        {
            call();
        }

        return (cluster.CpuTime - before).TotalMicroseconds / Calls;
    }
}
