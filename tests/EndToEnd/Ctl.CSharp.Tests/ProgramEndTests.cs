using System.Text;
using Harness;
using Xunit;

namespace Kv.Ctl.Tests;

/// <summary>The program of a lock or a task ends with kvctl, and gets each request to stop once.</summary>
[Collection(OneByOne.Name)]
[Trait("Needs", "linux")]
[Trait("Tier", "extended")]
public sealed class ProgramEndTests(TwoStores servers)
{
    /// <summary>Prints a line for each SIGTERM, and ends with its input.</summary>
    private const string Counter = "trap 'echo term' TERM; trap '' HUP; echo $$ $PPID; "
        + "until [ \"$line\" = end ]; do read -r line; done";

    private readonly Cli _ctl = new(servers.KvUrl);

    [Theory]
    [InlineData("lock")]
    [InlineData("task")]
    public async Task The_descendants_have_ended_when_kvctl_reports_that_its_guard_was_killed(string command)
    {
        const string Script = "echo $PPID; echo $$; (setsid sleep 999 & echo $!); sleep 999 & echo $!; wait";
        using var runner = Open(command, "guard", Script);
        var guard = await runner.LineAsync();
        string[] processes = [await runner.LineAsync(), await runner.LineAsync(), await runner.LineAsync()];

        await ShellAsync($"kill -KILL {guard}");

        var (code, _, error) = await runner.FinishAsync();
        Assert.Equal(1, code);
        Assert.Contains("kv-lock-guard was killed", error, StringComparison.Ordinal);
        Assert.DoesNotContain(processes, IsRunning);
    }

    [Fact]
    public async Task The_program_ends_when_kvctl_and_its_guard_are_killed_together()
    {
        using var runner = Open("lock", "both", "echo $PPID; echo $$; exec sleep 3600");
        var (guard, program) = (await runner.LineAsync(), await runner.LineAsync());

        await ShellAsync($"kill -STOP {guard}; kill -KILL {ParentOf(guard)} {guard}");

        await Eventually.Holds(() => !IsRunning(program), "the program has ended");
    }

    [Theory]
    [InlineData("lock", "group", "", "kill -TERM -$kvctl")]
    [InlineData("task", "group", "", "kill -TERM -$kvctl")]
    [InlineData("lock", "escaped", "setsid", "kill -TERM -$kvctl")]
    [InlineData("lock", "service", "setsid", "kill -TERM $kvctl $children $program")]
    [InlineData("lock", "pkill", "", "kill -TERM $kvctl $guard")]
    [InlineData("lock", "hangup", "", "kill -HUP $kvctl")]
    public async Task The_program_gets_one_SIGTERM(string command, string name, string wrapper, string kill)
    {
        using var runner = Open(command, name, Counter, wrapper);
        var ids = (await runner.LineAsync()).Split(' ');
        var kvctl = ParentOf(ids[1]);
        var children = ChildrenOf(kvctl);

        await ShellAsync(
            $"kvctl={kvctl} guard={ids[1]} program={ids[0]} children='{string.Join(' ', children)}'; {kill}");

        Assert.Equal("term", await runner.LineAsync());
        await Eventually.Holds(
            () => ChildrenOf(kvctl).Except(children).Any(), "kvctl has new probes for the next signal");
        await runner.TypeAsync("end\n");
        var output = Encoding.UTF8.GetString((await runner.FinishAsync()).Output);
        Assert.Single(output.Split('\n'), "term");
    }

    [Fact]
    public async Task The_lock_is_held_until_the_child_of_a_terminated_script_has_cleaned_up()
    {
        var check = $"{KvCtl.InShell} --endpoints={servers.KvUrl} get $ETCD_LOCK_KEY --count-only";
        var child = $"stop() {{ {check}; exit; }}; trap stop TERM; echo ready; sleep 3600 & wait";
        using var runner = Open("lock", "cleanup", $"({child}) & wait");
        await runner.LineAsync();

        await runner.SignalAsync("TERM");

        Assert.Equal("ready\n1\n", Encoding.UTF8.GetString((await runner.FinishAsync()).Output));
    }

    [Fact]
    public async Task SIGHUP_records_the_run_as_interrupted_and_releases_its_lock()
    {
        using var runner = Open("task", "closed", "echo ready; sleep 3600");
        await runner.LineAsync();

        await runner.SignalAsync("HUP");

        Assert.Equal(5, (await runner.FinishAsync()).ExitCode);
        Assert.Contains(
            "The runner was stopped.", await _ctl.RunAsync("task", "history", "end-closed"),
            StringComparison.Ordinal);
    }

    private static Task<string> ShellAsync(string script) => Command.RunAsync("sh", "-c", script);

    /// <summary>Returns the state, the parent and further fields; nothing if the process is gone.</summary>
    private static string[] StatusOf(string id)
    {
        try
        {
            return File.ReadAllText($"/proc/{id}/stat").Split(") ")[^1].Split(' ');
        }
        catch (IOException)
        {
            return [];
        }
    }

    private static bool IsRunning(string id) => StatusOf(id) is [not "Z", ..];

    private static string ParentOf(string id) => StatusOf(id)[1];

    private static string[] ChildrenOf(string parent) =>
    [
        .. Directory.GetDirectories("/proc").Select(folder => Path.GetFileName(folder))
            .Where(id => char.IsDigit(id[0]) && StatusOf(id) is [_, var found, ..] && found == parent),
    ];

    /// <summary>kvctl leads a process group of its own.</summary>
    private RunningCommand Open(string command, string name, string script, string wrapper = "")
    {
        string[] words = command == "lock"
            ? ["lock", $"end-{name}", "--ttl=600"]
            : ["task", "run", $"end-{name}", "--schedule=* * * * *"];
        return new(
        [
            "env", "--default-signal=HUP", "setsid", .. KvCtl.Words, $"--endpoints={servers.KvUrl}", .. words,
            "--", .. wrapper.Split(' ', StringSplitOptions.RemoveEmptyEntries), "sh", "-c", script,
        ]);
    }
}
