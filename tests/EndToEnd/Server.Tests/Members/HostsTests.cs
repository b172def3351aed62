// Clusters of hosts with their own addresses, formed by user-data and a discovery token, or by DNS.
using Harness;
using Xunit;

namespace ServerTests;

[Collection(nameof(TestHosts))]
[Trait("Tier", "system")]
public sealed class HostsTests : IDisposable
{
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("kv-hosts-");
    private readonly List<ServerProcess> _processes = [];

    public void Dispose()
    {
        StopAll();
        _directory.Delete(recursive: true);
    }

    [Fact]
    public async Task Three_hosts_become_a_cluster_from_user_data_and_a_token()
    {
        using var hosts = await TestHosts.MakeAsync(4);
        try
        {
            var registry = $"http://{TestHosts.BridgeAddress}:{Ports.FreeOne()}";
            await StartAsync(ServerProcess.Start(Tools.KvNode,
            [
                "--data-dir", In("registry"), "--listen-client-urls", registry, "--advertise-client-urls", registry,
                "--listen-peer-urls", "http://127.0.0.1:0",
            ]));
            var rendered = await Command.RunAsync(
                Path.Combine(Tools.Scripts, "new-cluster-config.sh"), "-o", In("rendered"), "-s", registry, "core-01", "core-02", "core-03");
            Assert.Contains("kvnode.service", rendered, StringComparison.Ordinal);
            var members = Enumerable.Range(0, 3).Select(i => Boot(hosts, i, $"core-0{i + 1}")).ToArray();
            foreach (var member in members)
            {
                await member.WhenReadyAsync();
            }

            var list = await Command.TryAsync(
                Tools.EtcdCtl, new Dictionary<string, string> { ["ETCDCTL_API"] = "2" },
                "--peers", $"http://{TestHosts.AddressOf(0)}:2379", "member", "list");
            Assert.True(list.ExitCode == 0, list.Error);
            for (var i = 0; i < 3; i++)
            {
                var address = TestHosts.AddressOf(i);
                Assert.Matches(
                    $"(?m)^[0-9a-f]+: name=core-0{i + 1} peerURLs=http://{address}:2380 clientURLs=http://{address}:2379 isLeader=(true|false)$",
                    list.Output);
            }

            // One host too many, with the user-data of the third.
            var fourth = Boot(hosts, 3, "core-03");
            Assert.Equal(1, await fourth.WhenExitedAsync());
            Assert.Contains("discovery: cluster is full: the 3 members of", fourth.Log, StringComparison.Ordinal);
        }
        finally
        {
            StopAll();
        }
    }

    [Theory]
    [InlineData("kv.test", "", "")]
    [InlineData("kv", "blue", "-blue")]
    public async Task Members_are_found_in_dns(string domain, string name, string suffix)
    {
        using var hosts = await TestHosts.MakeAsync(3);
        try
        {
            await StartAsync(ServerProcess.Start(Tools.Python,
            [
                Path.Combine(Tools.Scripts, "../tests/EndToEnd/Server.Tests/Members/dns.py"), TestHosts.BridgeAddress,
                .. Enumerable.Range(0, 3).SelectMany(i => new[]
                {
                    $"h{i}.kv.test={TestHosts.AddressOf(i)}", $"_etcd-server{suffix}._tcp.kv.test=h{i}.kv.test:2380",
                }),
            ]));
            string[] way = ["--discovery-srv", domain, "--discovery-srv-name", name];
            var members = Enumerable.Range(0, 3).Select(i => Member(hosts, i, $"http://h{i}.kv.test:2380", way)).ToArray();
            foreach (var member in members)
            {
                await member.WhenReadyAsync();
            }

            var list = await Membership.ListAsync($"http://{TestHosts.AddressOf(1)}:2379");
            Assert.Equal(["n0", "n1", "n2"], list.Select(row => row.Name).Order());
            Assert.Equal(
                ["http://h0.kv.test:2380", "http://h1.kv.test:2380", "http://h2.kv.test:2380"], list.Select(row => row.PeerUrls).Order());
        }
        finally
        {
            StopAll();
        }
    }

    [Fact]
    public async Task Clients_find_members_in_dns()
    {
        using var hosts = await TestHosts.MakeAsync(1);
        try
        {
            await StartAsync(ServerProcess.Start(Tools.Python,
            [
                Path.Combine(Tools.Scripts, "../tests/EndToEnd/Server.Tests/Members/dns.py"), TestHosts.BridgeAddress,
                $"h0.kv.test={TestHosts.AddressOf(0)}", "_etcd-client._tcp.kv.test=h0.kv.test:2379", "_etcd-client-blue._tcp.kv.test=h0.kv.test:2379",
            ]));
            await Member(hosts, 0, $"http://{TestHosts.AddressOf(0)}:2380", ["--enable-v2"]).WhenReadyAsync();

            await AnswersAsync(0, "OK\n", "--discovery-srv", "kv.test", "put", "a", "1");
            await AnswersAsync(0, "a\n1\n", "-d", "kv", "--discovery-srv-name=blue", "get", "a");
            await AnswersAsync(0, "2\n", "--discovery-srv", "kv.test", "--insecure-discovery", "set", "b", "2");
            await AnswersAsync(1, "no SRV records for _etcd-client-ssl._tcp.kv.test (", "--discovery-srv=kv.test", "--insecure-discovery=false", "get", "a");
            await AnswersAsync(1, "no SRV records for _etcd-client-ssl._tcp.none.test or _etcd-client._tcp.none.test (", "--discovery-srv=none.test", "get", "a");
        }
        finally
        {
            StopAll();
        }

        async Task AnswersAsync(int code, string text, params string[] arguments)
        {
            var result = await hosts.TryAsync(0, Tools.KvCtl, arguments);
            Assert.True(result.ExitCode == code, result.Error);
            Assert.Contains(text, result.Output + result.Error, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task A_name_without_an_answer_gives_way_to_the_search_domains()
    {
        using var hosts = await TestHosts.MakeAsync(1);
        try
        {
            var url = $"http://{TestHosts.AddressOf(0)}:2380";
            await StartAsync(ServerProcess.Start(Tools.Python,
            [
                Path.Combine(Tools.Scripts, "../tests/EndToEnd/Server.Tests/Members/dns.py"),
                TestHosts.BridgeAddress, "_etcd-server._tcp.kv=silent",
                "_etcd-server._tcp.kv.test=h0.kv.test:2380", $"h0.kv.test={TestHosts.AddressOf(0)}",
            ]));

            await Member(hosts, 0, url, ["--discovery-srv", "kv"]).WhenReadyAsync();
        }
        finally
        {
            StopAll();
        }
    }

    [Fact]
    public async Task Members_are_found_in_dns_without_a_network()
    {
        using var hosts = await TestHosts.MakeAsync(1);
        try
        {
            await hosts.CutAsync(0);
            var dns = hosts.Start(0, Tools.Python,
            [
                Path.Combine(Tools.Scripts, "../tests/EndToEnd/Server.Tests/Members/dns.py"), "127.0.0.1",
                "h0.kv.test=127.0.0.1", "_etcd-server._tcp.kv.test=h0.kv.test:2380",
            ]);
            await StartAsync(dns);
            hosts.ResolveWith(0, "nameserver 127.0.0.1\n");
            await StartAsync(hosts.Start(0, Tools.KvNode,
            [
                "--data-dir", In("alone"), "--discovery-srv", "kv.test", "--initial-advertise-peer-urls", "http://h0.kv.test:2380",
                "--listen-peer-urls", "http://127.0.0.1:2380",
            ]));
        }
        finally
        {
            StopAll();
        }
    }

    [Fact]
    public async Task A_domain_without_members_or_without_this_one_ends_the_start()
    {
        using var hosts = await TestHosts.MakeAsync(1);
        try
        {
            await StartAsync(ServerProcess.Start(Tools.Python,
            [
                Path.Combine(Tools.Scripts, "../tests/EndToEnd/Server.Tests/Members/dns.py"), TestHosts.BridgeAddress,
                "h9.kv.test=172.17.8.109", "_etcd-server._tcp.kv.test=h9.kv.test:2380",
            ]));
            var stranger = Member(hosts, 0, $"http://{TestHosts.AddressOf(0)}:2380", ["--discovery-srv", "kv.test"]);
            Assert.Equal(1, await stranger.WhenExitedAsync());
            Assert.Contains("this member is not in the SRV records of kv.test", stranger.Log, StringComparison.Ordinal);
            var lost = Member(hosts, 0, $"http://{TestHosts.AddressOf(0)}:2380", ["--discovery-srv", "none.test"]);
            Assert.Equal(1, await lost.WhenExitedAsync());
            Assert.Contains("error querying DNS SRV records for the none.test domain", lost.Log, StringComparison.Ordinal);
            var alone = Member(hosts, 0, $"http://{TestHosts.AddressOf(0)}:2380", ["--discovery-srv", "kv.test"], resolver: "");
            Assert.Equal(1, await alone.WhenExitedAsync());
            Assert.Contains("error querying DNS SRV records for the kv.test domain", alone.Log.Split('\n')[^1], StringComparison.Ordinal);
        }
        finally
        {
            StopAll();
        }
    }

    /// <summary>Stops the nodes, before their hosts are removed.</summary>
    private void StopAll()
    {
        _processes.ForEach(process => process.Dispose());
        _processes.Clear();
    }

    private string In(string name) => Path.Combine(_directory.FullName, name);

    private Task StartAsync(ServerProcess process)
    {
        _processes.Add(process);
        return process.WhenReadyAsync();
    }

    /// <summary>Starts the same program as a machine with this user-data. Only the data directory differs, because the hosts
    /// share a file system.</summary>
    private ServerProcess Boot(TestHosts hosts, int host, string name)
    {
        var file = In($"host{host}.user-data");
        File.WriteAllText(file, File.ReadAllText(In($"rendered/{name}.user-data"))
            .Replace("/var/lib/kvnode/data", In($"data{host}"), StringComparison.Ordinal) + $"  enable-v2: true\n  election-timeout: {Elections.RareMs}\n");
        _processes.Add(hosts.Start(host, Tools.KvNode, ["--cloud-config", file]));
        return _processes[^1];
    }

    private ServerProcess Member(TestHosts hosts, int host, string peerUrl, string[] way, string? resolver = null)
    {
        hosts.ResolveWith(host, $"{resolver ?? $"nameserver {TestHosts.BridgeAddress}"}\nsearch other.test test\n");
        var address = TestHosts.AddressOf(host);
        _processes.Add(hosts.Start(host, Tools.KvNode,
        [
            "--name", $"n{host}", "--data-dir", In($"srv{host}"), "--listen-client-urls", $"http://{address}:2379",
            "--advertise-client-urls", $"http://{address}:2379", "--listen-peer-urls", $"http://{address}:2380",
            "--initial-advertise-peer-urls", peerUrl, Elections.Rare, .. way,
        ]));
        return _processes[^1];
    }
}
