using System.Runtime.Versioning;
using System.Text;
using Harness;
using Xunit;

namespace Kv.Ctl.Tests;

/// <summary>How kvctl starts, observes and stops the program of a task.</summary>
[Collection(OneByOne.Name)]
[Trait("Needs", "linux")]
[SupportedOSPlatform("linux")]
[Trait("Tier", "extended")]
public sealed class TaskProgramTests(TwoStores servers) : IDisposable
{
    private static readonly string Schedule = $"--schedule={new RecentSchedule().Cron}";

    private readonly Cli _ctl = new(servers.KvUrl);
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory();

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public async Task A_failure_keeps_the_end_of_the_error_output_and_passes_all_of_it_on()
    {
        var lines = string.Concat(Enumerable.Range(1, 50_000).Select(number => $"{number}\n"));

        var result = await RunAsync("noisy", "sh", "-c", "echo out; seq 50000 >&2; printf end >&2; exit 3");

        Assert.Equal(new(3, "out\n", $"{lines}endError: exit status 3\n"), result);
        var kept = await _ctl.RunAsync("task", "history", "noisy", "--output");
        Assert.Equal($"{lines}end"[^4096..], kept.TrimEnd('\n'));
    }

    [Fact]
    public async Task A_log_of_both_streams_keeps_their_order()
    {
        const string Script = "for i in $(seq 200); do echo out$i; echo err$i >&2; done";
        var call = $"{KvCtl.InShell} --endpoints={servers.KvUrl} task run mixed '{Schedule}'";

        var log = await Command.RunAsync("sh", "-c", $"{call} -- sh -c '{Script}' 2>&1");

        Assert.Equal(string.Concat(Enumerable.Range(1, 200).Select(i => $"out{i}\nerr{i}\n")), log);
    }

    [Theory]
    [InlineData("interpreter", "#!/missing/sh\n", true)]
    [InlineData("format", "\u007fELF damaged", true)]
    [InlineData("permission", "#!/bin/sh\n", false)]
    public async Task A_program_that_cannot_start_leaves_the_attempt_to_another_call(
        string name, string text, bool isExecutable)
    {
        var path = Path.Combine(_folder.FullName, name);
        await File.WriteAllTextAsync(path, text);
        File.SetUnixFileMode(path, UnixFileMode.UserRead | (isExecutable ? UnixFileMode.UserExecute : 0));

        var refused = await RunAsync(name, path);

        Assert.Equal(1, refused.ExitCode);
        Assert.Contains("cannot start on this machine", refused.Error, StringComparison.Ordinal);
        Assert.Equal("1\n", (await RunAsync(name, "sh", "-c", "echo $KV_TASK_ATTEMPT")).Output);
    }

    [Fact]
    public async Task The_exit_code_of_a_shell_for_a_missing_command_uses_up_the_attempt()
    {
        Assert.Equal(127, (await RunAsync("command", "sh", "-c", "exit 127")).ExitCode);

        Assert.Equal(new(0, "", ""), await RunAsync("command", "echo", "ran twice"));
    }

    [Fact]
    public async Task A_service_keeps_its_error_output_after_kvctl_has_ended()
    {
        const string Service = "while kill -0 $0 2>/dev/null; do sleep 0.1; done; "
            + "for n in 1 2 3; do echo $n >&2; sleep 0.1; done";
        const string Starter = $"sh -c '{Service}' $(cut -d ' ' -f 4 /proc/$PPID/stat) &";

        Assert.Equal(new(0, "", "1\n2\n3\n"), await RunAsync("starter", "sh", "-c", Starter));
    }

    [Fact]
    public async Task At_the_time_limit_the_program_gets_SIGTERM_and_a_stubborn_child_is_killed()
    {
        const string Script =
            "trap 'echo cleaned >&2; exit 0' TERM; (trap '' TERM; exec sleep 3600) & echo $!; wait";
        using var runner = _ctl.Open(
            "task", "run", "slow", Schedule, "--time-limit=10s", "--", "sh", "-c", Script);

        var (code, output, error) = await runner.FinishAsync();

        Assert.Equal(1, code);
        Assert.Contains("exceeded its time limit", error, StringComparison.Ordinal);
        Assert.False(Directory.Exists($"/proc/{Encoding.UTF8.GetString(output).Trim()}"));
        Assert.Equal("cleaned\n", await _ctl.RunAsync("task", "history", "slow", "--output"));
    }

    private Task<CommandResult> RunAsync(string name, params string[] program) =>
        KvCtl.TryAsync([$"--endpoints={servers.KvUrl}", "task", "run", name, Schedule, "--", .. program]);
}
