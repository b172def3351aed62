namespace Kv.Client.Tests.Faults;

/// <summary>Three members with TLS and authentication, whose peer connections can be cut.</summary>
/// <param name="isCompany">Whether clients know only the address of HAProxy, and an intermediate authority has issued all certificates.
/// Members trust only the root, and clients only the intermediate.</param>
public abstract class FaultyCluster(bool isEtcd, bool isCompany = false) : IAsyncLifetime
{
    private readonly TestCluster _cluster = TestCluster.PlanSecure(3, Elections.AsShipped);
    private readonly Dictionary<Server, (FaultyRelay Relay, int Port)> _peers = [];
    private readonly Dictionary<string, int> _healthPorts = [];
    private Access _direct = null!;
    private string[] _tls = [];

    /// <summary>A client that observes and changes the cluster for the test.</summary>
    public KvClient Admin { get; private set; } = null!;

    internal Server[] Members => _cluster.Nodes;

    internal string Endpoints => _cluster.Endpoints;

    internal string ConnectionString => _direct.ConnectionString;

    internal Access Direct => _direct;

    private string SnapshotFile => Path.Combine(_cluster.Directory, "snapshot.db");

    public async ValueTask InitializeAsync()
    {
        using var root = new TestCertificates(_cluster.Directory);
        using var intermediate = new TestCertificates(_cluster.Directory, "issuer", root);
        var issuer = isCompany ? intermediate : root;
        var node = issuer.IssueNode("node");
        _tls = TestCertificates.Flags(node.Certificate, node.Key, root.AuthorityFile);
        _direct = new(Endpoints.Split(','), issuer.AuthorityFile, issuer.Issue("user", "root", []));

        foreach (var member in Members)
        {
            var port = Ports.FreeOne();
            _healthPorts[member.ClientUrl] = Ports.FreeOne();
            member.Program = isEtcd ? Tools.Etcd : null;
            _peers[member] = (new(new Uri(member.PeerUrl).Port, $"http://127.0.0.1:{port}"), port);
        }

        await Task.WhenAll(Members.Select(StartAsync));
        await RunAsync("user", "add", "root:pw");
        await RunAsync("auth", "enable");
        Admin = TestClients.Client($"{_direct.ConnectionString};FailoverTimeout=1;LockTimeToLive=15");
    }

    public ValueTask DisposeAsync()
    {
        Admin?.Dispose();
        _cluster.Dispose();
        _peers.Values.ToList().ForEach(peer => peer.Relay.Dispose());
        return ValueTask.CompletedTask;
    }

    /// <summary>Creates one of each client. The library alone also runs against etcd.</summary>
    internal Drivers Connect(IEnumerable<string> urls)
    {
        var (balancer, url) = isCompany ? StartBalancer([.. urls]) : default;
        var access = _direct with { Urls = isCompany ? [url] : [.. urls] };
        var clients = new Drivers(balancer) { new LibraryDriver(access), new BlockedDriver(access) };
        clients.AddRange(isEtcd ? [] : [new KvctlDriver(access), new ModuleDriver(access)]);
        return clients;
    }

    internal Task StartAsync(Server member) => member.Start([
        .. _tls, "--bcrypt-cost=4", $"--listen-peer-urls={new Uri(member.PeerUrl).Scheme}://127.0.0.1:{_peers[member].Port}",
        $"--listen-metrics-urls=http://127.0.0.1:{_healthPorts[member.ClientUrl]}"]).WhenReadyAsync();

    internal Task<string> RunAsync(params string[] arguments) => RunWithInputAsync("", arguments);

    /// <summary>Runs a command that is safe to repeat, until no election interrupts it.</summary>
    internal async Task<string> RunWithInputAsync(string input, params string[] arguments)
    {
        CommandResult result = null!;
        await Eventually.Holds(async () =>
        {
            result = await Command.TryWithInputAsync(Tools.KvCtl, input, [.. _direct.Flags, .. arguments]);
            return result.ExitCode == 0 || result.Error.Contains("already exists") || result.Error.Contains("has been compacted");
        }, $"kvctl {string.Join(' ', arguments)} succeeds");
        return result.Output;
    }

    /// <summary>Writes a key once, even if an election hides the outcome, and returns its revision.</summary>
    internal async Task<long> CreateAsync(string key)
    {
        await Eventually.Holds(async () => await Record.ExceptionAsync(() => Admin.TryCreateAsync(key, "")) is null, $"{key} is written");
        return (await Admin.GetAsync(key))!.ModRevision;
    }

    /// <summary>Waits until all members are healthy, and returns the leader.</summary>
    internal async Task<Server> LeaderAsync()
    {
        await RunAsync("endpoint", "health");
        string[]? row = null;
        await Eventually.Holds(
            async () => (row = (await RunAsync("endpoint", "status")).Trim().Split('\n').Select(line => line.Split(", ")).FirstOrDefault(cells => cells[4] == "true")) is not null,
            "there is a leader");
        return Members.Single(member => member.ClientUrl == row![0]);
    }

    /// <summary>Separates a member from the others, but not from its clients; null reconnects it.</summary>
    internal void CutOff(Server? victim)
    {
        foreach (var (member, (relay, _)) in _peers)
        {
            (relay.IsCut, relay.CutProcess) = (member == victim, victim?.Process!.Pid);
        }
    }

    /// <summary>Waits until a lock that nobody renews has expired.</summary>
    internal async Task OutlastLocksAsync()
    {
        using (var abandoned = new LibraryDriver(_direct))
        {
            await abandoned.LockAsync("canary");
        }

        await using var next = await Admin.TryLockAsync("canary", Eventually.TimeLimit);
        Assert.NotNull(next);
    }

    internal async Task RepairAsync()
    {
        CutOff(null);
        await Task.WhenAll(Members.Where(member => member.Process!.HasExited).Select(StartAsync));
        Array.ForEach(Members, member => member.Process!.Resume());
    }

    internal Task SaveAsync() => RunAsync("snapshot", "save", SnapshotFile);

    /// <summary>Restores the snapshot with the same cluster id and without raising the revision, which is hardest to
    /// notice.</summary>
    internal async Task RestoreAsync()
    {
        Array.ForEach(Members, member => member.Kill());
        await Task.WhenAll(Members.Select(async member =>
        {
            member.Wipe();
            await Command.RunAsync(
                isEtcd ? Tools.EtcdUtl : Tools.KvNode, "snapshot", "restore", SnapshotFile, "--data-dir", member.DataDirectory, "--name", member.Name,
                "--bump-revision=0",
                "--initial-advertise-peer-urls", member.PeerUrl, "--initial-cluster", string.Join(',', Members.Select(one => $"{one.Name}={one.PeerUrl}")));
            await StartAsync(member);
        }));
    }

    /// <summary>New connections go to the first server until its health check fails. Existing ones stay, as with a Service in
    /// Kubernetes.</summary>
    private (ServerProcess Process, string Url) StartBalancer(string[] urls)
    {
        var (port, usr) = (Ports.FreeOne(), Path.GetFullPath($"{Tools.HaProxy}/../.."));
        var file = Path.Combine(_cluster.Directory, $"haproxy-{port}.cfg");
        File.WriteAllLines(file, [
            "global", "maxconn 200", "listen kv", $"bind 127.0.0.1:{port}", "option httpchk GET /health", "option redispatch",
            "timeout connect 5s", "timeout client 10m", "timeout server 10m",
            .. urls.Select((url, i) => $"server s{i} {new Uri(url).Authority}{(i > 0 ? " backup" : "")}"
                + (urls.Length > 1 && _healthPorts.TryGetValue(url, out var health) ? $" check port {health} inter 1s fall 1 rise 1" : ""))]);
        var libraries = string.Join(':', Directory.GetDirectories($"{usr}/lib").Append($"{usr}/lib"));
        return (ServerProcess.Start(Tools.HaProxy, ["-f", file], new Dictionary<string, string> { ["LD_LIBRARY_PATH"] = libraries }), $"https://127.0.0.1:{port}");
    }

    public sealed class OfCompany() : FaultyCluster(isEtcd: false, isCompany: true);

    public sealed class OfKv() : FaultyCluster(isEtcd: false);

    public sealed class OfEtcd() : FaultyCluster(isEtcd: true);
}
