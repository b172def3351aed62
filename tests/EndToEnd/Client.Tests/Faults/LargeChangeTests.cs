namespace Kv.Client.Tests.Faults;

/// <summary>Three members apply large changes, while a <see cref="ChangeWitness"/> reads, watches and holds a
/// lock.</summary>
[Trait("Tier", "faults")]
[Trait("Runs", "alone")]
[Trait("Needs", "linux")]
public sealed class LargeChangeTests(ITestOutputHelper output) : IDisposable
{
    private const int Keys = 100_000;

    private readonly TestCluster _cluster = TestCluster.Plan(3, Elections.AsShipped);

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public async Task A_change_of_100000_keys_causes_no_election_and_loses_no_lock()
    {
        await _cluster.StartAllAsync();
        await using var witness = await ChangeWitness.StartAsync(_cluster, Keys);
        await using var others = new Writer([.. _cluster.Nodes.Select(node => node.ClientUrl)], "other/");
        var term = await TermAsync();
        List<long> revisions = [];
        foreach (var node in _cluster.Nodes)
        {
            var change = ChangeClient.Puts(ChangeWitness.Prefix, Keys, node.Name);
            using var client = new ChangeClient(node.ClientUrl);
            await others.WaitForMoreAsync(100);
            others.TakeStalls();
            revisions.Add(await client.ApplyAsync(change));
            await others.WaitForMoreAsync(100);
            var pause = others.TakeStalls().Everybody;
            output.WriteLine($"other writers paused for {pause.TotalMilliseconds:F0} ms");
        }

        await witness.RequireAsync(revisions);
        Assert.Equal(term, await TermAsync());
    }

    [Fact]
    public async Task A_change_stays_whole_when_its_client_or_the_leader_is_killed()
    {
        var random = new Random(TestSeed.Value);
        await _cluster.StartAllAsync();
        await using var witness = await ChangeWitness.StartAsync(_cluster, Keys);
        List<long> revisions = [];
        var duration = TimeSpan.Zero;
        for (var round = 0; round < 7; round++)
        {
            var change = ChangeClient.Puts(ChangeWitness.Prefix, Keys, $"round {round}");
            using var client = new ChangeClient(_cluster.Nodes[random.Next(3)].ClientUrl);
            using var killed = new CancellationTokenSource();
            var leader = await _cluster.LeaderAsync();
            var started = TimeProvider.System.GetTimestamp();
            Task attempt = client.TryApplyAsync(change, comment: null, killed.Token);
            if (round == 0)
            {
                // The faults of the later rounds are spread over the time that this change takes.
                await attempt;
                duration = TimeProvider.System.GetElapsedTime(started);
            }
            else
            {
                await Task.Delay(duration * random.NextDouble());
                await (round % 3 == 0 ? killed.CancelAsync() : RestartAsync(leader));
                await attempt.ConfigureAwait(
                    ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
            }

            revisions.Add(await client.ApplyAsync(change));
        }

        await witness.RequireAsync(revisions);
    }

    [Fact]
    public async Task A_change_of_10_MiB_over_5_megabits_causes_no_election_and_loses_no_lock()
    {
        const int Count = 10_240;
        var relays = Array.ConvertAll(_cluster.Nodes, node => FaultyRelay.To(node.PeerUrl));
        try
        {
            var members = string.Join(
                ',', _cluster.Nodes.Zip(relays, (node, relay) => $"{node.Name}={relay.Url}"));
            await Task.WhenAll(_cluster.Nodes.Zip(relays, (node, relay) =>
                node.Start("--initial-advertise-peer-urls", relay.Url, "--initial-cluster", members)
                    .WhenReadyAsync()));
            await using var witness = await ChangeWitness.StartAsync(_cluster, Count);
            var (leader, term) = (await _cluster.LeaderAsync(), await TermAsync());
            Array.ForEach(relays, relay => relay.BytesPerSecond = 5_000_000 / 8);

            // Through a follower, the change crosses the link twice. One attempt must be enough.
            using var client = new ChangeClient(_cluster.Nodes.First(node => node != leader).ClientUrl);
            var change = ChangeClient.Puts(ChangeWitness.Prefix, Count, new('v', 1_024));
            var reply = await client.TryApplyAsync(change);
            Assert.True((bool?)reply.Body["succeeded"], reply.Body.ToJsonString());
            await witness.RequireAsync([reply.Header("revision")]);
            Assert.Equal(term, await TermAsync());
            Assert.Equal(0, witness.FailedReads);
        }
        finally
        {
            Array.ForEach(relays, relay => relay.Dispose());
        }
    }

    /// <summary>The entry is larger than a segment of the log.</summary>
    [Fact]
    public async Task A_change_of_64_MiB_reaches_a_member_that_was_down_and_survives_a_restart()
    {
        using var cluster = TestCluster.Plan(3);
        await cluster.StartAllAsync();
        var leader = await cluster.LeaderAsync();
        var followers = Array.FindAll(cluster.Nodes, node => node != leader);
        using var client = new ChangeClient(followers[0].ClientUrl);
        await client.ApplyAsync(ChangeClient.Puts("small/", 1, "v"));
        followers[1].Kill();
        var revision = await client.ApplyAsync(ChangeClient.Puts("large/", Keys, new('v', 658)));

        Array.ForEach(cluster.Nodes, node => node.Kill());
        await cluster.StartAllAsync();
        foreach (var node in cluster.Nodes)
        {
            using var reader = new ChangeClient(node.ClientUrl);
            var listed = await reader.ListAsync(ChangeClient.KeyOf("large/", Keys - 1));
            Assert.Equal(revision, Assert.Single(listed).Revision);
        }
    }

    private static Task RestartAsync(Server node)
    {
        node.Kill();
        return node.Start().WhenReadyAsync();
    }

    private async Task<long> TermAsync()
    {
        using var client = new JsonClient((await _cluster.LeaderAsync()).ClientUrl);
        return (await client.PostAsync("/v3/kv/range", """{"key":"AA=="}""")).Header("raft_term");
    }
}
