// Starts kvnode on a data directory of etcd, and etcd and its tools on one of kvnode. No program may damage the other's data, and
// kvnode must explain how to migrate it.
using System.Text.RegularExpressions;
using Harness;
using Xunit;

namespace ServerTests;

[Trait("Tier", "interop")]
public sealed partial class EtcdDirectoryTests : IDisposable
{
    private const int Count = 30;

    private readonly string _directory = Directory.CreateTempSubdirectory("kv-of-etcd-").FullName;
    private readonly int[] _ports = Ports.Free(2);

    private string Url => $"http://127.0.0.1:{_ports[0]}";

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Etcds_directory_is_left_as_it_is_and_the_command_that_is_named_brings_the_data_over(bool hasLog)
    {
        var data = In("it's etcd's");
        await FillAsync(Tools.Etcd, data);
        if (!hasLog)
        {
            Directory.Delete(Path.Combine(data, "member/wal"), recursive: true);
        }

        var refusal = await RefuseAsync(data);
        Assert.Contains($"{data} is the data directory of etcd 3.5 and was not changed", refusal, StringComparison.Ordinal);
        await RunAsync(Assert.Single(Commands(refusal)));
        await AssertHoldsAsync(data + ".kv");
    }

    [Fact]
    public async Task What_may_be_in_etcds_log_alone_is_fetched_from_etcd_itself()
    {
        var data = In("etcd");
        await FillAsync(Tools.Etcd, data, count: 1);
        using (var etcd = Start(Tools.Etcd, data, "--backend-batch-interval", "1h"))
        {
            await etcd.WhenReadyAsync();
            await PutAsync(Count);
            etcd.Kill();
        }

        var lagging = await Command.TryAsync(
            Tools.KvNode, "snapshot", "restore", Path.Combine(data, "member/snap/db"), "--skip-hash-check", "--data-dir", In("lagging"));
        Assert.Contains("may not contain the last writes, because its log has newer entries", lagging.Error, StringComparison.Ordinal);
        var commands = Commands(await RefuseAsync(data));
        using (var etcd = Start(Tools.Etcd, data))
        {
            await etcd.WhenReadyAsync();
            await RunAsync(commands[0]);
        }

        await RunAsync(commands[1]);
        await AssertHoldsAsync(data + ".kv");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Etcd_and_its_tools_leave_a_node_everything(bool hasOldNames)
    {
        var data = In("kv");
        await FillAsync(Tools.KvNode, data);
        if (hasOldNames)
        {
            // File names of release 0.1.0, which etcd mistakes for its own files and reports as damaged.
            foreach (var snapshot in Directory.GetFiles(Path.Combine(data, "member/snap"), "*.snapshot"))
            {
                File.Move(snapshot, Path.ChangeExtension(snapshot, ".snap"));
            }
        }

        // All of these fail, but some only after they have read the directory or created files.
        await Command.TryAsync(Tools.EtcdUtl, "backup", "--data-dir", data, "--backup-dir", In("backup"));
        await Command.TryAsync(Tools.EtcdCtl, "migrate", "--data-dir", data);
        await Command.TryAsync("/usr/bin/env", "ETCDCTL_API=2", Tools.EtcdCtl, "backup", "--data-dir", data, "--backup-dir", In("backup2"));
        await Command.TryAsync(Tools.EtcdUtl, "defrag", "--data-dir", data);
        using (var etcd = Start(Tools.Etcd, data))
        {
            Assert.NotEqual(0, await etcd.WhenExitedAsync());
        }

        Assert.True(File.Exists(Path.Combine(data, "member/snap/db")));
        Assert.Equal(hasOldNames, Directory.GetFiles(Path.Combine(data, "member/snap"), "*.broken").Length > 0);
        await AssertHoldsAsync(data);
    }

    /// <summary>Returns all quoted commands in a message.</summary>
    private static string[] Commands(string message) =>
        [.. CommandPattern().Matches(message).Select(match => match.Groups[1].Value)];

    [GeneratedRegex("run \"([^\"]+)\"")]
    private static partial Regex CommandPattern();

    /// <summary>A fingerprint of everything that could change in a directory.</summary>
    private static async Task<string> FingerprintAsync(string directory) =>
        await Command.RunAsync("/usr/bin/find", directory, "-printf", "%P %m %s %T@ %C@\n");

    /// <summary>Runs a command like an operator: in a shell, with the programs in the PATH.</summary>
    private async Task RunAsync(string command) => await Command.RunAsync(
        "/bin/sh", "-c", $"cd '{_directory}' && PATH=\"{Path.GetDirectoryName(Tools.KvNode)}:{Path.GetDirectoryName(Tools.Etcd)}:$PATH\" && {command}");

    /// <summary>Tries all ways to start on the directory, which must fail without changing it, and returns the error.</summary>
    private async Task<string> RefuseAsync(string data)
    {
        var before = await FingerprintAsync(data);
        var reasons = new List<string>();
        foreach (var flags in new string[][] { [], ["--force-new-cluster"], ["--auto-tls", "--peer-auto-tls"] })
        {
            using var node = Start(Tools.KvNode, data, flags);
            Assert.Equal(1, await node.WhenExitedAsync());
            reasons.Add(node.Log.Split('\n')[^1]);
        }

        var check = await Command.TryAsync(Tools.KvNode, ["check", .. Flags(data)]);
        Assert.Equal(1, check.ExitCode);
        Assert.Equal(before, await FingerprintAsync(data));
        var reason = reasons[0][reasons[0].IndexOf(data, StringComparison.Ordinal)..];
        Assert.All([.. reasons, check.Output], text => Assert.Contains(reason, text, StringComparison.Ordinal));
        return reason;
    }

    private async Task FillAsync(string program, string data, int count = Count)
    {
        using var server = Start(program, data);
        await server.WhenReadyAsync();
        await PutAsync(count);
        server.Terminate();
        await server.WhenExitedAsync();
    }

    private async Task PutAsync(int count)
    {
        for (var i = 0; i < count; i++)
        {
            await EtcdCtl.RunAsync(Url, "put", $"k{i:00}", $"v{i}");
        }
    }

    private async Task AssertHoldsAsync(string data)
    {
        using var node = Start(Tools.KvNode, data);
        await node.WhenReadyAsync();
        Assert.Equal(
            string.Concat(Enumerable.Range(0, Count).Select(i => $"k{i:00}\nv{i}\n")), await EtcdCtl.RunAsync(Url, "get", "--prefix", "k"));
    }

    private ServerProcess Start(string program, string data, params string[] flags) =>
        ServerProcess.Start(program, [.. Flags(data), .. flags]);

    private string[] Flags(string data) =>
    [
        "--name", "n1", "--data-dir", data, "--listen-client-urls", Url, "--advertise-client-urls", Url,
        "--listen-peer-urls", $"http://127.0.0.1:{_ports[1]}", "--initial-advertise-peer-urls", $"http://127.0.0.1:{_ports[1]}",
        "--initial-cluster", $"n1=http://127.0.0.1:{_ports[1]}", "--snapshot-count", "10",
    ];

    private string In(string name) => Path.Combine(_directory, name);
}
