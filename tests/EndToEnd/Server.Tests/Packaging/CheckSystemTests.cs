using Xunit;

namespace ServerTests.Packaging;

/// <summary>Tests which archive check-system.sh chooses, and where it runs the check.</summary>
[Trait("Needs", "linux")]
public sealed class CheckSystemTests : IDisposable
{
    private readonly ReleaseClone _clone = new();

    public CheckSystemTests() => _clone.WriteSmallRelease(
        "release", "linux-x64", "linux-x64-portable", "linux-arm64", "linux-musl-x64", "win-x64", "osx-x64");

    public void Dispose() => _clone.Dispose();

    [Theory]
    [InlineData("linux-x64", "tar.gz", "in almalinux:8\n")]
    [InlineData("linux-x64-portable", "tar.gz", "in almalinux:8\n")]
    [InlineData("linux-arm64", "tar.gz", "in almalinux:8\n")]
    [InlineData("linux-musl-x64", "tar.gz", "in alpine:3\n")]
    [InlineData("win-x64", "zip", "")]
    [InlineData("osx-x64", "tar.gz", "")]
    public async Task The_archive_is_checked_and_not_its_symbols(string system, string type, string place) =>
        Assert.Equal(
            $"{place}checked kvnode-{ReleaseClone.Version}-{system}.{type}\n",
            await _clone.RunAsync($"scripts/dev/check-system.sh release {system}"));

    [Theory]
    [InlineData("rm release/*-linux-x64.tar.gz")]
    [InlineData("touch release/kvnode-0.0.1-linux-x64.tar.gz")]
    public async Task A_missing_or_second_archive_is_an_error(string change)
    {
        var result = await _clone.TryAsync($"{change}; scripts/dev/check-system.sh release linux-x64");

        Assert.Equal((1, ""), (result.ExitCode, result.Output));
        Assert.Contains("must contain exactly one file", result.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("linux-x64")]
    [InlineData("win-x64")]
    public async Task A_failed_check_fails_the_script(string system)
    {
        var result = await _clone.TryAsync(
            $"FAKE_FAILURE=archive scripts/dev/check-system.sh release {system}");

        Assert.Equal(7, result.ExitCode);
    }
}
