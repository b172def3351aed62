using System.Collections.Concurrent;
using PSModule.Tests.Hosting;

namespace Deployment.Tests.Rollouts;

/// <summary>Runs real inspections, plans and rollouts against the fake machines a, b and c. It is also their
/// console, whose pauses take no time.</summary>
internal sealed class FakeCluster : IConsole, IAsyncDisposable
{
    public const string Leader = "a";

    /// <summary>Ends a test whose rollout would wait forever.</summary>
    private const int PausesMax = 100;

    private static readonly TimeSpan Never = TimeSpan.FromHours(1);

    private readonly FakeMachine[] _machines;
    private int _pauses;

    static FakeCluster() => Environment.SetEnvironmentVariable(
        "KV_CLUSTER_HOME", Path.Combine(Path.GetTempPath(), "kv-rollout-tests-" + Environment.UserName));

    public FakeCluster()
    {
        _machines = [new(this, "a"), new(this, "b"), new(this, "c")];
        Members = [.. _machines];
    }

    public string Name { get; } = Guid.NewGuid().ToString("N");

    public List<FakeMachine> Members { get; }

    public string System { get; set; } = "linux-x64";

    /// <summary>All steps, such as "SetKey a", and the paths of all calls, in their order.</summary>
    public ConcurrentQueue<string> Events { get; } = new();

    public List<string> Warnings { get; } = [];

    public List<string> Lines { get; } = [];

    /// <summary>If false, every wait of a rollout gives up after its first attempt.</summary>
    public bool WaitsForever { get; set; } = true;

    /// <summary>Changes the cluster while a rollout waits.</summary>
    public Action OnPause { get; set; } = () => { };

    /// <summary>Replaces a member's response, unless it returns null.</summary>
    public Func<FakeRequest, FakeReply?> Intercept { get; set; } = _ => null;

    public ClusterRecord Record => new(Name);

    public CancellationToken Stop => CancellationToken.None;

    public FakeMachine this[string name] => _machines.Single(m => m.Name == name);

    /// <summary>Runs a command with sessions to some machines, such as "ab".</summary>
    public Rollout Run(string sessions, Func<ClusterFacts, Plan> plan)
    {
        var limit = WaitsForever ? Never : TimeSpan.Zero;
        using var fleet = new Fleet(Name, this, limit) { Grace = limit };
        fleet.Machines.AddRange(sessions.Select(name => this[$"{name}"]).Select((machine, i) =>
            Await(Machine.OpenAsync(machine, i, machine.Address, null, isReadOnly: false))));
        var rollout = new Rollout(fleet);
        rollout.Apply(plan(new Inspection(fleet).OfMembers()));
        return rollout;
    }

    /// <summary>Returns the events that contain one of these words, separated by semicolons.</summary>
    public string History(params string[] words) =>
        string.Join("; ", Events.Where(text => words.Any(text.Contains)));

    public void Begin(string status)
    {
    }

    public void Show(string status)
    {
    }

    public void Tell(string text) => Lines.Add(text);

    public void Warn(string text) => Warnings.Add(text);

    public T Await<T>(Task<T> task) => task.GetAwaiter().GetResult();

    public void Pause(TimeSpan time)
    {
        Assert.True(++_pauses < PausesMax, "The rollout waits for something that does not happen.");
        OnPause();
    }

    public void CreateFile(string path, Action<string> write, bool mayReplace) => write(path);

    public async ValueTask DisposeAsync()
    {
        foreach (var machine in _machines)
        {
            await machine.DisposeAsync();
        }

        if (Directory.Exists(Record.Folder))
        {
            Directory.Delete(Record.Folder, recursive: true);
        }
    }
}

/// <summary>Gives each test a cluster.</summary>
public abstract class RolloutTestBase : IAsyncLifetime
{
    /// <summary>A rollout blocks its thread, so the members must not need the test's context.</summary>
    private protected FakeCluster Cluster { get; } = Task.Run(() => new FakeCluster()).Result;

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync() => await Cluster.DisposeAsync();

    private protected Rollout Update(string sessions) =>
        Cluster.Run(sessions, facts => UpdatePlan.For(facts, Given.Update));

    private protected Rollout Remove(string sessions, string name) =>
        Cluster.Run(sessions, facts => RemovalPlan.Remove(facts, name));

    /// <summary>Applies steps without a plan that checks them first.</summary>
    private protected Rollout Apply(string sessions, Func<MachineFacts[], Step[]> steps) =>
        Cluster.Run(sessions, facts => new(sessions, "test", steps(facts.Machines)));
}
