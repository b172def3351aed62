// Tests a kvnode in a cluster of etcd while members are replaced.
using System.Net.NetworkInformation;
using Etcdserverpb;
using Harness;
using Xunit;

namespace ServerTests;

[Trait("Tier", "interop")]
public sealed class FromEtcdTests : IDisposable
{
    private const string User = "--user=root:secret";

    private readonly string _directory = Directory.CreateTempSubdirectory("kv-from-etcd-").FullName;
    private readonly List<Node> _nodes = [];

    public void Dispose()
    {
        _nodes.ForEach(node => node.Dispose());
        Directory.Delete(_directory, recursive: true);
    }

    [Fact]
    public async Task A_quota_smaller_than_the_data_blocks_no_writes_while_members_are_replaced()
    {
        const int ValueBytes = 10_000;
        var etcd = await StartEtcdAsync();
        for (var i = 0; i < 30; i++)
        {
            await EtcdCtl.RunAsync(etcd.ClientUrl, "put", $"k{i}", new string('v', ValueBytes));
        }

        var node = await JoinAsync(etcd, "--quota-backend-bytes=200000");
        await node.Process!.WhenLoggedAsync("restart this learner with a larger quota before promoting it");
        var check = await Command.TryAsync(Tools.KvNode, ["check", .. node.Flags]);
        Assert.Contains("failed   quota: --quota-backend-bytes is 200000, and k1 stores", check.Output, StringComparison.Ordinal);

        // An etcd leader does not check this.
        await Membership.PromoteAsync(etcd.ClientUrl, node);
        await node.Process!.WhenLoggedAsync("the quota is not enforced while the cluster has etcd members");
        await EtcdCtl.RunAsync(node.ClientUrl, "put", "k", new string('v', ValueBytes));
        Assert.Equal("", await EtcdCtl.RunAsync(etcd.ClientUrl, "alarm", "list"));

        // After the last etcd member has left, the quota applies only once it is large enough.
        await Membership.RemoveAsync(node.ClientUrl, etcd);
        await node.Process!.WhenLoggedAsync("the data exceeds the quota of k1");
        await EtcdCtl.RunAsync(node.ClientUrl, "put", "k", new string('v', ValueBytes));
        node.Kill();
        await node.Start("--quota-backend-bytes=2000000").WhenReadyAsync();
        await node.Process!.WhenLoggedAsync("the migration is complete");
        await EtcdCtl.RunAsync(node.ClientUrl, "put", "k", new string('v', ValueBytes));
    }

    [Fact]
    [Trait("Tier", "ci")]
    public async Task A_follower_has_a_leader_of_etcd_promote_a_learner_for_a_user()
    {
        var etcd = await StartEtcdAsync();
        var first = await JoinAsync(etcd);
        await Membership.PromoteAsync(etcd.ClientUrl, first);
        await EtcdCtl.RunAsync(etcd.ClientUrl, "user", "add", "root:secret");
        await EtcdCtl.RunAsync(etcd.ClientUrl, "auth", "enable");
        await Eventually.Holds(
            async () => (await EtcdCtl.TryAsync(etcd.ClientUrl, User, "member", "add", "k2", "--learner", "--peer-urls=http://127.0.0.1:1")).ExitCode == 0,
            "the learner is added");
        var id = (await EtcdCtl.RunAsync(etcd.ClientUrl, User, "member", "list")).Split('\n').Single(line => line.EndsWith("true", StringComparison.Ordinal)).Split(',')[0];

        // The learner has no data yet. The leader returns this error to users, but not to other members.
        var refusal = await EtcdCtl.TryAsync(first.ClientUrl, User, "member", "promote", id);

        Assert.Contains("can only promote a learner member which is in sync with leader", refusal.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Renewals_share_a_few_connections_to_an_etcd_leader()
    {
        const int Leases = 250;
        var etcd = await StartEtcdAsync();
        using var leader = new Client(etcd.ClientUrl);
        await Task.WhenAll(Enumerable.Range(1, Leases).Select(
            id => leader.Lease.LeaseGrantAsync(new LeaseGrantRequest { ID = id, TTL = 600 }).ResponseAsync));
        var node = await JoinAsVoterAsync(etcd);
        using var follower = new Client(node.ClientUrl);

        using var renewals = follower.Lease.LeaseKeepAlive(deadline: DateTime.UtcNow + Eventually.TimeLimit);
        etcd.Process!.Pause();
        for (var id = 1; id <= Leases; id++)
        {
            await renewals.RequestStream.WriteAsync(new LeaseKeepAliveRequest { ID = id });
        }

        etcd.Process.Resume();
        for (var id = 1; id <= Leases; id++)
        {
            Assert.True(await renewals.ResponseStream.MoveNext(CancellationToken.None));
            Assert.Equal((id, 600), (renewals.ResponseStream.Current.ID, renewals.ResponseStream.Current.TTL));
        }

        var port = new Uri(etcd.PeerUrl).Port;
        var connections = IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpConnections()
            .Where(connection => connection.State == TcpState.Established && connection.RemoteEndPoint.Port == port);
        Assert.InRange(connections.DistinctBy(connection => connection.LocalEndPoint).Count(), 1, 45);
    }

    [Fact]
    public async Task Invalid_membership_requests_to_a_follower_fail_with_their_reason()
    {
        var etcd = await StartEtcdAsync();
        var node = await JoinAsVoterAsync(etcd);
        var (etcdId, nodeId) = (await Membership.IdOfAsync(etcd.ClientUrl, etcd), await Membership.IdOfAsync(etcd.ClientUrl, node));

        await RefusedAsync(etcd, "member not found", "remove", "123");
        await RefusedAsync(etcd, "member not found", "update", "123", "--peer-urls=http://127.0.0.1:1");
        await RefusedAsync(etcd, "member not found", "promote", "123");
        await RefusedAsync(etcd, "Peer URLs already exists", "update", etcdId, $"--peer-urls={node.PeerUrl}");
        await RefusedAsync(etcd, "Peer URLs already exists", "add", "twin", "--learner", $"--peer-urls={node.PeerUrl}");
        await RefusedAsync(etcd, "can only promote a learner member", "promote", etcdId);
        await RefusedAsync(node, "can only promote a learner member", "promote", nodeId);

        Assert.Equal(await Membership.ListAsync(etcd.ClientUrl), await Membership.ListAsync(node.ClientUrl));

        Task RefusedAsync(Node follower, string reason, params string[] command) => Eventually.Holds(
            async () =>
            {
                await EtcdCtl.TryAsync(follower.ClientUrl, EtcdCtl.Briefly, "move-leader", follower == etcd ? nodeId : etcdId);
                var result = await EtcdCtl.TryAsync(follower.ClientUrl, [EtcdCtl.Briefly, "member", .. command]);
                return result.Error.EndsWith($"Error: etcdserver: {reason}\n", StringComparison.Ordinal)
                    && await TestCluster.LeaderAsync(_nodes) != follower;
            },
            $"{follower.Name} refuses member {string.Join(' ', command)}");
    }

    private async Task<Node> JoinAsVoterAsync(Node etcd)
    {
        var node = await JoinAsync(etcd);
        await Membership.PromoteAsync(etcd.ClientUrl, node);
        await Eventually.Holds(
            async () => (await EtcdCtl.TryAsync(node.ClientUrl, EtcdCtl.Briefly, "get", "k")).ExitCode == 0, "the new voter serves clients");
        return node;
    }

    private async Task<Node> StartEtcdAsync()
    {
        var ports = Ports.Free(2);
        var etcd = new Node("e1", _directory, "http", ports[0], ports[1], $"e1=http://127.0.0.1:{ports[1]}", Elections.Rare) { Program = Tools.Etcd };
        _nodes.Add(etcd);
        await etcd.Start().WhenReadyAsync();
        return etcd;
    }

    private async Task<Node> JoinAsync(Node etcd, params string[] flags)
    {
        var ports = Ports.Free(2);
        var initial = $"{etcd.Name}={etcd.PeerUrl},k1=http://127.0.0.1:{ports[1]}";
        var node = new Node("k1", _directory, "http", ports[0], ports[1], initial, [Elections.Rare, "--initial-cluster-state=existing", .. flags]);
        _nodes.Add(node);
        await Membership.AddAsync(etcd.ClientUrl, node);
        await node.Start().WhenReadyAsync();
        return node;
    }
}
