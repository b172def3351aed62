using Checking;

namespace Torture.Workload;

/// <summary>The number of clients of each kind.</summary>
/// <param name="Keys">Clients that put, delete and read keys.</param>
/// <param name="Leases">Holders of leases.</param>
/// <param name="Locks">Clients that compete for locks.</param>
/// <param name="Followers">Watchers of all keys, from the first revision to the last.</param>
/// <param name="RandomWatchers">Watchers of some keys for a limited time.</param>
internal sealed record LoadSize(int Keys, int Leases, int Locks, int Followers, int RandomWatchers);

/// <summary>The clients of a round, which start immediately.</summary>
internal sealed class Load : IDisposable
{
    private readonly WorkloadContext _context;
    private readonly Random _random;
    private readonly CancellationTokenSource _working = new();
    private readonly CancellationTokenSource _watching = new();
    private readonly Task[] _watches;
    private readonly Task[] _work;

    /// <param name="context">The shared state of the clients.</param>
    /// <param name="random">The source of randomness.</param>
    /// <param name="size">The number of clients.</param>
    /// <param name="onCompacted">Called after each compaction, before the next.</param>
    public Load(WorkloadContext context, Random random, LoadSize size, Func<Operation, Task>? onCompacted = null)
    {
        (_context, _random) = (context, random);
        Followers = [.. Enumerable.Range(0, size.Followers).Select(_ => new Watcher(context, Another()))];
        _watches =
        [
            .. Followers.Select(watcher => watcher.FollowAsync(context.History.Initial.Revision + 1, _watching.Token)),
            .. Enumerable.Range(0, size.RandomWatchers).Select(_ => new Watcher(context, Another()).WatchRandomKeysAsync(_watching.Token)),
        ];
        _work =
        [
            .. Start(size.Keys, (caller, own) => new KeyClient(context, caller, own).RunAsync(_working.Token)),
            .. Start(size.Leases, (caller, own) => new LeaseClient(context, caller, own).RunAsync(_working.Token)),
            .. Start(size.Locks, (caller, own) => new LockClient(context, caller, own).RunAsync(_working.Token)),
            .. Start(context.Learners.Length, (caller, own) => new LearnerReader(context, caller, own).RunAsync(_working.Token)),
            .. Start(1, (caller, own) => new Compactor(context, caller, own, onCompacted).RunAsync(_working.Token)),
        ];
    }

    /// <summary>The watchers of all keys.</summary>
    public IReadOnlyList<Watcher> Followers { get; }

    /// <summary>Stops all clients except the watchers.</summary>
    public async Task EndWorkAsync()
    {
        await _working.CancelAsync();
        await Task.WhenAll(_work);
    }

    /// <summary>Stops the watchers.</summary>
    public async Task EndWatchesAsync()
    {
        await _watching.CancelAsync();
        await Task.WhenAll(_watches);
    }

    public void Dispose()
    {
        _working.Dispose();
        _watching.Dispose();
    }

    private Task[] Start(int count, Func<Caller, Random, Task> run) =>
        [.. Enumerable.Range(0, count).Select(_ => run(_context.NewCaller(), Another()))];

    private Random Another() => new(_random.Next());
}
