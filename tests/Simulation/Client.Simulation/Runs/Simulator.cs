namespace Kv.ClientSimulation;

/// <param name="Violation">The violated rule, a colon and the details; null if the run has passed.</param>
/// <param name="Trace">Empty unless the run was traced.</param>
internal sealed record Outcome(
    string? Violation, IReadOnlyList<string> Trace, TimeSpan Time, int Acquisitions);

/// <summary>Runs one seed: first with faults, and then without them until all actors are done.</summary>
internal sealed class Simulator(World world)
{
    /// <summary>The time for all waiters to take their turns, or for a watch to replace a silent
    /// stream.</summary>
    private static readonly TimeSpan TimeLimit = TimeSpan.FromMinutes(5);

    private readonly List<Actor> _actors = [];

    public static Outcome Run(ulong seed, bool isTraced = false) => OnOneThread(() =>
    {
        var world = new World(seed, isTraced);
        new Simulator(world).Run();
        return new(world.Loop.Violation, world.Loop.Lines, world.Loop.Now, world.Holders.Acquisitions);
    });

    public static Outcome OnOneThread(Func<Outcome> run)
    {
        // With the context of a test framework, .NET would move continuations to the thread pool.
        var context = SynchronizationContext.Current;
        SynchronizationContext.SetSynchronizationContext(null);
        try
        {
            return run();
        }
        finally
        {
            SynchronizationContext.SetSynchronizationContext(context);
        }
    }

    private void Run()
    {
        ChooseActors();
        Array.ForEach(world.Clients, client => client.Runtime.Run(() => StartAsync(client)));
        new FaultInjector(world).Start();
        RequireProgress(_actors.FindAll(actor => actor is Caller));

        // A silent stream is only wrong if there is a change that it fails to deliver.
        world.Newest.Store.Put(world.PickKey(), "last".Bytes());
        world.Newest.Commit();
        RequireProgress(_actors);
    }

    private void ChooseActors()
    {
        var chance = world.Chance;
        Add(chance.Between(1, 2), client => new Writer(client));
        Add(chance.Between(0, 1), client => new ChangeMaker(client));
        Add(chance.Between(0, 1), client => new PageReader(client));
        Add(chance.Between(0, 1), client => new HistoryReader(client));
        Add(chance.Between(0, 2), client => new Watcher(client));
        Add(chance.Between(0, 1), client => new Mirror(client));
        if (chance.Percent(70))
        {
            var lockers = world.Setup.LockLimit + chance.Between(1, 2);
            Add(lockers, client => new Locker(client, isElection: false));
            Add(chance.Between(0, 1), client => new Owner(client, "owner"));
        }
        else
        {
            Add(chance.Between(2, 3), client => new Locker(client, isElection: true));
            Add(1, client => new ElectionObserver(client));
        }
    }

    private void Add(int count, Func<SimClient, Actor> create) =>
        _actors.AddRange(Enumerable.Range(0, count).Select(_ => create(world.Chance.Pick(world.Clients))));

    private async Task StartAsync(SimClient client)
    {
        await client.ConnectAsync();
        foreach (var actor in _actors.Where(actor => actor.Client == client))
        {
            _ = client.Runtime.Run(actor.RunAsync);
        }
    }

    private void RequireProgress(List<Actor> actors)
    {
        var loop = world.Loop;
        var end = Durations.Max(loop.Now, world.CalmTime) + TimeLimit;
        var isDone = false;
        Check();
        loop.RunUntil(() => isDone);

        void Check()
        {
            var late = actors.Find(actor => !actor.IsDone && !actor.Client.MustReconnect);
            isDone = late is null;
            if (late is not null && loop.Now >= end)
            {
                loop.Fail("progress", $"{late} is stuck");
            }
            else if (late is not null)
            {
                loop.After(TimeSpan.FromSeconds(1), Check);
            }
        }
    }
}
