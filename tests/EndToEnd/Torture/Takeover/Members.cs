using System.Collections.Concurrent;
using Etcdserverpb;
using Grpc.Core;
using Harness;
using Torture.Hosts;
using Cluster = Etcdserverpb.Cluster;
using Member = Etcdserverpb.Member;

namespace Torture.Takeover;

/// <summary>The six members, of which some are in the cluster, and the operator's actions on them.</summary>
internal sealed class Members : IDisposable
{
    private const int Count = 3;
    private const string Password = "secret";

    private static readonly TimeSpan Limit = Eventually.TimeLimit;

    private readonly HttpClient _http = new() { Timeout = TimeSpan.FromSeconds(5) };
    private readonly ConcurrentDictionary<Node, Client> _clients = [];
    private Node? _learner;

    /// <param name="etcd">The path of the etcd program; empty for the reference version.</param>
    /// <param name="directory">The directory for their data.</param>
    public Members(string etcd, string directory)
    {
        var ports = Ports.Free(4 * Count);
        var initial = string.Join(',', Enumerable.Range(0, Count).Select(i => $"e{i + 1}=http://127.0.0.1:{ports[Count + i]}"));
        Old = [.. Enumerable.Range(0, Count).Select(i => new Node(
            $"e{i + 1}", directory, "http", ports[i], ports[Count + i], initial)
        {
            Program = etcd.Length > 0 ? etcd : Tools.Etcd,
        })];
        New = [.. Enumerable.Range(0, Count).Select(i =>
            new Node($"k{i + 1}", directory, "http", ports[(2 * Count) + i], ports[(3 * Count) + i], "", "--initial-cluster-state", "existing"))];
        Present = [.. Old];
    }

    /// <summary>The etcd members, which also compare the data of all members.</summary>
    public Node[] Old { get; }

    /// <summary>The kvnodes that replace them.</summary>
    public Node[] New { get; }

    /// <summary>The current members of the cluster.</summary>
    public Node[] Present { get; private set; }

    /// <summary>The version of the etcd members.</summary>
    public string Release { get; private set; } = "";

    /// <summary>Starts the cluster with users, and enables authentication.</summary>
    public async Task StartAsync()
    {
        var checkFlag = await IsSinceAsync(Old[0].Program!, new Version(3, 6)) ? "--corrupt-check-time" : "--experimental-corrupt-check-time";
        foreach (var process in Old.Select(node => node.Start(checkFlag, "5s")).ToArray())
        {
            await process.WhenReadyAsync();
        }

        var client = new Client(Old[0].ClientUrl);
        var auth = client.Auth;
        await auth.UserAddAsync(new AuthUserAddRequest { Name = "root", Password = Password });
        await auth.RoleAddAsync(new AuthRoleAddRequest { Name = "root" });
        await auth.UserGrantRoleAsync(new AuthUserGrantRoleRequest { User = "root", Role = "root" });
        await auth.UserAddAsync(new AuthUserAddRequest { Name = "app", Password = Password });
        await auth.RoleAddAsync(new AuthRoleAddRequest { Name = "app" });
        var all = Google.Protobuf.ByteString.CopyFrom(0);
        await auth.RoleGrantPermissionAsync(new AuthRoleGrantPermissionRequest
        {
            Name = "app",
            Perm = new Authpb.Permission { PermType = Authpb.Permission.Types.Type.Readwrite, Key = all, RangeEnd = all },
        });
        await auth.UserGrantRoleAsync(new AuthUserGrantRoleRequest { User = "app", Role = "app" });
        await auth.AuthEnableAsync(new AuthEnableRequest());
        Release = (await client.Maintenance.StatusAsync(new StatusRequest())).Version;
        client.Dispose();
    }

    /// <summary>A client that knows all six endpoints from the start.</summary>
    public async Task<Client> ConnectAsync(string user)
    {
        var client = new Client(Old.Concat(New).Select(node => node.ClientUrl));
        await UntilAsync($"{user} is logged in", async () =>
        {
            await client.LogInAsync(user, Password);
            return true;
        });
        return client;
    }

    /// <summary>A client of only this member, as root.</summary>
    public async Task<Client> OfAsync(Node node)
    {
        if (_clients.TryGetValue(node, out var known))
        {
            return known;
        }

        var client = new Client(node.ClientUrl);
        try
        {
            await client.LogInAsync("root", Password);
            return _clients[node] = client;
        }
        catch (RpcException)
        {
            client.Dispose();
            throw;
        }
    }

    /// <summary>Adds a node as a learner and starts it.</summary>
    public async Task AddAsync(Node node)
    {
        await ChangeAsync($"{node.Name} is added", async (cluster, row) =>
        {
            if (row is null)
            {
                await cluster.MemberAddAsync(new MemberAddRequest { PeerURLs = { node.PeerUrl }, IsLearner = true }, deadline: Deadline());
            }

            return row is not null;
        }, node);
        (Present, _learner) = ([.. Present, node], node);
        await node.Start("--initial-cluster", string.Join(',', Present.Select(member => $"{member.Name}={member.PeerUrl}"))).WhenReadyAsync();
    }

    /// <summary>Promotes a learner to a voter.</summary>
    public async Task PromoteAsync(Node node)
    {
        await ChangeAsync($"{node.Name} is promoted", async (cluster, row) =>
        {
            if (row is { IsLearner: true })
            {
                await cluster.MemberPromoteAsync(new MemberPromoteRequest { ID = row.ID }, deadline: Deadline());
            }

            return row is { IsLearner: false };
        }, node);
        _learner = null;
    }

    /// <summary>Transfers leadership to a member.</summary>
    public Task LeadAsync(Node next) => UntilAsync($"{next.Name} leads", async () =>
    {
        var leader = await LeaderAsync();
        if (leader is not null && leader != next)
        {
            await HandOverAsync(leader, next);
        }

        return leader == next;
    });

    /// <summary>Removes a member. If it is the leader, it transfers its leadership first.</summary>
    /// <param name="node">The member.</param>
    /// <param name="next">The new leader in this case.</param>
    /// <returns>True if the member was the leader.</returns>
    public async Task<bool> RemoveAsync(Node node, Node next)
    {
        var hasLed = false;
        await UntilAsync($"{node.Name} hands over", async () =>
        {
            var leads = await (await OfAsync(node)).LeadsAsync();
            if (leads)
            {
                hasLed = true;
                await HandOverAsync(node, next);
            }

            return !leads;
        });
        Present = [.. Present.Where(member => member != node)];
        await ChangeAsync($"{node.Name} is removed", async (cluster, row) =>
        {
            if (row is not null)
            {
                await cluster.MemberRemoveAsync(new MemberRemoveRequest { ID = row.ID }, deadline: Deadline());
            }

            return row is null;
        }, node);
        await node.Process!.WhenExitedAsync();
        return hasLed;
    }

    /// <summary>The active alarms. etcd raises one if it detects different data.</summary>
    public async Task<string[]> AlarmsAsync()
    {
        var request = new AlarmRequest { Action = AlarmRequest.Types.AlarmAction.Get };
        var alarms = await (await OfAsync(Present[0])).Maintenance.AlarmAsync(request, deadline: Deadline());
        return [.. alarms.Alarms.Select(alarm => $"{alarm.Alarm} of {alarm.MemberID:x}")];
    }

    /// <summary>Returns the leader, or null.</summary>
    private async Task<Node?> LeaderAsync()
    {
        foreach (var node in Present.Where(node => node != _learner))
        {
            try
            {
                if (await (await OfAsync(node)).LeadsAsync())
                {
                    return node;
                }
            }
            catch (RpcException)
            {
                // The member is being added or removed.
            }
        }

        return null;
    }

    /// <summary>Returns a member's hash of the keys.</summary>
    /// <returns>Null if the member has not reached this revision or does not respond.</returns>
    public async Task<(uint Hash, long Compacted)?> HashAsync(Node node, long revision)
    {
        try
        {
            if (node == _learner)
            {
                return await node.PeerHashAsync(_http, revision);
            }

            var hash = await (await OfAsync(node)).HashAsync(revision);
            return (hash.Hash, hash.Compacted);
        }
        catch (Exception e) when (e is RpcException or HttpRequestException or TaskCanceledException)
        {
            return null;
        }
    }

    /// <summary>Polls until the condition holds, and ignores errors of calls.</summary>
    /// <exception cref="TimeoutException">The condition did not hold within the time limit.</exception>
    public static async Task UntilAsync(string what, Func<Task<bool>> conditionAsync)
    {
        var last = "";
        var holds = await Polling.UntilAsync(Limit, async () =>
        {
            try
            {
                return await conditionAsync();
            }
            catch (RpcException e)
            {
                last = $": {e.Status.Detail}";
                return false;
            }
        });
        if (!holds)
        {
            throw new TimeoutException($"timeout while waiting for: {what}{last}");
        }
    }

    public void Dispose()
    {
        foreach (var client in _clients.Values)
        {
            client.Dispose();
        }

        foreach (var node in Old.Concat(New))
        {
            node.Dispose();
        }

        _http.Dispose();
    }

    /// <summary>Returns whether an etcd program has at least this version.</summary>
    private static async Task<bool> IsSinceAsync(string etcd, Version version)
    {
        var line = (await Command.RunAsync(etcd, "--version")).Split('\n')[0];
        return Version.Parse(line[(line.LastIndexOf(' ') + 1)..]) >= version;
    }

    private async Task HandOverAsync(Node leader, Node next)
    {
        var to = (await (await OfAsync(next)).Maintenance.StatusAsync(new StatusRequest(), deadline: Deadline())).Header.MemberId;
        await (await OfAsync(leader)).Maintenance.MoveLeaderAsync(new MoveLeaderRequest { TargetID = to }, deadline: Deadline());
    }

    private static DateTime Deadline() => DateTime.UtcNow.AddSeconds(5);

    /// <summary>Retries a step with the member's current entry at the leader: followers with etcd 3.5 fail to forward a promotion
    /// while authentication is enabled.</summary>
    private Task ChangeAsync(string what, Func<Cluster.ClusterClient, Member?, Task<bool>> stepAsync, Node node) =>
        UntilAsync(what, async () =>
        {
            if (await LeaderAsync() is not { } leader)
            {
                return false;
            }

            var cluster = (await OfAsync(leader)).Cluster;
            var list = await cluster.MemberListAsync(new MemberListRequest { Linearizable = true }, deadline: Deadline());
            return await stepAsync(cluster, list.Members.FirstOrDefault(row => row.PeerURLs.Contains(node.PeerUrl)));
        });
}
