using System.Collections.Concurrent;

namespace Kv.Client.Tests.SharedLocks;

/// <summary>All clients and the module of release 0.8.0 compete for one lock. Each of them is killed once
/// while it holds the lock, and then the cluster's leader is killed.</summary>
[Trait("Tier", "releases")]
[Trait("Needs", "linux")]
public sealed class LockHistoryTests(ITestOutputHelper output) : IAsyncLifetime
{
    private const int LockSeconds = 10;
    private const int HoldsAfterFailover = 2;

    private static readonly string[] Clients = ["module", "module 0.8.0", "library", "kvctl"];
    private static readonly TimeSpan Work = TimeSpan.FromMilliseconds(300);

    private readonly TestCluster _cluster = TestCluster.Plan(3, Elections.AsShipped);
    private readonly ConcurrentQueue<Hold> _history = new();
    private KvClient _admin = null!;
    private long _clock;
    private long _failover = long.MaxValue;

    public async ValueTask InitializeAsync()
    {
        await _cluster.StartAllAsync();
        _admin = TestClients.Client($"Endpoints={_cluster.Endpoints};FailoverTimeout=2");
    }

    public ValueTask DisposeAsync()
    {
        _admin?.Dispose();
        _cluster.Dispose();
        return ValueTask.CompletedTask;
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task A_lock_never_has_more_holders_than_allowed(int limit)
    {
        using var stop = new CancellationTokenSource();
        var contenders = Array.ConvertAll(Clients, client => ContendAsync(client, limit, stop.Token));
        try
        {
            foreach (var client in Clients)
            {
                await WhenAsync(client, holds => holds.Any(hold => hold.IsKilled), "was killed");
            }

            await Eventually.Holds(
                async () => (await _admin.GetLockAsync("job")).Waiters.Count > 0, "a wait");
            (await _cluster.LeaderAsync()).Kill();
            _failover = Tick();
            foreach (var client in Clients)
            {
                await WhenAsync(
                    client,
                    holds => holds.Count(hold => hold.Start > _failover) >= HoldsAfterFailover,
                    "has held the lock after the failover");
            }
        }
        finally
        {
            await stop.CancelAsync();
            await Task.WhenAll(contenders).ContinueWith(_ => { }, TaskScheduler.Default);
            output.WriteLine($"failover at {_failover}\n{string.Join('\n', _history.OrderBy(h => h.Start))}");
        }

        Assert.All(contenders, contender => Assert.Null(contender.Exception));
        Assert.Equal(limit, _history.Max(
            one => _history.Count(other => other.Start <= one.Start && one.Start < other.End)));

        Task WhenAsync(string client, Func<IEnumerable<Hold>, bool> condition, string what) =>
            Eventually.Holds(
                () => Array.Find(contenders, contender => contender.IsFaulted) is { } failed
                    ? throw failed.Exception!
                    : condition(_history.Where(hold => hold.Client == client)),
                $"{client} {what}");
    }

    private long Tick() => Interlocked.Increment(ref _clock);

    private async Task ContendAsync(string client, int limit, CancellationToken stop)
    {
        for (var holds = 0; !stop.IsCancellationRequested;)
        {
            using var contender = Contender.Start(client, _cluster.Endpoints, "job", limit, LockSeconds);
            if (await contender.Held.WaitAsync(stop) is not { } key)
            {
                // A request can fail during the election.
                continue;
            }

            // A killed holder is not in the history, but keeps its place until its lease ends.
            var start = Tick();
            var queue = await _admin.ListAsync("job/", cancellationToken: stop).ToListAsync(stop);
            var created = queue.Find(row => row.Key == key)?.CreateRevision;
            Assert.InRange(queue.Count(row => row.CreateRevision < created), 0, limit - 1);

            // Hold the lock until all rivals have had the chance to take it wrongly.
            await Eventually.Holds(
                async () => stop.IsCancellationRequested
                    || await _admin.ListAsync("job/").CountAsync() >= Clients.Length
                    || await _admin.GetAsync(key) is null,
                "all clients are in the queue");
            await Task.Delay(Work, stop);

            // No lock can exclude a holder whose lease has expired, as it may on a busy machine.
            var hold = new Hold(client, key, start, Tick(), IsKilled: holds == 1);
            if (await _admin.GetAsync(key, stop) is not null)
            {
                _history.Enqueue(hold);
                holds++;
            }

            if (!hold.IsKilled)
            {
                await contender.ReleaseAsync();
            }
        }
    }

    /// <summary>The client has reported the lock before Start, and has neither released it nor been killed
    /// before End.</summary>
    private sealed record Hold(string Client, string Key, long Start, long End, bool IsKilled);
}
