using Kv.Client.Core.Host;
using Kv.Client.Core.Members;
using Kv.Common.Net;
using Kv.Node.Api.Auth;
using Xunit;

namespace Kv.Node.Tests.Net;

/// <summary>Runs the clients' rule against the members' rule. Cluster a was replaced by b, and b by c.
/// Cluster f is unrelated, and x and y claim to replace each other.</summary>
public sealed class ExpectedClusterTests
{
    private static readonly Dictionary<char, ClusterGate> Members = new()
    {
        ['a'] = new(0xa, []),
        ['b'] = new(0xb, [0xa]),
        ['c'] = new(0xc, [0xa, 0xb]),
        ['f'] = new(0xf, []),
        ['x'] = new(1, [0xa, 2]),
        ['y'] = new(2, [0xa, 1]),
    };

    [Theory]
    [InlineData("aa", "aa")]
    [InlineData("fa", "-a")]
    [InlineData("abab", "ab-b")]
    [InlineData("cbac", "c--c")]
    [InlineData("bcbf", "bc--")]
    [InlineData("xyxy", "xy-y")]
    public void A_client_follows_successors_and_never_returns(string visits, string expected)
    {
        var client = new ClusterTracker(0xa);
        var served = visits.Select(member => IsServed(client, member) ? member : '-');
        Assert.Equal(expected, string.Concat(served));
    }

    [Fact]
    public void A_call_is_repeated_if_another_call_has_already_moved_the_client()
    {
        var client = new ClusterTracker(0xa);
        var (fromB, fromC) = (RefusalOf('b', "a"), RefusalOf('c', "a"));
        Assert.True(Follow(client, fromB!));
        Assert.True(Follow(client, fromB!));
        Assert.True(Follow(client, fromC!));
        Assert.True(IsServed(client, 'c'));
        Assert.False(Follow(client, fromB!));
        Assert.Equal(0xcUL, client.Id);
    }

    [Theory]
    [InlineData(null, null)]
    [InlineData("000B", null)]
    [InlineData("a", "etcdserver: this member belongs to cluster b, which replaces cluster a")]
    [InlineData("c", "etcdserver: this member belongs to cluster b, not to cluster c")]
    [InlineData("", "etcdserver: the header kv-cluster-id is not a hexadecimal cluster id")]
    [InlineData("prod", "etcdserver: the header kv-cluster-id is not a hexadecimal cluster id")]
    public void A_member_refuses_calls_that_name_another_cluster(string? header, string? error) =>
        Assert.Equal(error, RefusalOf('b', header));

    [Fact]
    public void Other_errors_move_no_client()
    {
        var client = new ClusterTracker(0xa);
        Assert.False(Follow(client, "etcdserver: no leader"));
        Assert.Equal(0xaUL, client.Id);
    }

    private static bool IsServed(ClusterTracker client, char member)
    {
        while (RefusalOf(member, ExpectedCluster.Format(client.Id)) is { } refusal)
        {
            Assert.True(ExpectedCluster.IsRefusal(refusal));
            if (!Follow(client, refusal))
            {
                return false;
            }
        }

        return true;
    }

    private static bool Follow(ClusterTracker client, string refusal) =>
        client.Follow(new(AttemptFault.Refused, RpcCode.FailedPrecondition, "member", refusal), new());

    private static string? RefusalOf(char member, string? header) =>
        Members[member].RefusalOf(header)?.Message;
}
