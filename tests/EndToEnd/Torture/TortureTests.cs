// A short run with all kinds of faults, which ensures that the program works.
using Harness;
using Xunit;

namespace Torture;

public sealed class TortureTests
{
    [Fact]
    [Trait("Tier", "ci")]
    public Task A_short_run_breaks_no_rule() => RunAsync();

    [Fact]
    public Task A_short_run_with_TLS_breaks_no_rule() => RunAsync("--tls");

    private static async Task RunAsync(params string[] more)
    {
        var result = await Command.TryAsync(
            Path.Combine(Tools.Scripts, "torture.sh"),
            ["--no-build", "--seconds", "30", "--nodes", "3", "--seed", "1", .. more]);
        Assert.True(result.ExitCode == 0, result.Output + result.Error);
        Assert.Contains("violations: 0; seed 1", result.Output, StringComparison.Ordinal);
    }
}
