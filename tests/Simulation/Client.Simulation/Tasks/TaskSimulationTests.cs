using Xunit;

namespace Kv.ClientSimulation;

[Trait("Tier", "extended")]
public sealed class TaskSimulationTests
{
    [Fact]
    public void A_short_run_passes() => AssertPasses(first: 1, count: 50);

    [Fact]
    public void A_thousand_more_seeds_pass() => AssertPasses(first: 51, count: 1_000);

    [Fact]
    public void A_seed_gives_the_same_trace_twice() =>
        Assert.Equal(TaskSimulator.Run(1, isTraced: true).Trace, TaskSimulator.Run(1, isTraced: true).Trace);

    [Fact]
    public void No_task_runs_in_a_cluster_that_does_not_report_its_time()
    {
        var world = new World(seed: 1, isTraced: false);
        var (client, failure) = (world.Clients[0], (Failure?)null);
        world.Setup = world.Setup with { DelayPercent = 0, DropPercent = 0, CutPercent = 0 };

        Simulator.OnOneThread(() =>
        {
            _ = client.Runtime.Run(CallAsync);
            world.Loop.RunUntil(() => failure is not null);
            return new(null, [], default, 0);
        });

        Assert.Contains("etcd does not report", failure?.Message);

        async Task CallAsync()
        {
            await client.ConnectAsync();
            var asked = new TaskCall("job", new("@daily", "UTC"), 1, new());
            var call = TaskStart.TryAsync(client.Core, asked, seconds: 5, default);
            await ((Task)call).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            failure = call.Exception?.InnerException?.AsFailure();
        }
    }

    [Theory]
    [InlineData(nameof(TaskBug.WritesWithoutCondition), "task-successor")]
    [InlineData(nameof(TaskBug.IgnoresTheLock), "task-overlap")]
    [InlineData(nameof(TaskBug.UsesItsOwnClock), "task-early")]
    [InlineData(nameof(TaskBug.MakesAnExtraAttempt), "task-attempts")]
    [InlineData(nameof(TaskBug.IgnoresTheExitCode), "task-successor")]
    [InlineData(nameof(TaskBug.IgnoresTheTimeZone), "task-schedule")]
    public void The_checks_find_a_planted_bug(string bug, string rule) => Assert.Contains(
        Enumerable.Range(1, 300)
            .Select(seed => TaskSimulator.Run((ulong)seed, bug: Enum.Parse<TaskBug>(bug))),
        outcome => outcome.Violation?.StartsWith(rule + ":", StringComparison.Ordinal) == true);

    private static void AssertPasses(ulong first, int count) => Assert.Empty(
        from seed in Enumerable.Range(0, count).Select(index => first + (ulong)index)
        let violation = TaskSimulator.Run(seed).Violation
        where violation is not null
        select Seeds.Explain(seed, violation, hasTasks: true));
}
