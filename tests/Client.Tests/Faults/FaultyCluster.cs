namespace Kv.Client.Tests.Faults;

/// <summary>Three members with authentication, whose peer connections can be cut.</summary>
public abstract class FaultyCluster(bool isEtcd) : IAsyncLifetime
{
    private readonly TestCluster _cluster = TestCluster.Plan(3, Elections.AsShipped, "--bcrypt-cost=4");
    private readonly Dictionary<Server, (Relay Relay, int Port)> _peers = [];

    /// <summary>A client that observes and changes the cluster for the test.</summary>
    public KvClient Admin { get; private set; } = null!;

    internal Server[] Members => _cluster.Nodes;

    internal string Endpoints => _cluster.Endpoints;

    private string SnapshotFile => Path.Combine(_cluster.Directory, "snapshot.db");

    public async Task InitializeAsync()
    {
        foreach (var member in Members)
        {
            var port = Ports.FreeOne();
            member.Program = isEtcd ? Tools.Etcd : null;
            _peers[member] = (new Relay(new Uri(member.PeerUrl).Port, port), port);
        }

        await Task.WhenAll(Members.Select(StartAsync));
        await RunAsync("user", "add", "root:pw");
        await RunAsync("auth", "enable");
        Admin = new KvClient($"Endpoints={Endpoints};User=root;Password=pw;Timeout=120");
    }

    public Task DisposeAsync()
    {
        Admin?.Dispose();
        _cluster.Dispose();
        _peers.Values.ToList().ForEach(peer => peer.Relay.Dispose());
        return Task.CompletedTask;
    }

    /// <summary>Creates one of each client. The library alone also runs against etcd.</summary>
    internal Drivers Connect(IEnumerable<string> urls) => isEtcd
        ? [new LibraryDriver([.. urls])]
        : [new LibraryDriver([.. urls]), new KvctlDriver([.. urls]), new ModuleDriver([.. urls])];

    internal Task StartAsync(Server member) => member.Start($"--listen-peer-urls=http://127.0.0.1:{_peers[member].Port}").WhenReadyAsync();

    internal Task<string> RunAsync(params string[] arguments) => RunWithInputAsync("", arguments);

    /// <summary>Runs a command that is safe to repeat, until no election interrupts it.</summary>
    internal async Task<string> RunWithInputAsync(string input, params string[] arguments)
    {
        CommandResult result = null!;
        await Eventually.Holds(async () =>
        {
            result = await Command.TryWithInputAsync(Tools.KvCtl, input, [$"--endpoints={Endpoints}", "--user=root:pw", .. arguments]);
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
        using (var abandoned = new LibraryDriver(Endpoints.Split(',')))
        {
            await abandoned.LockAsync("canary");
        }

        await using var next = await Admin.TryLockAsync("canary", Eventually.Patience);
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
                "--initial-advertise-peer-urls", member.PeerUrl, "--initial-cluster", string.Join(',', Members.Select(one => $"{one.Name}={one.PeerUrl}")));
            await StartAsync(member);
        }));
    }

    public sealed class OfKv() : FaultyCluster(isEtcd: false);

    public sealed class OfEtcd() : FaultyCluster(isEtcd: true);
}
