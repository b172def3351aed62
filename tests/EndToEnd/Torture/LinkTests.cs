// Tests slow and thin links. With two voters, every quorum needs the link, whichever of them leads.
using Etcdserverpb;
using Google.Protobuf;
using Harness;
using Torture.Faults;
using Torture.Hosts;
using Torture.Workload;
using Xunit;
using Cluster = Torture.Hosts.Cluster;
using Member = Torture.Hosts.Member;

namespace Torture;

[Collection(nameof(TestHosts))]
public sealed class LinkTests : IDisposable
{
    private static readonly ByteString Key = MessageMapping.Bytes("k");

    private readonly string _directory = Directory.CreateTempSubdirectory("kv-links-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public async Task Linearizable_reads_succeed_on_a_slow_link()
    {
        using var cluster = await StartAsync();
        await cluster.Slow.SlowAsync(1);

        foreach (var member in cluster.Members)
        {
            var put = await Retry.CallAsync(end => cluster.Members[0].Client.Kv.PutAsync(new PutRequest { Key = Key }, deadline: end), "a put succeeds");
            Assert.InRange(await ReadRevisionAsync(member), put.Header.Revision, long.MaxValue);
        }
    }

    [Fact]
    public async Task Reads_and_renewals_overtake_large_puts_on_a_thin_link()
    {
        const int Puts = 10;
        using var cluster = await StartAsync();
        var leader = cluster.Members[0].Client;
        var lease = await leader.Lease.LeaseGrantAsync(new LeaseGrantRequest { TTL = 600 });
        var before = lease.Header.Revision;

        // Each put needs 8 s on this link.
        await cluster.Hosts.ThrottleAsync(1, megabitsPerSecond: 1);
        var put = new PutRequest { Key = Key, Value = ByteString.CopyFrom(new byte[1_000_000]) };
        for (var i = 0; i < Puts; i++)
        {
            _ = leader.Kv.PutAsync(put);
        }

        await Eventually.Holds(async () => await leader.RevisionAsync() > before, "the first put is committed");
        foreach (var member in cluster.Members)
        {
            Assert.True(await LeaseHolder.IsAliveAsync(member.Client, lease.ID));
            Assert.InRange(await ReadRevisionAsync(member), before + 1, before + Puts - 1);
        }
    }

    private static async Task<long> ReadRevisionAsync(Member member) => (await Retry.CallAsync(
        end => member.Client.Kv.RangeAsync(new RangeRequest { Key = Key, CountOnly = true }, deadline: end),
        $"{member.Name} serves a linearizable read")).Header.Revision;

    /// <summary>Starts two voters, of which the first leads. The long election timeout keeps it so on a busy machine; the second
    /// joins later, so that the start needs no election.</summary>
    private async Task<Cluster> StartAsync()
    {
        var cluster = await Cluster.StartAsync(new ClusterSize(Voters: 1, Learners: 1), _directory, prepare: null, "--election-timeout=20000");
        try
        {
            await new Operators(cluster).JoinAsync(cluster.Members[1], promote: true);
            await ReadRevisionAsync(cluster.Members[1]);
            return cluster;
        }
        catch
        {
            cluster.Dispose();
            throw;
        }
    }
}
