namespace Kv.Client.Tests.SharedLocks;

[Trait("Tier", "faults")]
[Trait("Runs", "alone")]
[Trait("Needs", "linux")]
public sealed class QueueFailoverTests
{
    [Theory]
    [InlineData(1, new[] { "module", "candidate", "library", "kvctl" })]
    [InlineData(2, new[] { "module", "kvctl", "library" })]
    public async Task Waiters_keep_their_places_when_their_member_and_leader_is_killed(
        int limit, string[] clients)
    {
        using var cluster = await TestCluster.StartAsync(3, Elections.AsShipped);
        var leader = await cluster.LeaderAsync();
        var others = string.Join(',', cluster.Nodes.Except([leader]).Select(node => node.ClientUrl));
        using var admin = TestClients.Client($"Endpoints={others};FailoverTimeout=2");
        List<Contender> queue = [];
        try
        {
            foreach (var client in Enumerable.Repeat("library", limit).Concat(clients))
            {
                queue.Add(Contender.Start(client, $"{leader.ClientUrl},{others}", "job", limit, 600));
                await Eventually.Holds(
                    async () => await admin.ListAsync("job/").CountAsync() == queue.Count,
                    $"{client} is in the queue");
            }

            var places = (await admin.GetLockAsync("job")).Waiters;
            Assert.Equal(clients.Length, places.Count);
            leader.Kill();

            for (var at = 0; at < clients.Length; at++)
            {
                await queue[at].Held.WaitAsync(Eventually.TimeLimit);
                Assert.DoesNotContain(queue[(at + limit)..], waiter => waiter.Held.IsCompleted);
                await queue[at].ReleaseAsync();
                Assert.Equal(places[at].Key, await queue[at + limit].Held.WaitAsync(Eventually.TimeLimit));
                Assert.Equal(places[at].FencingToken, (await admin.GetAsync(places[at].Key))!.CreateRevision);
            }
        }
        finally
        {
            queue.ForEach(contender => contender.Dispose());
        }
    }
}
