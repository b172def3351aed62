using Harness;
using Xunit;

namespace ServerTests;

/// <summary>Each machine is a working directory with its own loopback address.</summary>
[Trait("Tier", "interop")]
[Trait("Tier", "ci")]
[Trait("Needs", "linux")]
public sealed class CloudConfigTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("kv-cloud-").FullName;
    private readonly int[] _ports = Ports.Free(2);
    private readonly List<ServerProcess> _processes = [];

    public void Dispose()
    {
        _processes.ForEach(process => process.Dispose());
        Directory.Delete(_directory, recursive: true);
    }

    [Fact]
    public async Task Three_machines_with_one_file_form_a_cluster_and_keep_their_names()
    {
        using var registry = await TestCluster.StartAsync(1);
        await WriteFileAsync(await NewTokenAsync(registry, size: 3));
        ServerProcess[] machines = [Boot("a", 1), Boot("b", 2), Boot("c", 3)];
        await Task.WhenAll(machines.Select(machine => machine.WhenReadyAsync()));
        string[] names = [.. Enumerable.Range(1, 3).Select(number => $"127.0.0.{number}-{_ports[1]}")];

        var listed = await Command.RunAsync("dotnet", Pwsh.Arguments($"""
            $null = Connect-KvCluster 127.0.0.1:{_ports[0]}
            $null = Set-KvKey greeting hello
            (Get-KvMember).Name | Sort-Object
            """));
        Assert.Equal(names, listed.Split('\n', StringSplitOptions.RemoveEmptyEntries));

        // The third machine moves to another address, and the used token is removed from the file.
        var first = $"127.0.0.1:{_ports[0]}";
        var rows = (await EtcdCtl.RunAsync(first, "member", "list")).Split('\n');
        var id = rows.Single(row => row.Contains(names[2])).Split(',')[0];
        await EtcdCtl.RunAsync(first, "member", "update", id, $"--peer-urls=http://127.0.0.4:{_ports[1]}");
        machines[2].Kill();
        var file = Path.Combine(_directory, "user-data");
        await File.WriteAllLinesAsync(
            file, File.ReadAllLines(file).Where(line => !line.Contains("discovery:")));
        await Boot("c", 4).WhenReadyAsync();
        var etcdctl = File.CreateSymbolicLink(Path.Combine(_directory, "etcdctl"), Tools.KvCtl).FullName;
        var members = await Command.RunAsync(
            etcdctl, "--timeout=1m", "--total-timeout=1m", "--peers", first, "member", "list");
        Assert.All(names, name => Assert.Contains($" name={name} ", members));
    }

    [Fact]
    public async Task A_member_that_has_the_default_name_keeps_it_and_its_directory()
    {
        using var registry = await TestCluster.StartAsync(1);
        var token = await NewTokenAsync(registry, size: 1);
        await WriteFileAsync(token, "name: default");
        var first = Boot("a", 1);
        await first.WhenReadyAsync();
        first.Kill();

        await WriteFileAsync(token);
        await Boot("a", 1).WhenReadyAsync();

        Assert.Contains(", default, ", await EtcdCtl.RunAsync($"127.0.0.1:{_ports[0]}", "member", "list"));
        Assert.EndsWith("default.kv", Assert.Single(Directory.GetDirectories(Path.Combine(_directory, "a"))));
    }

    [Fact]
    public async Task A_token_with_failed_registrations_is_refused_with_the_advice_to_get_a_new_one()
    {
        using var registry = await TestCluster.StartAsync(1);
        var token = await NewTokenAsync(registry, size: 3);
        using var http = new HttpClient();
        foreach (var number in new[] { 2, 3 })
        {
            using var form = new FormUrlEncodedContent([new("value", $"default=http://127.0.0.{number}:1")]);
            (await http.PutAsync($"{token}/{number}", form)).EnsureSuccessStatusCode();
        }

        await WriteFileAsync(token);
        var machine = Boot("a", 1);

        Assert.Equal(1, await machine.WhenExitedAsync());
        Assert.Contains("start all members with a new token", machine.Log);
    }

    private static async Task<string> NewTokenAsync(TestCluster registry, int size)
    {
        using var http = new HttpClient();
        return await http.GetStringAsync($"{registry.Endpoints}/new?size={size}");
    }

    private Task WriteFileAsync(string token, string more = "") => File.WriteAllTextAsync(
        Path.Combine(_directory, "user-data"),
        $"""
        #cloud-config

        coreos:
          etcd2:
            # Get a new token for each cluster.
            discovery: {token}
            advertise-client-urls: http://$public_ipv4:{_ports[0]}
            initial-advertise-peer-urls: http://$private_ipv4:{_ports[1]}
            listen-client-urls: http://$public_ipv4:{_ports[0]}
            listen-peer-urls: http://$private_ipv4:{_ports[1]}
            {more}
          units:
            - name: etcd2.service
              command: start
              drop-ins:
                - name: 10-timeout.conf
                  content: |
                    [Service]
                    TimeoutStartSec=0
            - name: fleet.service
              command: start

        """);

    private ServerProcess Boot(string machine, int address)
    {
        var folder = Directory.CreateDirectory(Path.Combine(_directory, machine)).FullName;
        _processes.Add(ServerProcess.Start("env",
        [
            $"--chdir={folder}", $"COREOS_PRIVATE_IPV4=127.0.0.{address}",
            $"COREOS_PUBLIC_IPV4=127.0.0.{address}",
            Tools.KvNode, "--cloud-config", "../user-data",
        ]));
        return _processes[^1];
    }
}
