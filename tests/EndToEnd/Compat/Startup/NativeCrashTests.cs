using System.Text.Json.Nodes;
using Harness;
using Xunit;

namespace Compat;

[Trait("Tier", "interop")]
[Trait("Tier", "ci")]
public sealed class NativeCrashTests(CrashingProgram program) : IClassFixture<CrashingProgram>
{
    private const int Signaled = 128;
    private const string Overflow = @"Stack overflow.*Recurse\S* \(\d+ times\)";

    private readonly string _dump = Path.Combine(program.Folder, $"dump {Guid.NewGuid()}");
    private readonly Dictionary<string, string> _environment =
        new() { ["DOTNET_GCHeapHardLimit"] = "4000000" };

    [Theory]
    [InlineData("exception", 6, "", "minidump with heap")]
    [InlineData("overflow", 6, "", "minidump with heap")]
    [InlineData("overflow", 6, "1", "minidump")]
    [InlineData("pointer", 11, "1", "minidump")]
    [InlineData("4", 4, "1", "minidump")]
    [InlineData("5", 5, "1", "minidump")]
    [InlineData("6", 6, "2", "minidump with heap")]
    [InlineData("7", 7, "3", "triage minidump")]
    [InlineData("8", 8, "4", "full dump")]
    public async Task A_crash_writes_one_dump(string cause, int signal, string type, string kind)
    {
        var result = await CrashAsync(program.Link, cause, enable: "1", type);

        Assert.Equal((Signaled + signal, "caught"), (result.ExitCode, result.Output.Split('\n')[0]));
        Assert.Equal(
            [$"[createdump] Writing {kind} to file {_dump}"],
            result.Output.Split('\n').Where(line => line.Contains("Writing", StringComparison.Ordinal)));
        Assert.True(File.Exists(_dump), result.Error);
    }

    [Theory]
    [InlineData("exception", "Unhandled exception")]
    [InlineData("pointer", "Fatal error. Signal 11")]
    [InlineData("free", "free.*Fatal error. Signal 6")]
    [InlineData("memory", ".*Out of memory")]
    [InlineData("abort in the runtime", "Fatal error. Signal 6")]
    [InlineData("hang after an exception", "Fatal error. Signal 6")]
    [InlineData("7", "Fatal error. Signal 7")]
    [InlineData("overflow", Overflow)]
    [InlineData("overflow in main", Overflow)]
    [InlineData("overflow in the runtime", Overflow)]
    [InlineData("overflow in libc", Overflow)]
    [InlineData("overflow by a signal's frame", Overflow)]
    public async Task A_crash_prints_only_the_stack_trace_if_dumps_are_disabled(string cause, string start)
    {
        var result = await CrashAsync(program.Link, cause, enable: "0");

        Assert.Matches($"(?s)^{start}.*   at Program.*Outermost", result.Error);
        Assert.InRange(result.Error.Split('\n').Length, 3, 40);
        Assert.DoesNotContain("filename unknown", result.Error, StringComparison.Ordinal);
        Assert.False(File.Exists(_dump));
    }

    [Fact]
    public async Task A_process_ends_even_if_the_runtime_has_no_memory_to_describe_the_crash()
    {
        _environment["DOTNET_GCHeapHardLimit"] = "1000000";

        var result = await CrashAsync(program.Link, "memory", enable: "0");

        Assert.Equal(Signaled + 6, result.ExitCode);
        Assert.Matches("(?s)Out of memory.*   at Program.*Outermost", result.Error);
    }

    [Theory]
    [InlineData("6", "", "")]
    [InlineData("pointer", " %p %d %e %h %t 100%%", "")]
    [InlineData("call", "", "")]
    [InlineData("free", "", "")]
    [InlineData("exception", "", "System.Exception 0x80131500")]
    [InlineData("long message", "", "System.IO.IOException 0x80131620")]
    [InlineData("deep exception", "", "System.IO.IOException 0x80131620")]
    [InlineData("fail fast", "", "System.ExecutionEngineException 0x80131506")]
    [InlineData("memory", "", "System.OutOfMemoryException 0x8007000e")]
    [InlineData("null", "", "System.NullReferenceException 0x80004003")]
    [InlineData("access", "", "System.AccessViolationException 0x80004003")]
    [InlineData("overflow beside a deep stack", "", "System.StackOverflowException 0x800703e9")]
    public async Task A_crash_report_names_the_exception_and_methods(string cause, string suffix, string type)
    {
        _environment["DOTNET_EnableCrashReport"] = "1";
        _environment["DOTNET_DbgMiniDumpName"] = _dump + suffix;

        await CrashAsync(program.Link, cause, enable: "1", type: "1");

        var threads = JsonNode.Parse(await ReadReportAsync())!["payload"]!["threads"]!.AsArray();
        var crashed = threads.Single(one => (string?)one!["crashed"] == "true")!;
        var methods = crashed["stack_frames"]!.AsArray().Select(frame => $"{frame!["method_name"]}");
        var exception = $"{crashed["managed_exception_type"]} {crashed["managed_exception_hresult"]}";
        Assert.Equal(type, exception.Trim());
        Assert.Single(methods, method => method.Contains("Outermost", StringComparison.Ordinal));
        Assert.All(threads, thread => Assert.InRange(thread!["stack_frames"]!.AsArray().Count, 0, 5000));
    }

    [Theory]
    [InlineData("overflow in main", "1", 1)]
    [InlineData("overflow beside a deep stack", "2", 2)]
    public async Task A_debugger_finds_the_outermost_frames_in_a_dump(string cause, string type, int threads)
    {
        await CrashAsync(program.Link, cause, enable: "1", type);

        var gdb = await Command.TryAsync(
            "gdb", _environment, "-batch", "-ex", "thread apply all bt -20", program.Link, _dump);

        Assert.Equal(threads, gdb.Output.AsSpan().Count("Outermost"));
    }

    [Fact]
    public async Task A_report_with_the_default_name_also_names_the_methods()
    {
        _environment["DOTNET_EnableCrashReportOnly"] = "1";
        _environment["DOTNET_DbgMiniDumpName"] = "";
        _environment["TMPDIR"] = _dump;

        await CrashAsync(program.Link, "exception", enable: "1");

        Assert.Contains("Outermost", await ReadReportAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_hung_createdump_is_ended_and_does_not_delay_the_stack_trace()
    {
        var folder = Directory.CreateDirectory(Path.Combine(program.Folder, "hung")).FullName;
        // The script shortens the timer that it inherits, and succeeds if there is none.
        await File.WriteAllTextAsync($"{folder}/script", "#!/usr/bin/perl\nalarm(1) and sleep;");
        await Command.RunAsync("install", $"{folder}/script", $"{folder}/createdump");
        await Command.RunAsync("cp", program.Link, folder);

        var result = await CrashAsync($"{folder}/link", "overflow", enable: "1");

        Assert.Matches($"(?s){Overflow}.*createdump failed or timed out", result.Error);
    }

    [Fact]
    public async Task A_missing_createdump_is_reported_and_the_program_still_runs()
    {
        var copy = Path.Combine(program.Folder, "copy");
        await Command.RunAsync("cp", program.Link, copy);

        var result = await CrashAsync(copy, "exception", enable: "1");

        Assert.StartsWith("kvnode: crash dumps are disabled", result.Error, StringComparison.Ordinal);
        Assert.Equal("caught\n", result.Output);
    }

    private Task<string> ReadReportAsync() => File.ReadAllTextAsync(
        Assert.Single(Directory.GetFiles(program.Folder, $"{Path.GetFileName(_dump)}*.json")));

    private Task<CommandResult> CrashAsync(string path, string cause, string enable, string type = "")
    {
        _environment["DOTNET_DbgEnableMiniDump"] = enable;
        _environment["DOTNET_DbgMiniDumpType"] = type;
        _environment.TryAdd("DOTNET_DbgMiniDumpName", _dump);
        return Command.TryAsync("prlimit", _environment, "--core=0", "--stack=524288", path, cause);
    }
}
