using System.Text.RegularExpressions;
using Harness;
using Kv.Ctl.Tests.Comparison;
using Xunit;

namespace Kv.Ctl.Tests;

/// <summary>Snapshots. kvctl uses the kvnode in the PATH to read them.</summary>
[Collection(OneByOne.Name)]
public sealed class SnapshotTests(TwoStores servers) : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("kvctl-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    [Trait("Tier", "interop")]
    public async Task A_snapshot_is_saved_shown_and_restored()
    {
        var (file, data) = (Path.Combine(_directory, "kv.db"), Path.Combine(_directory, "restored"));
        var ctl = new Cli(servers.KvUrl);
        await ctl.RunAsync("put", "saved", "1");
        Assert.Equal($"Snapshot saved at {file}\n", await ctl.RunAsync("snapshot", "save", file));
        Assert.Equal([file], Directory.GetFiles(_directory));
        Assert.Equal("600\n", await Command.RunAsync("stat", "-c", "%a", file));
        // Before 3.6, etcdutl counted more than the keys.
        var status = Regex.Replace(await Command.RunAsync(Tools.EtcdUtl, "snapshot", "status", file, "-w", "json"), @"""totalKey"":\d+", @"""totalKey"":\d+");
        Assert.Matches($"^{status}$", await RunAsync("snapshot", "status", file, "-w", "json"));

        var ports = Ports.Free(2);
        var (url, peer) = ($"http://127.0.0.1:{ports[0]}", $"http://127.0.0.1:{ports[1]}");
        // Other tests may have stored secrets in the shared server.
        await RunAsync(
            "snapshot", "restore", file, "--data-dir", data, "--without-secrets",
            "--initial-advertise-peer-urls", peer, "--initial-cluster", $"default={peer}");
        using var node = ServerProcess.Start(Tools.KvNode,
        [
            "--data-dir", data, "--listen-client-urls", url, "--advertise-client-urls", url, "--listen-peer-urls", peer,
        ]);
        await node.WhenReadyAsync();
        Assert.Equal("saved\n1\n", await new Cli(url).RunAsync("get", "saved"));
    }

    [Fact]
    [Trait("Needs", "linux")]
    public async Task A_device_or_directory_is_not_replaced_by_a_snapshot()
    {
        foreach (var path in new[] { "/dev/null", _directory })
        {
            var result = await new Cli(servers.KvUrl).TryAsync("snapshot", "save", path);
            Assert.Equal(1, result.ExitCode);
            Assert.Contains($"{path} is a directory, pipe or device", result.Error, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task The_backup_command_of_v2_names_its_replacement_and_what_that_omits()
    {
        var result = await InProcess.RunAsync("", ["--peers", servers.KvUrl, "backup"]);

        Assert.NotEqual(0, result.ExitCode);
        Assert.Contains("snapshot save FILE' saves the keys of the v3 API, but not those of the v2 API", result.Error, StringComparison.Ordinal);
    }

    private static async Task<string> RunAsync(params string[] arguments)
    {
        var result = await Command.TryAsync(Cli.Program, RunningCommand.WithKvNode, arguments);
        Assert.True(result.ExitCode == 0, result.Error);
        return result.Output;
    }
}
