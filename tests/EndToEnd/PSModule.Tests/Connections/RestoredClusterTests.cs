using Harness;
using Kv.Client.Core.Messages;
using Kv.Common.Net;
using Kv.Common.Options;
using Kv.PowerShell.Client;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Local;
using PSModule.Tests.Hosting;

namespace PSModule.Tests.Connections;

/// <summary>How a connection follows a restore. Successors.Tests.ps1 has the cases with real nodes.</summary>
public sealed class RestoredClusterTests
{
    private const ulong OldId = 1;
    private const ulong NewId = 2;

    private static KvCall Call => new(Eventually.TimeLimit, CancellationToken.None);

    [Theory]
    [InlineData("a b c", "a b c", "a d", "a d")]
    [InlineData("balancer", "a b c", "a d", "balancer")]
    [InlineData("balancer a b", "a b", "a d", "balancer a d")]
    [InlineData("a", "a b c", "a b c", "a")]
    [InlineData("b", "a b c", "a c", "a c")]
    [InlineData("a b", "a b", "a http://d", "a")]
    [InlineData("a b", "a b", "a localhost", "a")]
    [InlineData("a b", "a b", "a unix://d", "a")]
    [InlineData("a b", "a b", "", "a b")]
    public void Endpoints_follow_the_members_but_keep_the_addresses_of_the_user(
        string given, string before, string after, string expected)
    {
        using var client = Open(null, Urls(given));
        var endpoints = client.Endpoints;
        endpoints.Update(Members(before), true);
        endpoints.Update(Members(after), true);
        Assert.Equal(Urls(expected), endpoints.Listed);
    }

    [Fact]
    public void A_removed_member_is_tried_last_and_is_listed_again_when_it_returns()
    {
        using var client = Open(null, Urls("a b c"));
        var endpoints = client.Endpoints;
        endpoints.Update(Members("a b c"), true);
        endpoints.Update(Members("c"), true);
        Assert.Equal(Urls("c a b"), client.Core.Members.InOrder().Select(static member => member.Address));
        endpoints.Update(Members("a b c"), true);
        Assert.Equal(Urls("a b c"), endpoints.Listed);
    }

    [Fact]
    public async Task An_old_member_that_ignores_the_header_gets_no_write_after_a_redirect()
    {
        await using var old = new FakeGateway(static _ => Reply(OldId));
        var successor = new FakeGateway(Successor);
        using var client = Open(OldId, successor.Url, old.Url);
        await client.RevisionAsync(Call);
        await successor.DisposeAsync();
        await Assert.ThrowsAsync<KvConnectionException>(() => client.RevisionAsync(Call));

        var failure = await Assert.ThrowsAsync<KvConnectionException>(
            () => client.PutAsync(new PutRequest { Key = [1] }, Call));

        Assert.Contains($"{old.Url} belongs to cluster 1, which cluster 2 has replaced", failure.Message);
        Assert.DoesNotContain(old.Requests, static request => request.Path.StartsWith("/v3/kv/"));
    }

    [Fact]
    public async Task A_profile_does_not_lead_to_a_restored_cluster_that_ignores_the_header()
    {
        var id = OldId;
        await using var restored = new FakeGateway(_ => Reply(id));
        using var client = Open(OldId, restored.Url);
        await client.RevisionAsync(Call);
        id = NewId;
        await client.RevisionAsync(Call);

        var failure = await Assert.ThrowsAsync<KvConnectionException>(
            () => client.PutAsync(new PutRequest { Key = [1] }, Call));

        Assert.Equal(KvErrorId.ClusterMismatch, failure.ErrorId);
        Assert.DoesNotContain(restored.Requests, static request => request.Path == "/v3/kv/put");
    }

    [Theory]
    [InlineData(true, true)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public async Task The_shell_that_restores_a_cluster_updates_its_connections(bool hasProfile, bool isKept)
    {
        await using var removed = new FakeGateway(static _ => Reply(OldId));
        await using var successor = new FakeGateway(Successor);
        string[] before = isKept ? [removed.Url, successor.Url] : [removed.Url];
        using var client = Open(hasProfile ? OldId : null, before);
        await client.RevisionAsync(Call);

        await new OpenConnections(new(before, OldId, null), new([successor.Url], NewId, null))
            .UpdateAsync(client, CancellationToken.None);

        Assert.Equal(NewId, client.Cluster.Id);
        Assert.Equal([successor.Url], client.Endpoints.Listed);
        Assert.Equal(successor.Url, client.Current.Text);
    }

    [Fact]
    public async Task The_shell_that_restores_a_copy_keeps_its_connection_to_the_original()
    {
        await using var original = new FakeGateway(static _ => Reply(OldId));
        await using var copy = new FakeGateway(static _ => Refusal(isSuccessor: false));
        using var client = Open(OldId, original.Url);
        var before = new ClusterProfile([original.Url], OldId, null);

        await new OpenConnections(before, new([copy.Url], NewId, null))
            .UpdateAsync(client, CancellationToken.None);

        Assert.Equal(OldId, client.Cluster.Id);
        Assert.Equal([original.Url], client.Endpoints.All);
    }

    private static string[] Urls(string hosts) =>
    [
        .. hosts.Split(' ', StringSplitOptions.RemoveEmptyEntries)
            .Select(static host => host.Contains(':') ? $"{host}:2379" : $"https://{host}:2379"),
    ];

    private static ListedMember[] Members(string hosts) =>
        [.. Urls(hosts).Select(static url => new ListedMember { ClientUrls = [url] })];

    private static KvClient Open(ulong? profileId, params string[] urls) => new(new()
    {
        Endpoints = [.. urls.Select(KvEndpoint.Parse)],
        ClusterId = profileId,
        ConnectTimeout = Eventually.TimeLimit,
        OperationTimeout = Eventually.TimeLimit,
    });

    private static FakeReply Reply(ulong id) => FakeReply.Json($"{{\"header\":{{\"cluster_id\":\"{id}\"}}}}");

    private static FakeReply Refusal(bool isSuccessor) =>
        FakeReply.Error(400, 9, ExpectedCluster.Refusal(NewId, OldId, isSuccessor));

    private static FakeReply Successor(FakeRequest request) =>
        request.ClusterId == ExpectedCluster.Format(OldId) ? Refusal(isSuccessor: true) : Reply(NewId);
}
