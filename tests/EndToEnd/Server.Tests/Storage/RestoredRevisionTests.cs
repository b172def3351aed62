using System.Text.RegularExpressions;
using Harness;
using Xunit;

namespace ServerTests;

[Trait("Tier", "faults")]
public sealed class RestoredRevisionTests
{
    [Fact]
    [Trait("Tier", "ci")]
    public async Task A_restore_raises_the_revision_beyond_earlier_restores_and_equally_for_all_members()
    {
        using var cluster = await TestCluster.StartAsync(1);
        var file = Path.Combine(cluster.Directory, "kv.db");
        await KvCtl.RunAsync($"--endpoints={cluster.Endpoints}", "snapshot", "save", file);
        const string Two = "--initial-cluster=default=http://localhost:2380,b=http://localhost:2381";

        var first = await RestoreAsync();

        Assert.True(first > 1_000_000_000, $"{first}");
        Assert.True(await RestoreAsync() > first);
        var refused = await Command.TryAsync(
            Tools.KvNode, "snapshot", "restore", file, $"--data-dir={cluster.Directory}/refused", Two);
        Assert.Contains("add --bump-time", refused.Error, StringComparison.Ordinal);
        Assert.Equal((1, false), (refused.ExitCode, Directory.Exists($"{cluster.Directory}/refused")));
        var today = DateTime.UtcNow.Date.AddHours(12);
        var microseconds = (long)(today - new DateTime(2026, 1, 1)).TotalMicroseconds;
        Assert.Equal(microseconds, await RestoreAsync(Two, $"--bump-time={today:s}Z"));
        var outdated = await Command.TryAsync(
            Tools.KvNode, "snapshot", "restore", file, $"--data-dir={cluster.Directory}/refused", Two,
            "--bump-time=2026-01-01T01:00:00Z");
        Assert.Contains("pass --bump-revision=3599999999 ", outdated.Error, StringComparison.Ordinal);
        Assert.Equal((1, false), (outdated.ExitCode, Directory.Exists($"{cluster.Directory}/refused")));
        Assert.Equal(6, await RestoreAsync("--bump-revision=5"));
        Assert.Equal(1, await RestoreAsync("--bump-revision=0"));

        async Task<long> RestoreAsync(params string[] flags)
        {
            var data = Path.Combine(cluster.Directory, Path.GetRandomFileName());
            var report = await Command.RunAsync(
                Tools.KvNode, ["snapshot", "restore", file, $"--data-dir={data}", .. flags]);
            return long.Parse(Regex.Match(report, ": revision ([0-9]+),").Groups[1].Value);
        }
    }

    [Theory]
    [InlineData("kvctl", "revision [0-9]{10,},")]
    [InlineData("etcdctl", "revision 1,")]
    [InlineData("etcdctl", "revision 6,", "--bump-revision=5", "--mark-compacted")]
    [Trait("Needs", "linux")]
    public async Task Only_the_name_etcdctl_keeps_the_revision_by_default(
        string name, string expected, params string[] flags)
    {
        using var cluster = await TestCluster.StartAsync(1);
        var (file, link) = (Path.Combine(cluster.Directory, "kv.db"), Path.Combine(cluster.Directory, name));
        await KvCtl.RunAsync($"--endpoints={cluster.Endpoints}", "snapshot", "save", file);
        File.CreateSymbolicLink(link, Path.GetFullPath(Tools.KvCtl));

        var report = await Command.RunAsync(
            link, ["snapshot", "restore", file, $"--data-dir={cluster.Directory}/restored", .. flags]);

        Assert.Matches(expected, report);
    }
}
