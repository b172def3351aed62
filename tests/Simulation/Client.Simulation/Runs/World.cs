namespace Kv.ClientSimulation;

/// <summary>Everything that exists in one run.</summary>
internal sealed class World
{
    public const ulong FirstId = 0xc1;
    public const ulong UnrelatedId = 0xff;
    public const string Balancer = "http://balancer";
    public const string Lock = "lock";
    public const string Election = "election";

    public static readonly KeyRange Data = KeyRange.Below("data");

    /// <summary>Long enough for the last delayed message, and for a call that waits behind a lost probe or
    /// login.</summary>
    private static readonly TimeSpan SettlingTime = TimeSpan.FromSeconds(25);

    private int _lastNumber;

    public World(ulong seed, bool isTraced)
    {
        (Loop, Chance) = (new(isTraced), new(seed));
        Setup = Setup.Choose(Chance);
        Loop.Trace?.Invoke($"{Setup} {string.Join(' ', Setup.Faults)}");
        (Api, Writes, Holders) = (new(this), new(this), new(this));
        Clusters = [new(this, FirstId, new())];
        var numbers = Enumerable.Range(1, Setup.Members);
        Servers = [.. numbers.Select(at => new Server(Loop, $"http://m{at}", Newest))];
        Unrelated = new(Loop, "http://unrelated", new(this, UnrelatedId, new()));
        for (var at = 0; at < Setup.Keys; at++)
        {
            Newest.Store.Put(KeyAt(at), []);
        }

        Newest.Commit();
        Clients = [.. Enumerable.Range(1, Setup.Clients).Select(number => new SimClient(this, number))];
    }

    public EventLoop Loop { get; }

    public Chance Chance { get; }

    public Setup Setup { get; set; }

    /// <summary>Null unless the clients share a scheduled task.</summary>
    public TaskScenario? Tasks { get; set; }

    public Api Api { get; }

    public WriteLedger Writes { get; }

    public LockHolders Holders { get; }

    /// <summary>The first cluster and its successors, oldest first.</summary>
    public List<Cluster> Clusters { get; }

    public Cluster Newest => Clusters[^1];

    public Server[] Servers { get; }

    /// <summary>A healthy member of another cluster, which some profiles list by mistake.</summary>
    public Server Unrelated { get; }

    public SimClient[] Clients { get; }

    /// <summary>Whether a replaced cluster has kept running next to its successor.</summary>
    public bool HasHadTwoClusters { get; set; }

    public bool HasFaults => Loop.Now < Setup.FaultTime;

    public TimeSpan CalmTime => Setup.FaultTime + SettlingTime;

    public int NextNumber() => ++_lastNumber;

    public Cluster ClusterOf(ulong id) => Clusters.Find(cluster => cluster.Id == id) ?? Unrelated.Cluster;

    /// <summary>Prefers the last keys, so that writes often change a page that is still unread.</summary>
    public byte[] PickKey() => KeyAt(Setup.Keys - Chance.Between(1, Chance.Pick([3, Setup.Keys])));

    /// <summary>Returns the member that accepts a connection; null if there is none.</summary>
    public Server? Route(string address)
    {
        var named = Servers.Append(Unrelated).Where(server => server.Address == address);
        var reached = address == Balancer ? Servers : named;
        var running = reached.Where(one => one.Health != Health.Down).ToList();
        return running.Count > 0 ? Chance.Pick(running) : null;
    }

    /// <summary>Returns whether a compaction or restore of this run can have interrupted a read.</summary>
    public bool ExplainsLoss(Failure failure) => failure.Kind switch
    {
        FailureKind.Compacted => Clusters.Exists(cluster => cluster.Store.Compacted > 0),
        FailureKind.Restored => Clusters.Count > 1,
        _ => false,
    };

    private static byte[] KeyAt(int index) => $"data/{index:d2}".Bytes();

    public void Require(bool holds, string rule, string details)
    {
        if (!holds)
        {
            Loop.Fail(rule, details);
        }
    }
}
