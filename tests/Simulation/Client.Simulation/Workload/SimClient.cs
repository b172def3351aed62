namespace Kv.ClientSimulation;

internal enum ClientKind
{
    Library,
    Kvctl,
    Module,
}

internal sealed class ClientException(Failure failure) : Exception(failure.Message), IFailed
{
    public Failure Failure => failure;
}

/// <summary>One process: the shipped core with the options of Kv.Client, kvctl or the module.</summary>
internal sealed class SimClient
{
    private readonly ClientKind _kind;
    private readonly List<string> _endpoints;

    public SimClient(World world, int number)
    {
        var (chance, setup) = (world.Chance, world.Setup);
        _kind = chance.Pick(Enum.GetValues<ClientKind>());
        (World, Name, Wire) = (world, $"{_kind}{number}", new(world));
        Runtime = new(world.Loop, chance, clockPercent: chance.Between(92, 105));

        // etcd does not name the clusters that it replaces, so a profile cannot follow its restores.
        HasProfile = chance.Percent(50) && !(setup.IsEtcd && setup.Faults.Contains(Fault.Restore));
        _endpoints = [World.Balancer];
        if (!setup.HasBalancer || chance.Percent(30))
        {
            var addresses = world.Servers.Select(server => server.Address);
            var hasWrongEndpoint = HasProfile && chance.Percent(30);
            addresses = hasWrongEndpoint ? addresses.Append(world.Unrelated.Address) : addresses;
            _endpoints = [.. addresses.OrderBy(_ => chance.Between(0, 1000))];
        }

        world.Loop.Trace?.Invoke($"{Name} uses {string.Join(' ', _endpoints)}; profile: {HasProfile}");
        Core = new(Options());
    }

    public World World { get; }

    public string Name { get; }

    public bool HasProfile { get; }

    public ClientRuntime Runtime { get; }

    public Wire Wire { get; }

    public ClusterClient Core { get; private set; }

    public bool IsMultiplexed => _kind != ClientKind.Module;

    /// <summary>The id of the newest cluster that has served this client.</summary>
    public ulong NewestCluster { get; set; }

    /// <summary>The header with which a member has last confirmed a watch, by the array of its key.</summary>
    public Dictionary<byte[], ResponseHeader> CreatedWatches { get; } = [];

    public int RefusedTokens { get; set; }

    public TimeSpan LacksTicketUntil { get; set; }

    /// <summary>Without a profile, a client uses whichever cluster responds.</summary>
    public bool MayUseReplacedCluster => !HasProfile && World.HasHadTwoClusters;

    /// <summary>Whether the module has refused a restored etcd, and needs a new connection.</summary>
    public bool MustReconnect { get; private set; }

    /// <summary>Connects the module. The other clients connect at their first call.</summary>
    public async Task ConnectAsync()
    {
        while (_kind == ClientKind.Module && !await TryConnectAsync())
        {
            Core.Dispose();
            await Runtime.Delay(TimeSpan.FromSeconds(1), default);
            (Core, NewestCluster) = (new(Options()), 0);
        }
    }

    /// <summary>Returns whether the faults of this run can cause an error in any kind of call.</summary>
    public bool Expects(Failure failure) => failure.Kind switch
    {
        FailureKind.Unavailable => true,
        FailureKind.Refused =>
            failure.LastError is { NeedsLogin: true } && RefusedTokens > CallRules.LoginsMax,
        FailureKind.WrongCluster when MustReconnect => true,
        // etcd passes the probes, so a call may find only the unrelated member.
        FailureKind.WrongCluster => World.Setup.IsEtcd && _endpoints.Contains(World.Unrelated.Address),
        _ => false,
    };

    private async Task<bool> TryConnectAsync()
    {
        var contacts = await FirstContact.AskAllAsync(Core, AskAsync, default);
        var clusters = contacts.Select(contact => contact.Status?.Header.ClusterId).OfType<ulong>();
        if (clusters.Distinct().Count() != 1)
        {
            return false;
        }

        await FirstContact.ChooseAsync(Core, contacts, default);
        return true;

        Task<MemberStatus> AskAsync(Member member, Call call) =>
            Core.SendAsync(new StatusRequest(), new(IsRepeatable: true) { Member = member }, call);
    }

    private ClientException CreateException(Failure failure)
    {
        // The module checks the cluster of an endpoint that was silent at the start or has left the cluster.
        // etcd does not name its predecessors, so its successor looks like an unrelated cluster.
        var isRestoredEtcd = World.Setup.IsEtcd && World.Clusters.Count > 1;
        if (failure.Kind == FailureKind.WrongCluster && _kind == ClientKind.Module && isRestoredEtcd)
        {
            MustReconnect = true;
            Runtime.Pause(TimeSpan.FromDays(1));
        }

        return new(failure);
    }

    private CoreOptions Options()
    {
        var common = new CoreOptions(_endpoints, member => new Link(this, member), CreateException, Runtime)
        {
            Cluster = new(HasProfile ? World.FirstId : null),
            LogsIn = World.Setup.HasLogins,
        };
        var brief = TimeSpan.FromSeconds(5);
        return _kind switch
        {
            ClientKind.Library => common,
            ClientKind.Kvctl => common with
            {
                IsCommand = true,
                SplitsReadTime = false,
                Timeout = brief,
                SetupTimeout = brief,
            },
            _ => common with
            {
                IsCommand = true,
                IsMultiplexed = false,
                FollowsMembers = true,
                SharedLogin = new(),
                Retries = World.Chance.Between(0, 2),
                RetryInterval = TimeSpan.FromSeconds(1),
            },
        };
    }
}
