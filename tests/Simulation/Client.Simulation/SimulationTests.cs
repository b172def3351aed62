using System.Collections.Concurrent;
using System.Globalization;
using Xunit;

namespace Kv.ClientSimulation;

[Trait("Tier", "extended")]
public sealed class SimulationTests
{
    [Fact]
    public void A_short_run_passes() => AssertPasses(from: 1, count: 100);

    [Fact]
    public void A_thousand_more_seeds_pass() => AssertPasses(from: 101, count: 1_000);

    [Fact]
    [Trait("Tier", "long")]
    public void Ten_thousand_random_seeds_pass()
    {
        var chosen = Environment.GetEnvironmentVariable("TEST_SEED") ?? "1";
        var seed = (ulong)long.Parse(chosen, CultureInfo.InvariantCulture);
        AssertPasses((ulong)new Chance(seed).Between(1, 1_000_000_000), count: 10_000);
    }

    [Fact]
    public void Seeds_that_once_failed_pass() => Assert.All(
        File.ReadLines(Path.Combine(AppContext.BaseDirectory, "corpus.txt")).Where(line => line[0] != '#'),
        line => AssertPasses(ulong.Parse(line.Split(' ')[0], CultureInfo.InvariantCulture), count: 1));

    [Fact]
    public void A_seed_gives_the_same_trace_twice()
    {
        for (ulong seed = 1; seed <= 10; seed++)
        {
            var first = Simulator.Run(seed, isTraced: true);

            Assert.NotEmpty(first.Trace);
            Assert.Equal(first.Trace, Simulator.Run(seed, isTraced: true).Trace);
            // A failure is found without a trace, and then repeated with one.
            Assert.Equal(first.Time, Simulator.Run(seed).Time);
        }
    }

    [Fact]
    public void A_call_from_another_thread_fails_the_run()
    {
        var world = new World(seed: 1, isTraced: false);
        var other = new Thread(() => Record.Exception(() => world.Clients[0].Core.Runtime.Now));

        other.Start();
        other.Join();

        Assert.StartsWith("one-thread:", world.Loop.Violation, StringComparison.Ordinal);
    }

    private static void AssertPasses(ulong from, int count)
    {
        var failures = new ConcurrentQueue<string>();
        Seeds.Run(from, count, Environment.ProcessorCount, (seed, outcome) =>
        {
            if (outcome.Violation is { } violation)
            {
                failures.Enqueue(Seeds.Explain(seed, violation));
            }
        });
        Assert.True(failures.IsEmpty, string.Join('\n', failures.Take(5)));
    }
}
