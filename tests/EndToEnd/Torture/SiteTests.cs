// Two members share a site, and the third is 80 ms away. The output has the figures of docs/sites.md.
using System.Diagnostics;
using System.Globalization;
using Etcdserverpb;
using Harness;
using Torture.Hosts;
using Torture.Workload;
using Xunit;
using Cluster = Torture.Hosts.Cluster;
using Member = Torture.Hosts.Member;

namespace Torture;

[Collection(nameof(TestHosts))]
public sealed class SiteTests(ITestOutputHelper output) : IDisposable
{
    private const int Far = 2;
    private const int Kills = 6;
    private const int Samples = 51;

    private readonly string _directory = Directory.CreateTempSubdirectory("kv-sites-").FullName;

    private static int FlappingMinutes => int.Parse(
        Environment.GetEnvironmentVariable("KV_FLAPPING_MINUTES") ?? "1", CultureInfo.InvariantCulture);

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public async Task The_leader_stays_at_the_preferred_site_through_kills_and_a_flapping_link()
    {
        using var cluster = await Cluster.StartAsync(
            new ClusterSize(Voters: 3), _directory,
            member => member.OwnFlags = member.Host == Far ? [] : ["--leader-priority=1"]);
        using var link = await SlowLink.MakeAsync(cluster.Hosts, _directory, "far", delayMs: 40, jitterMs: 0);
        await link.SlowAsync(Far);
        var (near, far) = (cluster.Members[..Far], cluster.Members[Far]);

        await MoveLeaderAsync(cluster, far);
        await Eventually.Holds(() => WarnsAsync(cluster, far), "the distant leader warns");
        await MeasureAsync(cluster, far);
        Assert.True(await far.Client.LeadsAsync(), "priorities must not undo the operator's choice yet");
        await MoveLeaderAsync(cluster, near[0]);
        await MeasureAsync(cluster, near[0]);
        Assert.False(await WarnsAsync(cluster, near[0]));

        for (var i = 0; i < Kills; i++)
        {
            await KillLeaderAsync(near);
        }

        await FlapAsync(cluster, await Cluster.LeaderAsync(near));
    }

    private static async Task<StatusResponse> StatusOfAsync(Member member) => await Retry.CallAsync(
        end => member.Client.Maintenance.StatusAsync(new StatusRequest(), deadline: end),
        "the status arrives");

    private static async Task MoveLeaderAsync(Cluster cluster, Member target)
    {
        var request = new MoveLeaderRequest { TargetID = (await StatusOfAsync(target)).Header.MemberId };
        await (await Cluster.LeaderAsync(cluster.Members)).Client.Maintenance.MoveLeaderAsync(request);
    }

    private static async Task<bool> WarnsAsync(Cluster cluster, Member member)
    {
        var status = await cluster.Hosts.TryAsync(
            member.Host, "curl", "-sSf", "-d", "{}", $"{member.ClientUrl}/v3/maintenance/status");
        Assert.Equal(0, status.ExitCode);
        return status.Output.Contains("--leader-priority", StringComparison.Ordinal);
    }

    /// <summary>Each client runs on the host of its member, and sends one request at a time.</summary>
    private async Task MeasureAsync(Cluster cluster, Member leader)
    {
        foreach (var member in cluster.Members)
        {
            foreach (var call in new[] { "put", "range" })
            {
                var timed = await cluster.Hosts.TryAsync(
                    member.Host, "curl", "-sSf", "-o", "/dev/null", "-w", "%{time_total} ",
                    "-d", """{"key":"aw=="}""", $"{member.ClientUrl}/v3/kv/{call}?[1-{Samples}]");
                Assert.Equal(0, timed.ExitCode);
                var median = timed.Output.Trim().Split(' ')
                    .Select(seconds => 1000 * double.Parse(seconds, CultureInfo.InvariantCulture))
                    .Order().ElementAt(Samples / 2);
                output.WriteLine($"leader {leader.Name}, {call} through {member.Name}: {median:F1} ms");
            }
        }
    }

    private async Task KillLeaderAsync(Member[] near)
    {
        var leader = await Cluster.LeaderAsync(near);
        var other = near.Single(member => member != leader);
        var (term, watch) = ((await StatusOfAsync(leader)).RaftTerm, Stopwatch.StartNew());
        leader.Kill();
        await Cluster.LeaderAsync([other]);
        var terms = (await StatusOfAsync(other)).RaftTerm - term;
        output.WriteLine($"{other.Name} leads after {watch.Elapsed.TotalSeconds:F1} s and {terms} terms");
        leader.Start();
        await leader.Process!.WhenReadyAsync();
    }

    /// <summary>The times are those of the fault: the link is down for 1 to 12 s, and then up for 15
    /// s.</summary>
    private async Task FlapAsync(Cluster cluster, Member leader)
    {
        var (random, writes) = (new Random(TestSeed.Value), 0);
        for (var watch = Stopwatch.StartNew(); watch.Elapsed.TotalMinutes < FlappingMinutes;)
        {
            await CutAsync(cluster.Filter.BlockAsync);
            await WriteForAsync(random.Next(1, 13));
            await CutAsync(cluster.Filter.UnblockAsync);
            await WriteForAsync(15);
        }

        output.WriteLine($"{writes} writes in {FlappingMinutes} minutes of flapping");

        static async Task CutAsync(Func<int, int, Task> change)
        {
            for (var near = 0; near < Far; near++)
            {
                await change(near, Far);
                await change(Far, near);
            }
        }

        async Task WriteForAsync(int seconds)
        {
            var put = new PutRequest { Key = MessageMapping.Bytes("k") };
            for (var watch = Stopwatch.StartNew(); watch.Elapsed.TotalSeconds < seconds; writes++)
            {
                await leader.Client.Kv.PutAsync(put);
                Assert.True(await leader.Client.LeadsAsync(), $"{leader.Name} has lost the leadership");
                await Task.Delay(50);
            }
        }
    }
}
