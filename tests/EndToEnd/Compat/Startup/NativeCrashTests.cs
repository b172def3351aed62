using Harness;
using Xunit;

namespace Compat;

[Trait("Tier", "interop")]
[Trait("Tier", "ci")]
public sealed class NativeCrashTests(CrashingProgram program) : IClassFixture<CrashingProgram>
{
    private const int Signaled = 128;

    private readonly string _dump = Path.Combine(program.Folder, $"dump {Guid.NewGuid()}");

    [Theory]
    [InlineData("exception", 6, "", "minidump with heap")]
    [InlineData("overflow", 11, "", "minidump with heap")]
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

    [Fact]
    public async Task A_crash_prints_only_the_stack_trace_if_dumps_are_disabled()
    {
        var result = await CrashAsync(program.Link, "exception", enable: "0");

        Assert.Contains("at Program.", result.Error, StringComparison.Ordinal);
        Assert.False(File.Exists(_dump));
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

    private Task<CommandResult> CrashAsync(string path, string cause, string enable, string type = "")
    {
        var environment = new Dictionary<string, string>
        {
            ["DOTNET_DbgEnableMiniDump"] = enable,
            ["DOTNET_DbgMiniDumpType"] = type,
            ["DOTNET_DbgMiniDumpName"] = _dump,
        };
        return Command.TryAsync("prlimit", environment, "--core=0", path, cause);
    }
}
