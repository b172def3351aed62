using System.Text.Json.Nodes;
using Harness;
using Xunit;

namespace Kv.Ctl.Tests;

/// <summary>The commands for scheduled tasks. The client simulator has the cases of the rules.</summary>
[Collection(OneByOne.Name)]
[Trait("Needs", "linux")]
[Trait("Tier", "extended")]
public sealed class TaskTests(TwoStores servers)
{
    private readonly RecentSchedule _recent = new();

    private string Rarely => $"--schedule={_recent.Cron}";

    [Fact]
    public async Task A_failed_task_is_unhealthy_until_a_requested_run_succeeds()
    {
        const string Print = "echo $KV_TASK_NAME $KV_TASK_OCCURRENCE $KV_TASK_ATTEMPT";
        string[] run = ["run", "bill", Rarely, "--", "sh", "-c"];
        var failed = await TaskAsync([.. run, $"{Print}; exit 3"]);
        Assert.Equal((3, $"bill {_recent.Occurrence} 1\n"), (failed.ExitCode, failed.Output));
        var skipped = await TaskAsync([.. run, "exit 4"]);
        Assert.Equal((0, "", ""), (skipped.ExitCode, skipped.Output, skipped.Error));
        var explained = await TaskAsync(["-w=json", .. run, "exit 4"]);
        Assert.Contains("no attempts left", explained.Output, StringComparison.Ordinal);
        var list = await TaskAsync("list", "bill");
        Assert.Equal(6, list.ExitCode);
        Assert.Matches(@"^bill, failed, \S+Z, \S+, \S+Z, exit status 3\.\n$", list.Output);

        await TaskAsync("restart", "bill", $"--occurrence={_recent.Occurrence}");

        Assert.Equal($"bill {_recent.Occurrence} 2\n", (await TaskAsync([.. run, Print])).Output);
        Assert.Equal(0, (await TaskAsync("list", "bill")).ExitCode);
        var history = JsonNode.Parse((await TaskAsync("history", "bill", "-w", "json")).Output)!.AsArray();
        Assert.Equal(["failed", "succeeded"], history.Select(one => (string?)one!["outcome"]));
        Assert.Equal(0, (await TaskAsync("remove", "bill")).ExitCode);
        Assert.Equal(1, (await TaskAsync("list", "bill")).ExitCode);
    }

    [Theory]
    [InlineData("--schedule=0 25 * * *", "true", 128, "Hours")]
    [InlineData("--time-zone=Europe/Berln", "true", 128, "'Europe/Berln' is unknown")]
    [InlineData("--max-attempts=0", "true", 128, "between 1 and 100")]
    [InlineData("--schedule=0 4 1,15 * 5", "true", 128, "'0 4 1,15 * +5'")]
    [InlineData("--start-within=0", "true", 128, "between 1 second and 21 days")]
    [InlineData("--time-limit=720h", "true", 128, "between 1 second and 21 days")]
    [InlineData("--dry-run", "./missing.sh", 1, "not an executable file")]
    public async Task A_mistake_is_named_before_anything_runs(
        string flag, string program, int code, string text)
    {
        string[] flags = flag.StartsWith("--schedule", StringComparison.Ordinal) ? [flag] : [Rarely, flag];
        var result = await TaskAsync(["run", "mistaken", .. flags, "--", program]);

        Assert.Equal(code, result.ExitCode);
        Assert.Contains(text, result.Error, StringComparison.Ordinal);
        Assert.Contains(
            "does not exist", (await TaskAsync("list", "mistaken")).Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_run_that_is_terminated_is_interrupted_even_if_its_program_exits_with_0()
    {
        using var process = KvCtl.Begin(
            $"--endpoints={servers.KvUrl}", "task", "run", "stopped", Rarely, "--",
            "sh", "-c", "trap 'exit 0' TERM; echo ready; while :; do sleep 1; done");
        Assert.Equal("ready", await process.StandardOutput.ReadLineAsync());

        process.Terminate();

        await process.WaitForExitAsync().WaitAsync(Eventually.TimeLimit);
        Assert.Equal(5, process.ExitCode);
        Assert.StartsWith("stopped, interrupted", (await TaskAsync("list", "stopped")).Output);
    }

    [Fact]
    public async Task A_new_task_runs_an_old_or_late_occurrence_only_on_request()
    {
        string[] old = ["run", "leap", "--schedule=0 0 29 2 +MON", "--schedule=0 0 29 2 +SAT"];
        string[] print = ["--", "sh", "-c", "echo $KV_TASK_OCCURRENCE"];
        Assert.Equal(
            "This call would run nothing. The next occurrence is 2044-02-29T00:00:00Z.\n",
            (await TaskAsync([.. old, "--dry-run", .. print])).Output);
        Assert.Equal(1, (await TaskAsync("list", "leap")).ExitCode);
        Assert.Equal("", (await TaskAsync([.. old, .. print])).Output);
        Assert.StartsWith("leap, scheduled", (await TaskAsync("list", "leap")).Output);

        Assert.Equal("2020-02-29T00:00:00Z\n", (await TaskAsync([.. old, "--now", .. print])).Output);

        Assert.Equal("", (await TaskAsync(["run", "late", Rarely, "--start-within=10s", .. print])).Output);
        await TaskAsync("restart", "late");
        Assert.Equal($"{_recent.Occurrence}\n", (await TaskAsync(["run", "late", Rarely, .. print])).Output);
    }

    [Fact]
    public async Task A_suspended_task_shows_its_comment_and_runs_after_it_is_resumed()
    {
        string[] print = ["--", "echo", "ran"];
        await TaskAsync(["run", "paused", Rarely, .. print]);
        await TaskAsync("restart", "paused");

        await TaskAsync("suspend", "paused", "--comment=ticket 7");

        Assert.Equal("", (await TaskAsync(["run", "paused", Rarely, .. print])).Output);
        Assert.Equal(1, (await TaskAsync(["run", "paused", Rarely, "--now", .. print])).ExitCode);
        var list = await TaskAsync("list", "paused");
        Assert.Equal(0, list.ExitCode);
        Assert.Matches($"^paused, suspended, .*{Environment.UserName} on .*: ticket 7", list.Output);
        await TaskAsync("resume", "paused");
        Assert.Equal("ran\n", (await TaskAsync(["run", "paused", Rarely, .. print])).Output);
    }

    private Task<CommandResult> TaskAsync(params string[] arguments) =>
        KvCtl.TryAsync([$"--endpoints={servers.KvUrl}", "task", .. arguments]);
}
