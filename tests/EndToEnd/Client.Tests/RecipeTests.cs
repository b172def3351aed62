using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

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
            var noExpiry = Timeout.InfiniteTimeSpan;
            await (step switch
            {
                "begin" => kv.LockForOwnerAsync("deploy", run, noExpiry),
                "deploy" => kv.ResumeLockAsync("deploy", run, noExpiry),    // throws without the lock
                "end" => (Task)kv.UnlockAsync("deploy", run),
                _ => throw new ArgumentException($"unknown step: {step}"),
            });
            #endregion
            if (step == "deploy")
            {
                deployed.Add(run);
            }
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
            var slots = 2;
            if (hasBooted)
            {
                #region recipe booted
                await CheckHealthAsync();                           // throws if the server is unhealthy
                await kv.UnlockAsync("patching", machine);
                #endregion
                return;
            }

            #region recipe patching
            var options = new KvLockOptions { MaxHolders = slots };
            await kv.LockForOwnerAsync("patching", machine, Timeout.InfiniteTimeSpan, options);
            await PatchAsync();
            await RebootAsync();
            #endregion

            Task CheckHealthAsync() => isHealthy ? Task.CompletedTask : throw new IOException("unhealthy");

            Task PatchAsync() => Task.Run(() => done.Add($"patch {machine}"));

            Task RebootAsync() => Task.Run(() => done.Add($"reboot {machine}"));
        }
    }

    [Fact]
    public async Task The_nightly_task_passes_on_a_failure_or_a_loss_and_does_not_repeat_the_run()
    {
        await MakeDueAsync("report");
        await Assert.ThrowsAsync<IOException>(() => RunAsync(_ => throw new IOException("no printer")));
        await MakeDueAsync("report");
        await Assert.ThrowsAsync<KvLockLostException>(() => RunAsync(async lost =>
        {
            await _kv.UnlockAsync((await _kv.GetLockAsync("kv-tasks/report", lost)).Holders[0], default);
            await Task.Delay(Timeout.Infinite, lost);
        }));
        await MakeDueAsync("report");
        var results =
            await Task.WhenAll(Enumerable.Range(0, 3).Select(_ => RunAsync(_ => Task.CompletedTask)));
        // The next night may begin in between.
        var runs = results.Where(result => result.Status == KvTaskStatus.Ran).ToList();
        Assert.NotEmpty(runs);
        Assert.Distinct(runs.Select(result => result.Occurrence));

        async Task<KvTaskResult> RunAsync(Func<CancellationToken, Task> report)
        {
            await using var kv = new KvClient(server.ConnectionString);
            #region recipe nightly task
            var nightly = new KvTaskOptions("0 1 * * *") { TimeZone = "Europe/Berlin" };
            var result = await kv.RunTaskAsync("report", nightly, (run, stop) => ReportAsync(stop));
            #endregion
            return result;

            Task ReportAsync(CancellationToken lost) => report(lost);
        }
    }

    [Fact]
    public async Task A_hosted_task_runs_and_an_invalid_schedule_stops_the_registration()
    {
        await MakeDueAsync("invoices");
        var builder = HostingTests.CreateBuilder(server.ConnectionString);
        #region scheduled task
        builder.AddKvClient("kv");
        var nightly = new KvTaskOptions("0 1 * * *") { TimeZone = "Europe/Berlin" };
        builder.Services.AddKvScheduledTask<Invoices>("invoices", nightly);
        #endregion
        var mistake = Assert.Throws<ArgumentException>(
            () => builder.Services.AddKvScheduledTask<Invoices>("other", new("0 25 * * *")));
        Assert.Contains("Hours", mistake.Message, StringComparison.Ordinal);
        using var host = builder.Build();
        await host.StartAsync();
        await Eventually.Holds(async () => await _kv.GetAsync("invoiced") is not null, "the task runs");
        await host.StopAsync();
    }

    /// <summary>Writes the record of a nightly task that was installed just before its last night.</summary>
    private async Task MakeDueAsync(string name)
    {
        var nightly = new KvTaskOptions("0 1 * * *") { TimeZone = "Europe/Berlin" };
        var last = await _kv.RunTaskNowAsync("last-night", nightly, (_, _) => Task.CompletedTask);
        var time = last.Occurrence.ToUnixTimeMilliseconds();
        await _kv.PutAsync(
            $"kv-tasks/{name}/record",
            $"kv-task 2\nschedule; cron=0 1 * * *; zone=Europe/Berlin; machine=m; first={time}; seen={time}");
    }

    private Task WhenWaitingAsync(string name, string owner) => Eventually.Holds(
        async () => (await _kv.GetLockAsync(name)).Waiters.Any(one => one.Owner == owner), $"{owner} waits");

    #region scheduled task class
    internal sealed class Invoices(IKvClient kv) : IKvScheduledTask
    {
        public Task RunAsync(KvTaskRun run, CancellationToken stop) =>
            kv.Transaction().If(run.IsHeld).Put("invoiced", $"{run.Occurrence:O}").CommitAsync(stop);
    }
    #endregion
}
