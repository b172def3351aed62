// A cluster grows from one member to five and shrinks to three, starting with its leader, while clients put keys through all
// members. No acknowledged write may be lost, and no client may wait for more than two seconds.
using System.Diagnostics;
using Harness;

namespace Bench.Scenarios;

internal static class GrowingCluster
{
    private static readonly TimeSpan StallMax = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan QuietTime = TimeSpan.FromSeconds(5);

    /// <param name="clients">The number of clients that put keys through each member.</param>
    public static async Task<int> RunAsync(int clients)
    {
        using var cluster = await TestCluster.StartAsync(1);
        for (var i = 0; i < 4; i++)
        {
            cluster.PlanJoiner(Elections.AsShipped);
        }

        var nodes = cluster.Nodes;
        var longest = TimeSpan.Zero;
        Console.WriteLine(
            $"""
            {clients} clients put one after the other, {2 * clients} from three members on, {3 * clients} from five on

            | while                      |  took s | puts/s | nobody was answered for, ms | one client waited for, ms |
            | -------------------------- | ------: | -----: | --------------------------: | ------------------------: |
            """);
        var writer = new Writer([.. nodes.Select(node => node.ClientUrl)], "k/", clients);
        await using (writer)
        {
            await writer.WaitForMoreAsync(1_000);
            writer.TakeStalls();
            await StepAsync("one member", () => Task.Delay(QuietTime));
            for (var count = 2; count <= 5; count++)
            {
                await StepAsync($"member {count} joins", () => Membership.GrowAsync(nodes[0].ClientUrl, nodes[count - 1]));
                if (count is 3 or 5)
                {
                    writer.AddClients(clients);
                    await StepAsync($"{count} members", () => Task.Delay(QuietTime));
                }
            }

            var leader = await LeaderAsync();
            await StepAsync("the leader is removed", () => RemoveAsync(leader));
            await StepAsync("another one is removed", () => RemoveAsync(cluster.Nodes[0]));
            await StepAsync("3 members", () => Task.Delay(QuietTime));
        }

        var lost = new HashSet<string>();
        foreach (var node in cluster.Nodes)
        {
            using var client = new Client(node.ClientUrl);
            lost.UnionWith(await client.FindLostAsync(writer.Acknowledged));
        }

        Console.WriteLine(
            $"""

            {writer.Acknowledged.Count} puts were acknowledged; {lost.Count} of them are missing on one of the 3 members
            the longest wait was {longest.TotalMilliseconds:F0} ms, of {StallMax.TotalMilliseconds:F0} allowed
            """);
        return lost.Count == 0 && longest <= StallMax ? 0 : 1;

        async Task StepAsync(string what, Func<Task> step)
        {
            var (before, clock) = (writer.Acknowledged.Count, Stopwatch.StartNew());
            await step();
            var seconds = clock.Elapsed.TotalSeconds;
            var (everybody, oneClient) = writer.TakeStalls();
            longest = oneClient > longest ? oneClient : longest;
            Console.WriteLine(
                $"| {what,-26} | {seconds,7:F1} | {(writer.Acknowledged.Count - before) / seconds,6:F0} "
                + $"| {everybody.TotalMilliseconds,27:F0} | {oneClient.TotalMilliseconds,25:F0} |");
        }

        async Task<Node> LeaderAsync()
        {
            foreach (var node in nodes)
            {
                using var client = new Client(node.ClientUrl);
                if (await client.LeadsAsync())
                {
                    return node;
                }
            }

            throw new InvalidOperationException("there is no leader");
        }

        async Task RemoveAsync(Node node)
        {
            await Membership.RemoveAsync(cluster.Nodes[^1].ClientUrl, node);
            await node.Process!.WhenExitedAsync();
            cluster.Forget(node);
        }
    }
}
