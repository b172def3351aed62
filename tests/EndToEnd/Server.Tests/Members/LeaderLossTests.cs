// Tests how soon members give up their leader, and what clients that require one, such as Kubernetes' API server, see meanwhile.
using System.Diagnostics;
using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;
using Harness;
using Xunit;

namespace ServerTests;

[Trait("Tier", "faults")]
public sealed class LeaderLossTests
{
    private const int ElectionTimeoutMs = 5_000;

    /// <summary>A member that loses its leader immediately looks for another. It must not refuse clients during that
    /// time.</summary>
    [Fact]
    [Trait("Tier", "ci")]
    public async Task New_watches_are_refused_only_when_an_election_timeout_has_passed_without_a_leader()
    {
        using var cluster = await TestCluster.StartAsync(
            3, "--election-timeout", $"{ElectionTimeoutMs}", "--heartbeat-interval", "100");
        var leader = await cluster.LeaderAsync();
        var others = cluster.Nodes.Where(node => node != leader).ToArray();
        using var client = new Client(others[0].ClientUrl);
        Assert.Null(await TryWatchAsync(client));

        // Without these members, no leader can be elected.
        others[1].Process!.Pause();
        var killed = Stopwatch.GetTimestamp();
        leader.Kill();
        var opened = 0;
        RpcException? refusal;
        while ((refusal = await TryWatchAsync(client)) is null)
        {
            opened++;
        }

        Assert.Equal((StatusCode.Unavailable, "etcdserver: no leader"), (refusal.StatusCode, refusal.Status.Detail));
        // The last message from the leader may be older than its end, but clients must not be refused immediately.
        Assert.InRange(Stopwatch.GetElapsedTime(killed).TotalMilliseconds, ElectionTimeoutMs / 2, double.MaxValue);
        Assert.True(opened > 0);

        others[1].Process!.Resume();
        await Eventually.Holds(async () => await TryWatchAsync(client) is null, "watches are opened again");
    }

    [Fact]
    public async Task A_leader_that_was_late_before_is_replaced_only_after_two_election_timeouts()
    {
        var timeout = TimeSpan.FromSeconds(3);
        using var cluster = await TestCluster.StartAsync(3, "--election-timeout", $"{timeout.TotalMilliseconds}");
        Node leader;
        long heard;
        bool hasSurvived;
        var attempts = 0;
        do
        {
            Assert.True(++attempts <= 10, "a third of an election timeout without heartbeats caused an election every time");
            leader = await cluster.LeaderAsync();
            using var client = new Client(leader.ClientUrl);
            var term = (await client.Maintenance.StatusAsync(new StatusRequest())).RaftTerm;
            leader.Process!.Pause();
            await Task.Delay(timeout / 3);
            heard = Stopwatch.GetTimestamp();
            leader.Process.Resume();
            await client.Kv.PutAsync(new PutRequest { Key = ByteString.CopyFromUtf8("k") });
            await cluster.WhenAppliedAsync();

            // On a busy machine, the pause may have lasted long enough for an election.
            hasSurvived = await client.LeadsAsync() && (await client.Maintenance.StatusAsync(new StatusRequest())).RaftTerm == term;
        }
        while (!hasSurvived);

        leader.Process.Pause();
        await TestCluster.LeaderAsync([.. cluster.Nodes.Where(node => node != leader)]);

        Assert.InRange(Stopwatch.GetElapsedTime(heard), 1.85 * timeout, TimeSpan.MaxValue);
    }

    /// <summary>Opens and closes a watch.</summary>
    /// <returns>The error, or null if the watch was accepted.</returns>
    private static async Task<RpcException?> TryWatchAsync(Client client)
    {
        using var watch = client.Watch.Watch(new Metadata { { "hasleader", "true" } });
        // A write that races with the refusal can fail as cancelled. Only the response stream always has the server's status.
        await watch.RequestStream.WriteAsync(new WatchRequest { CreateRequest = new WatchCreateRequest { Key = ByteString.CopyFromUtf8("k") } })
            .ConfigureAwait(ConfigureAwaitOptions.ContinueOnCapturedContext | ConfigureAwaitOptions.SuppressThrowing);
        try
        {
            Assert.True(await watch.ResponseStream.MoveNext(CancellationToken.None));
            Assert.True(watch.ResponseStream.Current.Created);
            return null;
        }
        catch (RpcException refused)
        {
            return refused;
        }
    }
}
