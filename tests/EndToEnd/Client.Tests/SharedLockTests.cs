using Grpc.Core;
using Kv.Client.Tests.Faults;

namespace Kv.Client.Tests;

/// <summary>Locks with several holders, and locks that have an owner.</summary>
[Collection(SharedServer.Name)]
public sealed class SharedLockTests(SharedServer server)
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);
    private static readonly KvLockOptions Two = new() { MaxHolders = 2 };

    private readonly KvClient _kv = server.Client;

    [Fact]
    public async Task Waiters_get_the_free_slots_in_order()
    {
        var first = await _kv.AcquireLockAsync("slots", Two);
        var second = await _kv.AcquireLockAsync("slots", Two);
        List<Task<KvLock>> waiting = [];
        foreach (var reason in new[] { "a", "b", "c" })
        {
            waiting.Add(
                _kv.AcquireLockAsync("slots", new() { MaxHolders = 2, Holder = new() { Reason = reason } }));
            await WhenWaitingAsync("slots", waiting.Count);
        }

        var state = await _kv.GetLockAsync("slots");
        Assert.Equal([first.Key, second.Key], state.Holders.Select(claim => claim.Key));
        Assert.Equal(["a", "b", "c"], state.Waiters.Select(claim => claim.Reason));
        Assert.Equal((2, false), (state.MaxHolders, waiting.Exists(one => one.IsCompleted)));

        await first.DisposeAsync();
        await using var third = await waiting[0];
        Assert.False(waiting[1].IsCompleted);
        // The wake-up of the next waiter depends on this second write.
        Assert.Equal(2, (await _kv.GetAsync(third.Key))!.Version);
        await second.DisposeAsync();
        var fourth = await waiting[1];
        Assert.False(waiting[2].IsCompleted);
        await fourth.DisposeAsync();
        await (await waiting[2]).DisposeAsync();
    }

    [Fact]
    public async Task Contenders_never_exceed_the_limit()
    {
        var counts = await Task.WhenAll(Enumerable.Range(0, 12).Select(async _ =>
        {
            await using var held = await _kv.AcquireLockAsync("busy", new() { MaxHolders = 3 });
            var marker = $"inside/{held.FencingToken}";
            await _kv.PutAsync(marker, "");
            var inside = await _kv.ListAsync("inside/").CountAsync();
            await _kv.DeleteAsync(marker);
            return inside;
        }));
        Assert.InRange(counts.Max(), 1, 3);
    }

    [Fact]
    public async Task Another_limit_is_refused_and_a_caller_without_a_limit_waits_for_all_holders()
    {
        var options = new KvLockOptions { MaxHolders = 2, Holder = new() { User = "an\nna" } };
        await using var held = await _kv.AcquireLockAsync("limits", options);
        var conflict = await Assert.ThrowsAsync<KvException>(
            () => _kv.AcquireLockAsync("limits", new() { MaxHolders = 3 }));
        Assert.Equal(StatusCode.FailedPrecondition, conflict.StatusCode);
        Assert.Contains("limit of 2 holders, not 3", conflict.Message);
        var timeout = await Assert.ThrowsAsync<KvLockTimeoutException>(
            () => _kv.AcquireLockAsync("limits", new() { Timeout = TimeSpan.Zero }));
        Assert.Contains(@"'limits' is held by an\x0ana on", timeout.Message);
        await WhenWaitingAsync("limits", 0);
    }

    [Fact]
    public async Task A_wait_that_ends_names_the_current_holder_and_not_an_earlier_one()
    {
        using var kv = new KvClient($"{server.ConnectionString};FailoverTimeout=60");
        using var stop = new CancellationTokenSource();
        var first = await kv.AcquireLockAsync("passed", new() { Holder = new() { Reason = "first" } });
        var second = kv.AcquireLockAsync("passed", new() { Holder = new() { Reason = "second" } });
        await WhenWaitingAsync("passed", 1);
        var third = kv.AcquireLockAsync("passed", new(), stop.Token);
        await WhenWaitingAsync("passed", 2);
        await first.DisposeAsync();
        await using var held = await second;

        await stop.CancelAsync();
        var ended = await Assert.ThrowsAnyAsync<OperationCanceledException>(() => third);
        Assert.Contains(": second", ended.Message);
    }

    [Fact]
    public async Task An_owners_lock_outlives_its_client_and_keeps_its_token()
    {
        KvOwnedLock taken;
        using (var other = new KvClient(server.ConnectionString))
        {
            var options = new KvLockOptions { Holder = new() { Reason = "release 7" } };
            taken = await other.LockForOwnerAsync("owned", "Run1", Hour, options);
        }

        var waiting = _kv.LockForOwnerAsync("owned", "run2", Hour);
        await WhenWaitingAsync("owned", 1);
        await Assert.ThrowsAsync<KvLockLostException>(() => _kv.ResumeLockAsync("owned", "run2", Hour));
        var resumed = await _kv.ResumeLockAsync("owned", "run1", Hour);
        var again = await _kv.LockForOwnerAsync("owned", "run1", Hour);
        Assert.Single(new[] { taken, resumed, again }.DistinctBy(one => (one.Key, one.FencingToken)));
        var holder = Assert.Single((await _kv.GetLockAsync("owned")).Holders);
        Assert.Equal(("Run1", "release 7", again.LeaseId), (holder.Owner, holder.Reason, holder.LeaseId));
        Assert.NotEqual(taken.LeaseId, again.LeaseId);

        Assert.True(await _kv.UnlockAsync("owned", "RUN1"));
        Assert.False(await _kv.UnlockAsync("owned", "run1"));
        Assert.False(await _kv.UnlockAsync(holder));
        Assert.True((await _kv.Transaction().If((await waiting).IsHeld).CommitAsync()).Succeeded);
        Assert.False((await _kv.Transaction().If(taken.IsHeld).CommitAsync()).Succeeded);
        await Assert.ThrowsAsync<KvLockLostException>(() => _kv.ResumeLockAsync("owned", "run1", Hour));
    }

    [Fact]
    public async Task Only_the_first_release_of_a_lost_lock_fails()
    {
        Assert.False(await _kv.UnlockAsync("receipt", "run"));
        await _kv.LockForOwnerAsync("receipt", "run", Hour);
        var held = await _kv.ResumeLockAsync("receipt", "run", 2 * Hour);
        await _kv.DeleteAsync(held.Key);
        await using var next = await _kv.LockAsync("receipt");

        Assert.False(await _kv.UnlockAsync("receipt", "other run"));
        await Assert.ThrowsAsync<KvLockLostException>(() => _kv.UnlockAsync("receipt", "RUN"));
        Assert.False(await _kv.UnlockAsync("receipt", "run"));
        Assert.Equal(next.Key, Assert.Single((await _kv.GetLockAsync("receipt")).Holders).Key);
    }

    [Fact]
    public async Task The_receipt_outlasts_a_lock_that_is_extended_for_longer()
    {
        await _kv.LockForOwnerAsync("longer", "run", Hour);
        await _kv.ResumeLockAsync("longer", "run", TimeSpan.FromDays(30));

        var id = $"{Core.Locks.Receipt.LeaseId("longer", "run"):x}";
        var lease = await KvCtl.RunAsync($"--endpoints={server.Server.Endpoint}", "lease", "timetolive", id);
        Assert.Contains($"TTL({TimeSpan.FromDays(37).TotalSeconds}s)", lease);
    }

    [Fact]
    public async Task A_released_owner_stops_waiting_and_a_released_holder_loses_its_lock()
    {
        await using var held = await _kv.LockAsync("evicted");
        var waiting = _kv.LockForOwnerAsync("evicted", "run", Hour);
        await WhenWaitingAsync("evicted", 1);
        Assert.True(await _kv.UnlockAsync("evicted", "run"));
        await Assert.ThrowsAsync<KvLockLostException>(() => waiting);
        Assert.True(await _kv.UnlockAsync((await _kv.GetLockAsync("evicted")).Holders[0]));
        await Eventually.Holds(() => held.Lost.IsCancellationRequested, "the loss is reported");
    }

    [Fact]
    [Trait("Tier", "extended")]
    public async Task An_owners_lock_expires_while_its_client_runs()
    {
        await _kv.LockForOwnerAsync("expiring", "run", TimeSpan.FromSeconds(5));
        await using var next = await _kv.LockAsync("expiring").WaitAsync(Eventually.TimeLimit);
        Assert.Null(Assert.Single((await _kv.GetLockAsync("expiring")).Holders).Owner);
    }

    [Fact]
    public async Task Invalid_limits_and_owners_are_rejected()
    {
        Assert.Throws<ArgumentOutOfRangeException>(() => new KvLockOptions { MaxHolders = 0 });
        Assert.Throws<ArgumentOutOfRangeException>(() => new KvLockOptions { Timeout = -Hour });
        foreach (var (owner, time) in new[] { ("", Hour), (new('x', 201), Hour), ("a", TimeSpan.Zero) })
        {
            await Assert.ThrowsAnyAsync<ArgumentException>(() => _kv.LockForOwnerAsync("bad", owner, time));
        }
    }

    [Fact]
    [Trait("Tier", "extended")]
    public async Task Each_client_lists_resumes_and_releases_the_locks_of_the_others()
    {
        Func<string, Task>[] takes =
        [
            owner => _kv.LockForOwnerAsync("all", owner, Hour, Two),
            owner => LockAsync("all", $"--owner={owner}", "--ttl=3600", "--max-holders=2"),
            owner => ShellAsync($"Lock-KvResource all -Owner {owner} -TimeToLive 1h -MaxHolders 2"),
        ];
        Func<string, Task>[] resumes =
        [
            owner => _kv.ResumeLockAsync("all", owner, Hour),
            owner => LockAsync("all", $"--owner={owner}", "--ttl=3600", "--resume"),
            owner => ShellAsync($"Lock-KvResource all -Owner {owner} -TimeToLive 1h -Resume"),
        ];
        Func<string, Task>[] releases =
        [
            owner => _kv.UnlockAsync("all", owner),
            owner => LockAsync("all", $"--owner={owner}", "--release"),
            owner => ShellAsync($"Unlock-KvResource all -Owner {owner}"),
        ];
        await _kv.LockForOwnerAsync("all", "stays", Hour, Two);
        await takes[0]("run0");
        for (var at = 0; at < takes.Length; at++)
        {
            var (owner, next) = ($"run{at}", $"run{at + 1}");
            var waiting = takes[(at + 1) % 3](next);
            await WhenWaitingAsync("all", 1);
            var before = (await _kv.GetLockAsync("all")).Holders[1];
            Assert.Matches(
                $@"^holder, .*stays\)\nholder, {before.Key}, .*{owner}\)\nwaiter, .*{next}\)\n$",
                await LockAsync("all", "--list"));
            Assert.Equal($"stays {owner} {next}", await ShellAsync("(Get-KvLock all).Owner"));

            await resumes[(at + 1) % 3](owner);
            var after = (await _kv.GetLockAsync("all")).Holders[1];
            Assert.Equal((before.FencingToken, false), (after.FencingToken, after.LeaseId == before.LeaseId));
            Assert.False(waiting.IsCompleted);
            await releases[(at + 2) % 3](owner);
            await waiting.WaitAsync(Eventually.TimeLimit);
        }

        Task<string> ShellAsync(string script) => Task.Run(async () =>
        {
            using var own = ModuleDriver.Connect(new([server.Server.Endpoint]));
            return await ModuleDriver.RunAsync(own, $"\"$({script})\"");
        });
    }

    private Task<string> LockAsync(params string[] arguments) =>
        KvCtl.RunAsync([$"--endpoints={server.Server.Endpoint}", "lock", .. arguments]);

    private Task WhenWaitingAsync(string name, int count) => Eventually.Holds(
        async () => (await _kv.GetLockAsync(name)).Waiters.Count == count, $"{name} has {count} waiters");
}
