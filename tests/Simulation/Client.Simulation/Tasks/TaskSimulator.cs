namespace Kv.ClientSimulation;

/// <summary>Runs one seed in which processes share a scheduled task, and are killed and restarted, while an
/// administrator restarts and suspends the task.</summary>
internal sealed class TaskSimulator(World world, TaskScenario scenario)
{
    private static readonly TimeSpan TimeLimit = TimeSpan.FromMinutes(5);

    private readonly TaskProcess[] _processes = new TaskProcess[world.Clients.Length];
    private int _lastNumber = world.Clients.Length;
    private bool _isChecked;

    public static Outcome Run(ulong seed, bool isTraced = false, TaskBug bug = TaskBug.None) =>
        Simulator.OnOneThread(() =>
        {
            var world = new World(seed, isTraced);
            // A restore forgets runs, so none of the promises would hold.
            world.Setup = world.Setup with { Faults = [.. world.Setup.Faults.Except([Fault.Restore])] };
            world.Tasks = new(world, bug);
            new TaskSimulator(world, world.Tasks).Run();
            return new(world.Loop.Violation, world.Loop.Lines, world.Loop.Now, world.Tasks.Ledger.Count);
        });

    private void Run()
    {
        for (var at = 0; at < _processes.Length; at++)
        {
            Start(at);
        }

        var administrator = new TaskOperator(new(world, ++_lastNumber), scenario);
        Start(administrator);
        new FaultInjector(world).Start();
        for (var kills = world.Chance.Pick([0, 2, 8]); kills > 0; kills--)
        {
            world.Loop.After(
                world.Chance.Milliseconds(1, (int)world.Setup.FaultTime.TotalMilliseconds), Kill);
        }

        world.Loop.After(world.CalmTime + TimeLimit, () => world.Loop.Fail("progress", "a runner is stuck"));
        world.Loop.RunUntil(() => administrator.IsDone && Array.TrueForAll(_processes, one => one.IsDone));
        var reader = world.Clients[0];
        _ = reader.Runtime.Run(() => CheckAsync(reader));
        world.Loop.RunUntil(() => _isChecked);
    }

    private static void Start(Actor actor) => _ = actor.Client.Runtime.Run(async () =>
    {
        await actor.Client.ConnectAsync();
        await actor.RunAsync();
    });

    private void Start(int at) => Start(_processes[at] = new(world.Clients[at], scenario));

    private void Kill()
    {
        var at = world.Chance.Between(0, _processes.Length - 1);
        _processes[at].Kill();
        world.Clients[at] = new(world, ++_lastNumber);
        Start(at);
    }

    private async Task CheckAsync(SimClient reader)
    {
        var store = new TaskStore(reader.Core, TaskScenario.Name);
        for (var calls = 0; (await store.ReadAsync(default)).Record!.Requests.Length > 0; calls++)
        {
            world.Require(calls < 4 * TaskChanges.RunsKept, "task-restart", "a request is never served");
            await reader.Runtime.Delay(TimeSpan.FromMilliseconds(50), default);
            await _processes[0].CallAsync(isQuick: true);
        }

        // Some occurrences pass while nobody calls.
        await reader.Runtime.Delay(world.Chance.Milliseconds(1, 30_000), default);
        var asked = scenario.Now;
        var report = await store.ReportAsync(TimeSpan.Zero, default);
        scenario.Ledger.Check(report, asked);
        scenario.Orders.Check(report);
        _isChecked = true;
    }
}
