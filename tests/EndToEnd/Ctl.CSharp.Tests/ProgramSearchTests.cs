using System.Text;
using Harness;
using Xunit;

namespace Kv.Ctl.Tests;

/// <summary>Runs kvctl in a directory that has its own programs named echo, kvnode and local.</summary>
[Collection(OneByOne.Name)]
[Trait("Needs", "linux")]
[Trait("Tier", "extended")]
public sealed class ProgramSearchTests(TwoStores servers) : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("kv-programs-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Theory]
    [InlineData("lock search echo installed", "installed\n")]
    [InlineData("lock search ./echo", "current directory\n")]
    [InlineData("lock search local", "cannot run local: not found in the PATH")]
    [InlineData("snapshot status missing.db", "missing.db")]
    public async Task Only_a_path_selects_a_program_in_the_current_directory(string line, string expected)
    {
        using var command = await StartAsync(line);
        var (_, output, error) = await command.FinishAsync();
        Assert.Contains(expected, Encoding.UTF8.GetString(output) + error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_watch_runs_the_program_in_the_PATH()
    {
        var ctl = new Cli(servers.KvUrl);
        var revision = long.Parse(await ctl.RevisionAsync(), null) + 1;
        await ctl.RunAsync("put", "searched", "1");
        using var watch = await StartAsync($"watch searched --one-line --rev={revision} -- echo installed");
        await watch.LineAsync();
        Assert.Equal("installed", await watch.LineAsync());
    }

    private async Task<RunningCommand> StartAsync(string line)
    {
        await Command.RunAsync("sh", "-ec", """
            cd "$0"
            printf '#!/bin/sh\necho current directory\n' | tee echo kvnode local
            chmod +x *
            """, _directory);
        return new RunningCommand(
        [
            $"--chdir={_directory}",
            $"PATH=:.:{RunningCommand.WithKvNode["PATH"]}",
            .. KvCtl.Words,
            $"--endpoints={servers.KvUrl}",
            .. line.Split(' '),
        ]);
    }
}
