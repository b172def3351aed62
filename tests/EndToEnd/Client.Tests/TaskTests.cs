using System.Text.Json.Nodes;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Kv.Client.Tests;

/// <summary>Scheduled tasks in the library. The client simulator has the cases of the rules.</summary>
public sealed class TaskTests : IAsyncLifetime
{
    private readonly TestCluster _cluster = TestCluster.Plan(1);
    private readonly KvTaskOptions _recent = new(new RecentSchedule().Cron);
    private KvClient _kv = null!;

    public async ValueTask InitializeAsync()
    {
        await _cluster.StartAllAsync();
        _kv = TestClients.Client($"Endpoints={_cluster.Endpoints}");
    }

    public ValueTask DisposeAsync()
    {
        _kv.Dispose();
        _cluster.Dispose();
        return ValueTask.CompletedTask;
    }

    [Fact]
    [Trait("Tier", "extended")]
    public async Task An_old_occurrence_runs_only_on_request_and_the_metrics_count_its_failure()
    {
        var rarely = new KvTaskOptions("0 0 29 2 +MON", "0 0 29 2 +SAT");
        var waiting = await _kv.RunTaskAsync("payroll", rarely, (_, _) => throw new IOException("too early"));
        Assert.Equal(KvTaskStatus.NotDue, waiting.Status);

        await Assert.ThrowsAsync<IOException>(
            () => _kv.RunTaskNowAsync("payroll", rarely, (_, _) => throw new IOException("no printer")));

        Assert.Contains("2020-02-29T00:00:00Z, 1, failed", await TaskAsync("history", "payroll"));
        var output = await TaskAsync("history", "payroll", "--output");
        Assert.StartsWith("System.IO.IOException: no printer", output);
        using var http = new HttpClient { Timeout = Eventually.TimeLimit };
        var metrics = await http.GetStringAsync(new Uri($"{_cluster.Nodes[0].ClientUrl}/metrics"));
        Assert.Contains("kv_tasks{state=\"failed\"} 1\n", metrics);
        Assert.Contains("kv_tasks{state=\"overdue\"} 0\n", metrics);
        Assert.DoesNotContain("payroll", metrics);
    }

    [Fact]
    [Trait("Tier", "extended")]
    public async Task A_run_that_exceeds_its_time_limit_is_canceled_and_has_failed()
    {
        var limited = new KvTaskOptions(_recent.Schedule) { TimeLimit = TimeSpan.FromSeconds(1) };

        var problem = await Assert.ThrowsAsync<KvException>(
            () => _kv.RunTaskAsync("slow", limited, (_, stop) => Task.Delay(Timeout.Infinite, stop)));

        Assert.Contains("time limit of 00:00:01", problem.Message);
        Assert.Equal(["failed"], await OutcomesAsync("slow"));
    }

    [Fact]
    public async Task A_host_that_cannot_create_the_task_leaves_the_occurrence_to_others()
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSingleton(_kv).AddKvScheduledTask<Unconfigured>("shared", _recent);
        using var host = builder.Build();
        await host.StartAsync();
        await Eventually.Holds(
            async () => $"{(await _kv.GetAsync("kv-tasks/shared/record"))?.Value}".Contains("NotStarted"),
            "the host gives its attempt back");
        await host.StopAsync();

        var result = await _kv.RunTaskAsync("shared", _recent, (_, _) => Task.CompletedTask);

        Assert.Equal(KvTaskStatus.Ran, result.Status);
        Assert.Equal(["not started", "succeeded"], await OutcomesAsync("shared"));
    }

    private async Task<IEnumerable<string?>> OutcomesAsync(string name) =>
        JsonNode.Parse(await TaskAsync("history", name, "-w=json"))!.AsArray()
            .Select(run => (string?)run!["outcome"]);

    private Task<string> TaskAsync(params string[] arguments) =>
        KvCtl.RunAsync([$"--endpoints={_cluster.Endpoints}", "task", .. arguments]);

    private sealed class Unconfigured(HttpClient missing) : IKvScheduledTask
    {
        public Task RunAsync(KvTaskRun run, CancellationToken stop) => Task.FromResult(missing);
    }
}
