using System.Globalization;

namespace Kv.Client.Tests;

/// <summary>Runs the recipes of docs/dotnet.md. Each run has its own client, like a process.</summary>
[Collection(SharedServer.Name)]
public sealed class RecipeTests(SharedServer server)
{
    private readonly KvClient _kv = server.Client;

    [Fact]
    public async Task Only_the_run_that_holds_the_lock_deploys()
    {
        List<string> deployed = [];
        await StepAsync("begin", "4711");
        var second = StepAsync("begin", "4712");
        await WhenWaitingAsync("deploy", "4712");
        await Assert.ThrowsAsync<KvLockLostException>(() => StepAsync("deploy", "4712"));
        await StepAsync("deploy", "4711");
        Assert.False(second.IsCompleted);
        await StepAsync("end", "4711");
        await second;
        await Assert.ThrowsAsync<KvLockLostException>(() => StepAsync("deploy", "4711"));
        await StepAsync("deploy", "4712");
        await StepAsync("end", "4712");
        await StepAsync("end", "4712");
        Assert.Equal(["4711", "4712"], deployed);
        Assert.Empty((await _kv.GetLockAsync("deploy")).Holders);

        async Task StepAsync(string step, string run)
        {
            await using var kv = new KvClient(server.ConnectionString);
            #region recipe deployment
            var time = TimeSpan.FromMinutes(30);
            switch (step)
            {
                case "begin":
                    await kv.LockForOwnerAsync("deploy", run, time);
                    break;
                case "deploy":
                    await kv.ResumeLockAsync("deploy", run, time);  // throws if the run has lost the lock
                    await DeployAsync();
                    break;
                case "end":
                    await kv.UnlockAsync("deploy", run);
                    break;
                default:
                    throw new ArgumentException($"unknown step: {step}");
            }
            #endregion

            Task DeployAsync() => Task.Run(() => deployed.Add(run));
        }
    }

    [Fact]
    public async Task A_third_server_is_patched_only_after_another_has_booted_healthy()
    {
        List<string> done = [];
        await RunAsync("a");
        await RunAsync("b");
        var third = RunAsync("c");
        await WhenWaitingAsync("patching", "c");
        await Assert.ThrowsAsync<IOException>(() => RunAsync("a", hasBooted: true, isHealthy: false));
        Assert.Equal(["a", "b"], (await _kv.GetLockAsync("patching")).Holders.Select(claim => claim.Owner));
        await RunAsync("b", hasBooted: true);
        await third;
        Assert.Equal(["patch a", "reboot a", "patch b", "reboot b", "patch c", "reboot c"], done);

        async Task RunAsync(string machine, bool hasBooted = false, bool isHealthy = true)
        {
            await using var kv = new KvClient(server.ConnectionString);
            #region recipe patching
            if (hasBooted)
            {
                await CheckHealthAsync();                           // throws if the server is unhealthy
                await kv.UnlockAsync("patching", machine);
                return;
            }

            await kv.LockForOwnerAsync("patching", machine, TimeSpan.FromHours(4), new() { MaxHolders = 2 });
            await PatchAsync();
            await RebootAsync();
            #endregion

            Task CheckHealthAsync() => isHealthy ? Task.CompletedTask : throw new IOException("unhealthy");

            Task PatchAsync() => Task.Run(() => done.Add($"patch {machine}"));

            Task RebootAsync() => Task.Run(() => done.Add($"reboot {machine}"));
        }
    }

    [Fact]
    public async Task The_daily_task_is_repeated_after_a_failure_or_a_loss_but_not_after_a_success()
    {
        var (now, reports) = (new DateTime(2027, 1, 3, 23, 0, 0, DateTimeKind.Utc), 0);
        await Assert.ThrowsAsync<IOException>(() => RunAsync(_ => throw new IOException("no printer")));
        await Assert.ThrowsAsync<KvLockLostException>(() => RunAsync(async lost =>
        {
            await _kv.DeletePrefixAsync("report/", CancellationToken.None);
            await Task.Delay(Timeout.Infinite, lost);
        }));
        await Task.WhenAll(Enumerable.Range(0, 3).Select(_ => RunAsync(CountAsync)));
        Assert.Equal(1, reports);
        Assert.NotEqual(0, (await _kv.GetAsync("reports/2027-01-03"))!.LeaseId);
        now = now.AddHours(1);
        await RunAsync(CountAsync);
        Assert.Equal(2, reports);

        Task CountAsync(CancellationToken lost) => Task.FromResult(Interlocked.Increment(ref reports));

        async Task RunAsync(Func<CancellationToken, Task> report)
        {
            await using var kv = new KvClient(server.ConnectionString);
            var clock = new FixedClock(now);
            #region recipe daily task
            await kv.UseLockAsync("report", async (_, stop) =>
            {
                var day = clock.GetUtcNow().ToString("yyyy-MM-dd", CultureInfo.InvariantCulture);
                if (await kv.GetAsync($"reports/{day}", stop) is null)
                {
                    await ReportAsync(stop);
                    await kv.PutAsync($"reports/{day}", Environment.MachineName, TimeSpan.FromDays(7), stop);
                }
            });
            #endregion

            Task ReportAsync(CancellationToken lost) => report(lost);
        }
    }

    private Task WhenWaitingAsync(string name, string owner) => Eventually.Holds(
        async () => (await _kv.GetLockAsync(name)).Waiters.Any(one => one.Owner == owner), $"{owner} waits");

    private sealed class FixedClock(DateTime now) : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => now;
    }
}
