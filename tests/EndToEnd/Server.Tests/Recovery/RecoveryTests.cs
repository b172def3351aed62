using System.Text.RegularExpressions;
using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;
using Harness;
using Xunit;

namespace ServerTests.Recovery;

/// <summary>Runs the commands from docs/recovery.md unchanged: causes each failure on real hosts, runs the commands of its
/// section in order, and checks that no data is lost.</summary>
[Collection(nameof(TestHosts))]
[Trait("Tier", "system")]
public sealed class RecoveryTests : IAsyncLifetime
{
    /// <summary>The time that the operator sets on every machine before a restore.</summary>
    private static readonly string Now = $"{DateTime.UtcNow:s}Z";

    private const string Before = "Prepare";
    private const string All = "http://n1:2379,http://n2:2379,http://n3:2379";
    private const int Keys = 200;

    private static readonly string Here = Path.Combine(Tools.Scripts, "../tests/EndToEnd/Server.Tests/Recovery");

    private readonly string _directory = Directory.CreateTempSubdirectory("kv-recovery-").FullName;
    private readonly List<string> _played = [];
    private TestHosts _hosts = null!;

    public async ValueTask InitializeAsync() => _hosts = await TestHosts.MakeAsync(3);

    public async ValueTask DisposeAsync()
    {
        for (var host = 0; host < 3; host++)
        {
            if (Directory.Exists(In(host)))
            {
                await KillAsync(host);
            }
        }

        _hosts.Dispose();
        NodeLogs.Keep(_directory, NodeLogs.NewDirectory("hosts"));
        Directory.Delete(_directory, recursive: true);
    }

    [Fact]
    public void Every_section_with_commands_is_played() => Assert.Equal(
        [
            Before, "Replace a member that lost its data", "Damaged write-ahead log", "Damaged data of the only member",
            "Remove a member that was added by mistake", "Lost quorum", "Restore a cluster from a snapshot", "Forgotten root password",
            "Disk full, or database space exceeded",
        ],
        RecoveryPage.Sections.Keys);

    [Fact]
    public async Task Replace_a_member_that_lost_its_data()
    {
        await BootAsync();
        await KillAsync(2);
        Directory.Delete(DataOf(2), recursive: true);
        await PlayAsync("Replace a member that lost its data");
        await AssertWholeAsync();
    }

    [Fact]
    public async Task Damaged_write_ahead_log()
    {
        await BootAsync();
        await KillAsync(1);
        var log = Directory.GetFiles(Path.Combine(DataOf(1), "member/wal"), "*.wal").Order().First();
        await using (var file = File.Open(log, FileMode.Open))
        {
            // Damage the values.
            file.Position = 20_000;
            var was = file.ReadByte();
            file.Position = 20_000;
            file.WriteByte((byte)(was ^ 1));
        }

        var refused = await TypeAsync(1, "systemctl start kvnode");
        Assert.Equal(1, refused.ExitCode);
        Assert.Matches("(?i)/var/lib/kvnode/data/member/wal/.*offset", refused.Error);
        await PlayAsync("Damaged write-ahead log");
        await AssertWholeAsync();
    }

    [Fact]
    public async Task Damaged_data_of_the_only_member()
    {
        Prepare(0, "n1=http://n1:2380", "");
        await MustAsync(0, "systemctl start kvnode");
        await PutAsync("k", Keys, 500);
        await KillAsync(0);
        var log = Directory.GetFiles(Path.Combine(DataOf(0), "member/wal"), "*.wal").Single();
        await using (var file = File.OpenWrite(log))
        {
            file.SetLength(50_000);
        }

        var refused = await TypeAsync(0, "systemctl start kvnode");
        Assert.Contains("\"kvnode salvage /var/lib/kvnode/data\"", refused.Error, StringComparison.Ordinal);
        await PlayAsync("Damaged data of the only member");
        var left = int.Parse(await MustAsync(0, "kvctl --endpoints http://n1:2379 get k/ --prefix --keys-only | grep -c k/"));
        Assert.InRange(left, 50, 100);
    }

    [Fact]
    public async Task Forgotten_root_password()
    {
        await BootAsync();
        await MustAsync(0, """
            kvctl --endpoints http://n1:2379 user add root:forgotten
            kvctl --endpoints http://n1:2379 user grant-role root root
            kvctl --endpoints http://n1:2379 auth enable
            """);
        await File.WriteAllTextAsync(Path.Combine(In(1), "etc/kvnode/new-password"), "remembered\n");
        await PlayAsync("Forgotten root password");
        await MustAsync(0, $"kvctl --endpoints {All} --user root:remembered auth disable");
        await AssertWholeAsync();
    }

    [Fact]
    public async Task Remove_a_member_that_was_added_by_mistake()
    {
        await BootAsync();
        await MustAsync(0, "kvctl --endpoints http://n1:2379 member add n4 --peer-urls http://nowhere:2380");
        await PlayAsync("Remove a member that was added by mistake");
        await AssertWholeAsync();
    }

    [Fact]
    public async Task Lost_quorum()
    {
        await BootAsync();
        await KillAsync(1);
        await KillAsync(2);
        await PlayAsync("Lost quorum");
        await AssertWholeAsync();
    }

    [Fact]
    public async Task Restore_a_cluster_from_a_snapshot()
    {
        await BootAsync();
        var revision = await RevisionAsync();
        await PlayAsync(Before);
        for (var host = 0; host < 3; host++)
        {
            await KillAsync(host);
            if (host > 0)
            {
                File.Copy(Path.Combine(In(0), "lib/kvnode/kv.db"), Path.Combine(In(host), "lib/kvnode/kv.db"));
            }
        }

        await PlayAsync("Restore a cluster from a snapshot");
        await AssertWholeAsync();
        Assert.True(await RevisionAsync() >= revision + 1_000_000_000);
    }

    [Fact]
    public async Task Disk_full_or_database_space_exceeded()
    {
        const string Section = "Disk full, or database space exceeded";
        Prepare(0, "n1=http://n1:2380", "quota-backend-bytes: 20000000\n");
        var state = Path.Combine(In(0), "lib/kvnode");
        await Command.RunAsync("/usr/bin/mount", "-t", "tmpfs", "-o", "size=320m", "tmpfs", state);
        try
        {
            await MustAsync(0, "systemctl start kvnode; fallocate -l 100M /var/lib/kvnode/ballast");
            await MustAsync(0, "fallocate -l $(($(df --output=avail -B1 /var/lib/kvnode | tail -1) - 4096)) /var/lib/kvnode/others || true");
            await Eventually.Holds(
                async () => await RefusalAsync("more", 400) == "etcdserver: mvcc: database space exceeded",
                "writes are refused on a full disk");
            await RunAsync(RecoveryPage.Sections[Section][0]);
            await Eventually.Holds(
                async () => string.IsNullOrEmpty(await RefusalAsync("more", 1)),
                "the node notices the space");

            Assert.Equal("etcdserver: mvcc: database space exceeded", await RefusalAsync("garbage", 400));
            Assert.Contains("NOSPACE", await MustAsync(0, "kvctl --endpoints http://n1:2379 alarm list"), StringComparison.Ordinal);
            await RunAsync(RecoveryPage.Sections[Section][1]);
            Assert.Equal(2, RecoveryPage.Sections[Section].Count);
            Assert.Equal("it\nworks\n", await MustAsync(0, "kvctl --endpoints http://n1:2379 get it"));
        }
        finally
        {
            await KillAsync(0);
            await Command.RunAsync("/usr/bin/umount", "-l", state);
        }
    }

    /// <summary>Starts three members and writes some keys.</summary>
    private async Task BootAsync()
    {
        for (var host = 0; host < 3; host++)
        {
            Prepare(host, "n1=http://n1:2380,n2=http://n2:2380,n3=http://n3:2380", "");
            await MustAsync(host, "systemctl start --no-block kvnode");
        }

        await MustAsync(0, $"until kvctl --endpoints {All} endpoint health; do sleep 0.2; done");
        await PutAsync("k", Keys, 500);

        // New members do not immediately accept others. Wait until they do.
        await MustAsync(0, """
            until kvctl --endpoints http://n1:2379 member add guest --learner --peer-urls http://guest:2380; do sleep 0.2; done
            guest=$(kvctl --endpoints http://n1:2379 member list | awk -F', ' '$2 == "unstarted" { print $1 }')
            kvctl --endpoints http://n1:2379 member remove "$guest"
            """);
    }

    /// <summary>Creates the files of a host: the names of the other hosts, and the settings from the page.</summary>
    private void Prepare(int host, string initialCluster, string more)
    {
        var name = $"n{host + 1}";
        Directory.CreateDirectory(Path.Combine(In(host), "etc/kvnode"));
        Directory.CreateDirectory(Path.Combine(In(host), "lib/kvnode"));
        File.WriteAllLines(
            Path.Combine(In(host), "etc/hosts"),
            [
                "127.0.0.1 localhost", .. Enumerable.Range(0, 3).Select(i => $"{TestHosts.AddressOf(i)} n{i + 1}"),
                $"{TestHosts.BridgeAddress} nowhere",
            ]);
        File.WriteAllText(Path.Combine(In(host), "etc/kvnode/kvnode.yaml"), $"""
            name: {name}
            data-dir: /var/lib/kvnode/data
            listen-client-urls: http://0.0.0.0:2379
            advertise-client-urls: http://{name}:2379
            listen-peer-urls: http://0.0.0.0:2380
            initial-advertise-peer-urls: http://{name}:2380
            initial-cluster: {initialCluster}
            initial-cluster-state: new
            election-timeout: {Elections.RareMs}
            {more}
            """);
    }

    private async Task PlayAsync(string section)
    {
        foreach (var block in RecoveryPage.Sections[section])
        {
            await RunAsync(block);
        }
    }

    private async Task RunAsync(RecoveryBlock block)
    {
        var result = await TypeAsync(block.Host, $"NOW={Now}\n{block.Commands}");
        _played.Add($"n{block.Host + 1}$ {block.Commands}{result.Output}{result.Error}");
        Assert.True(result.ExitCode == 0, string.Join('\n', _played));
    }

    /// <summary>Checks that all keys exist, that three members are started, and that all have the same data.</summary>
    private async Task AssertWholeAsync()
    {
        var members = await MustAsync(0, "kvctl --endpoints http://n1:2379 member list");
        Assert.Equal(["n1", "n2", "n3"], members.Trim().Split('\n').Select(line => line.Split(", ")[2]).Order());
        Assert.Equal($"{Keys}", (await MustAsync(0, $"kvctl --endpoints {All} get k/ --prefix --keys-only | grep -c k/")).Trim());
        await Eventually.Holds(
            async () =>
            {
                var hashes = await MustAsync(0, $"kvctl --endpoints {All} endpoint hashkv");
                return Regex.Matches(hashes, @", (\d+)").Select(match => match.Groups[1].Value).Distinct().Count() == 1;
            },
            "all members have the same data");
    }

    private async Task<long> RevisionAsync() => long.Parse(Regex.Match(
        await MustAsync(0, "kvctl --endpoints http://n1:2379 endpoint status -w json"), "\"revision\":(\\d+)").Groups[1].Value);

    /// <summary>Puts keys through the first host.</summary>
    private static async Task PutAsync(string prefix, int count, int bytes)
    {
        using var client = new Client($"http://{TestHosts.AddressOf(0)}:2379");
        var value = ByteString.CopyFrom(new byte[bytes]);
        for (var i = 0; i < count; i++)
        {
            await client.Kv.PutAsync(new PutRequest { Key = ByteString.CopyFromUtf8($"{prefix}/{i}"), Value = value });
        }
    }

    /// <summary>Puts many values of 60 KB, and returns the first error; an empty string if there is none.</summary>
    private static async Task<string> RefusalAsync(string prefix, int count)
    {
        try
        {
            await PutAsync(prefix, count, 60_000);
            return "";
        }
        catch (RpcException e)
        {
            return e.Status.Detail;
        }
    }

    private async Task<string> MustAsync(int host, string commands)
    {
        var result = await TypeAsync(host, commands);
        Assert.True(result.ExitCode == 0, $"n{host + 1}$ {commands}\n{result.Output}{result.Error}");
        return result.Output;
    }

    /// <summary>Runs commands in a shell on a host.</summary>
    private async Task<CommandResult> TypeAsync(int host, string commands)
    {
        var script = Path.Combine(In(host), "commands.sh");
        await File.WriteAllTextAsync(script, commands);
        return await _hosts.TryAsync(
            host, "/usr/bin/unshare", "--mount", Path.Combine(Here, "enter.sh"), In(host), Path.GetFullPath(Tools.KvNode), script);
    }

    /// <summary>Kills the node on a host.</summary>
    private Task<CommandResult> KillAsync(int host) =>
        TypeAsync(host, """
            [ -e /var/lib/kvnode.pid ] || exit 0
            kill -9 $(cat /var/lib/kvnode.pid) || true
            while kill -0 $(cat /var/lib/kvnode.pid); do sleep 0.05; done
            rm -f /var/lib/kvnode.pid
            """);

    private string DataOf(int host) => Path.Combine(In(host), "lib/kvnode/data");

    private string In(int host) => Path.Combine(_directory, $"n{host + 1}");
}
