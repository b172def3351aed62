using Harness;
using Xunit;

namespace ServerTests;

/// <summary>Tests the native runtime and the crash timer without a native build of kvnode, which takes too
/// long for CI. <see cref="CrashTests"/> crashes kvnode itself.</summary>
[Trait("Tier", "interop")]
[Trait("Tier", "ci")]
public sealed class NativeCrashTests(CrashingProgram program) : IClassFixture<CrashingProgram>
{
    private const int Aborted = 128 + 6;
    private const int Faulted = 128 + 11;

    /// <summary>With a heap of 4 MiB, the runtime hangs when it describes the lack of memory.</summary>
    private readonly Dictionary<string, string> _environment =
        new() { ["DOTNET_GCHeapHardLimit"] = "400000" };

    [Fact]
    public async Task An_unhandled_exception_prints_its_trace_and_writes_a_dump_that_gdb_reads()
    {
        var dump = Path.Combine(program.Folder, "dump");
        _environment["DOTNET_DbgEnableMiniDump"] = "1";
        _environment["DOTNET_DbgMiniDumpType"] = "4";
        _environment["DOTNET_DbgMiniDumpName"] = dump;

        var result = await CrashAsync("exception");

        Assert.Equal(Aborted, result.ExitCode);
        Assert.Matches("(?s)^Unhandled exception.*   at Program.*Outermost", result.Error);
        var gdb = await Command.TryAsync(
            "gdb", "-batch", "-ex", "thread apply all bt", program.Program, dump);
        Assert.Contains("Outermost", gdb.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_stack_overflow_ends_the_process() =>
        Assert.Equal(Faulted, (await CrashAsync("overflow")).ExitCode);

    [Fact]
    public async Task A_process_ends_even_if_it_hangs_while_it_crashes()
    {
        // Each case waits for the timer, so they run together.
        var hang = CrashAsync("hang");
        var withoutMemory = await Task.WhenAll(CrashAsync("memory"), CrashAsync("memory", "pool"));

        Assert.Equal(Aborted, (await hang).ExitCode);
        // Without memory, the runtime sometimes faults before the timer expires. That also ends the process.
        Assert.All(withoutMemory, result => Assert.Contains(result.ExitCode, new[] { Aborted, Faulted }));
    }

    private Task<CommandResult> CrashAsync(params string[] cause) =>
        Command.TryAsync("prlimit", _environment, ["--core=0", "--stack=524288", program.Program, .. cause]);
}
