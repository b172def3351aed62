namespace Bench.Servers;

/// <summary>One of the two compared systems: a program and its clusters. Rows without special requirements share a cluster, which
/// is then already warm.</summary>
internal sealed class Contender(string name, string program, string folder, int consoles = 0, bool hasBackup = false) : IDisposable
{
    /// <summary>The shared cluster stores the changes of all rows without compaction, so it needs a large quota.</summary>
    private const string SharedQuota = "8589934592";

    private readonly List<Cluster> _started = [];
    private Cluster? _shared;

    public string Name => name;

    /// <summary>Returns the running shared cluster of this kind, and stops one of another kind.</summary>
    public Cluster Shared(int members, Login login = Login.None)
    {
        if (_shared?.Members.Count != members || _shared.Login != login)
        {
            StopShared();
            _shared = Fresh(members, login, "--quota-backend-bytes", SharedQuota);
        }

        return _shared!;
    }

    /// <summary>Creates a new cluster. The caller disposes it; otherwise it ends with this object.</summary>
    public Cluster Fresh(int members, params string[] arguments) => Fresh(members, Login.None, arguments);

    public Cluster Fresh(int members, Login login, params string[] arguments)
    {
        var data = Path.Combine(folder, $"{name}-{_started.Count}");
        var cluster = new Cluster(program, data, members, login, hasBackup ? [.. arguments, "--backup-to", data + "-copy"] : arguments);
        _started.Add(cluster);
        cluster.Start();
        _ = OpenConsoles.RunAsync(
            $"http://{cluster.Members[0].Client}", login == Login.None ? consoles : 0, cluster.Ended);
        return cluster;
    }

    /// <summary>The logs of servers that exited unexpectedly.</summary>
    public IEnumerable<string> LogOfEnded => _started.SelectMany(cluster => cluster.Members).Select(server => server.LogOfEnded).OfType<string>();

    public void StopShared()
    {
        _shared?.Dispose();
        _shared = null;
    }

    public void Dispose() => _started.ForEach(cluster => cluster.Dispose());
}
