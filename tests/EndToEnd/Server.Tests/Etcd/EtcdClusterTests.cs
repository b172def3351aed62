// A kvnode in a cluster of etcd whose members are upgraded in place, or that has v2 keys.
using Harness;
using Xunit;

namespace ServerTests;

[Trait("Tier", "interop")]
public sealed class EtcdClusterTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("kv-in-etcd-").FullName;
    private readonly HttpClient _http = new();
    private Node[] _etcds = [];
    private Node _own = null!;

    public void Dispose()
    {
        Array.ForEach([.. _etcds, _own], node => node.Dispose());
        _http.Dispose();
        Directory.Delete(_directory, recursive: true);
    }

    [Fact]
    public async Task A_member_follows_the_others_when_they_are_upgraded_in_place()
    {
        await StartAsync(3);
        await MakeUserAsync();
        await UpgradeAsync();
        await Eventually.Holds(
            async () => (await _http.GetStringAsync($"{_own.ClientUrl}/version")).Contains("\"etcdmembers\":\"3.5.", StringComparison.Ordinal),
            "the member follows the new release");
        // The result must not depend on which member is the leader.
        await Eventually.Holds(
            async () => (await _http.GetStringAsync($"{_etcds[0].ClientUrl}/version")).Contains("\"etcdcluster\":\"3.5.0\"", StringComparison.Ordinal),
            "the cluster has the new version");

        await GrantBackwardsAsync();
        await EtcdCtl.RunAsync(_etcds[0].ClientUrl, "--user=ann:a", "put", "a1", "written");
        await EtcdCtl.RunAsync(_own.ClientUrl, "--user=ann:a", "put", "a2", "written");

        await Eventually.Holds(
            () => _own.Process!.Log.Split("the data matches the etcd members").Length > 2, "the member has compared its data again");
        var revision = await RevisionAsync();
        await Eventually.Holds(
            async () =>
            {
                var hashes = await Task.WhenAll(_etcds.Append(_own).Select(node => node.PeerHashAsync(_http, revision)));
                return hashes[0] is not null && hashes.Distinct().Count() == 1;
            },
            "all have the same data");
        await EtcdCtl.RunAsync(_own.ClientUrl, "--user=root:r", "auth", "disable");
        using var changes = new ChangeClient(_own.ClientUrl);
        var change = ChangeClient.Puts("large/", count: 200, "v");
        Assert.EndsWith("has etcd members", (string?)(await changes.TryApplyAsync(change)).Body["message"]);
        Assert.Equal("", Assert.Single(await changes.ListAsync("a2")).User);
        foreach (var etcd in _etcds)
        {
            await Membership.RemoveAsync(_own.ClientUrl, etcd);
            await etcd.Process!.WhenExitedAsync();
        }

        Assert.Equal("a1\nwritten\na2\nwritten\n", await EtcdCtl.RunAsync(_own.ClientUrl, "get", "--prefix", "a"));
        await changes.ApplyAsync(change, "after the takeover");
        var listed = await changes.ListAsync(ChangeClient.KeyOf("large/", 0));
        Assert.Equal("after the takeover", Assert.Single(listed).Comment);
    }

    [Fact]
    public async Task As_the_leader_it_raises_the_cluster_version_after_an_upgrade()
    {
        await StartAsync(2);
        var id = await Membership.IdOfAsync(_etcds[0].ClientUrl, _own);
        var endpoints = string.Join(',', _etcds.Append(_own).Select(node => node.ClientUrl));
        await Eventually.Holds(async () => (await EtcdCtl.TryAsync(endpoints, "move-leader", id)).ExitCode == 0, "the member leads");

        await UpgradeAsync();

        await Eventually.Holds(
            async () => (await _http.GetStringAsync($"{_etcds[0].ClientUrl}/version")).Contains("\"etcdcluster\":\"3.5.0\"", StringComparison.Ordinal),
            "the cluster has the new version");
    }

    [Fact]
    public async Task A_member_that_missed_an_upgrade_serves_no_data_that_may_be_wrong()
    {
        await StartAsync(2);
        await MakeUserAsync();
        _own.Kill();
        await UpgradeAsync();
        await GrantBackwardsAsync();

        Assert.NotEqual(0, await _own.Start().WhenExitedAsync());

        Assert.Contains("could not follow", _own.Process!.Log, StringComparison.Ordinal);
        Assert.Contains("remove this member from the cluster", _own.Process.Log, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_cluster_with_keys_of_the_v2_API_is_not_joined()
    {
        Plan(1, "--enable-v2");
        await _etcds[0].Start().WhenReadyAsync();
        using var value = new FormUrlEncodedContent([new("value", "v")]);
        using var written = await _http.PutAsync($"{_etcds[0].ClientUrl}/v2/keys/dir/key", value);
        written.EnsureSuccessStatusCode();
        await EtcdCtl.RunAsync(_etcds[0].ClientUrl, "put", "k", "v");
        await Membership.AddAsync(_etcds[0].ClientUrl, _own);

        await _own.Start().WhenExitedAsync();

        Assert.Contains("the cluster contains keys of the v2 API", _own.Process!.Log, StringComparison.Ordinal);
        Assert.Single(await Membership.ListAsync(_etcds[0].ClientUrl));

        // kvnode can join after these keys are deleted.
        using var deleted = await _http.DeleteAsync($"{_etcds[0].ClientUrl}/v2/keys/dir?recursive=true");
        deleted.EnsureSuccessStatusCode();
        _own.Wipe();
        await Membership.AddAsync(_etcds[0].ClientUrl, _own);
        await _own.Start().WhenReadyAsync();
        await _own.Process.WhenLoggedAsync("the data matches the etcd members");
    }

    /// <summary>Creates a cluster of etcd 3.4 members and a kvnode that joins them, without starting it.</summary>
    private void Plan(int count, params string[] flags)
    {
        var ports = Ports.Free(2 * (count + 1));
        string Members(int last) => string.Join(',', Enumerable.Range(0, last).Select(i => $"n{i}=http://127.0.0.1:{ports[(2 * i) + 1]}"));
        _etcds = [.. Enumerable.Range(0, count).Select(i =>
            new Node($"n{i}", _directory, "http", ports[2 * i], ports[(2 * i) + 1], Members(count), [Elections.Rare, .. flags]) { Program = Tools.OldEtcd })];
        _own = new Node(
            $"n{count}", _directory, "http", ports[2 * count], ports[(2 * count) + 1], Members(count + 1), Elections.Rare, "--initial-cluster-state", "existing");
    }

    /// <summary>Starts such a cluster, with kvnode as a voting member.</summary>
    private async Task StartAsync(int count)
    {
        Plan(count);
        foreach (var process in _etcds.Select(etcd => etcd.Start()).ToArray())
        {
            await process.WhenReadyAsync();
        }

        await Membership.GrowAsync(_etcds[0].ClientUrl, _own);
    }

    /// <summary>Creates root, and the user "ann", who may write keys that begin with "a".</summary>
    private async Task MakeUserAsync()
    {
        foreach (var command in new[]
            {
                "user add root:r", "user grant-role root root", "role add ann", "role grant-permission ann readwrite a b", "user add ann:a",
                "user grant-role ann ann", "auth enable",
            })
        {
            await EtcdCtl.RunAsync(_etcds[0].ClientUrl, command.Split(' '));
        }
    }

    /// <summary>Upgrades the members from etcd 3.4 to 3.5 one after another.</summary>
    private async Task UpgradeAsync()
    {
        foreach (var etcd in _etcds)
        {
            etcd.Process!.Terminate();
            await etcd.Process.WhenExitedAsync();
            etcd.Program = Tools.Etcd;
            await etcd.Start().WhenReadyAsync();
        }
    }

    /// <summary>Grants a permission for a range that ends before it begins. etcd 3.5 refuses this, 3.4 does not. For 3.4 this is
    /// a change to the users, so clients that logged in earlier can no longer write.</summary>
    private async Task GrantBackwardsAsync()
    {
        var grant = await EtcdCtl.TryAsync(_etcds[0].ClientUrl, "--user=root:r", "role", "grant-permission", "ann", "read", "z", "a");
        Assert.Contains("invalid auth management", grant.Error, StringComparison.Ordinal);
    }

    private async Task<long> RevisionAsync()
    {
        var text = await EtcdCtl.RunAsync(_etcds[0].ClientUrl, "--user=root:r", "get", "a1", "--write-out=fields");
        return long.Parse(
            text.Split('\n').Single(line => line.StartsWith("\"Revision\"", StringComparison.Ordinal)).Split(':')[1],
            System.Globalization.CultureInfo.InvariantCulture);
    }
}
