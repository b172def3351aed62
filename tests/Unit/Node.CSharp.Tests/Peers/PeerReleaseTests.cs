using System.Net;
using Harness;
using Kv.Core.Apply;
using Kv.Node.Peers;
using Microsoft.AspNetCore.Http;
using Xunit;

namespace Kv.Node.Tests.Peers;

public sealed class PeerReleaseTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_member_before_the_previous_release_is_refused_with_the_upgrade_path(
        bool sendsHeader)
    {
        await using var sender = await TestMember.StartAsync(1);
        sender.Release = sendsHeader ? "0.7.0" : "0.6.0";

        var (status, reason) = await OpenStreamAsync(sender, sendsHeader ? "0.6.0" : null);

        Assert.Equal(HttpStatusCode.PreconditionFailed, status);
        Assert.Matches("^member 1 runs Kv 0.6.0, .*upgrade all members to 0.7.0 first$", reason);
    }

    [Fact]
    public async Task A_member_of_the_previous_release_is_admitted()
    {
        await using var sender = await TestMember.StartAsync(1);

        Assert.Equal((HttpStatusCode.NoContent, ""), await OpenStreamAsync(sender, header: "0.7.0"));
    }

    [Fact]
    public async Task A_member_whose_peer_port_is_unreachable_is_admitted()
    {
        await using var sender = new TestMember(1);

        Assert.Equal((HttpStatusCode.NoContent, ""), await OpenStreamAsync(sender, header: null));
    }

    [Fact]
    public void Only_a_node_that_names_its_release_may_join()
    {
        var http = new DefaultHttpContext();
        Assert.EndsWith("0.7.0 or later: upgrade the node that joins", PeerRelease.FindJoinRefusal(http));

        http.Request.Headers[PeerHeaders.Release] = "0.7.0";
        Assert.Null(PeerRelease.FindJoinRefusal(http));
    }

    /// <summary>Sends an empty message stream to a new member 2, and returns the response.</summary>
    private static async Task<(HttpStatusCode, string)> OpenStreamAsync(TestMember sender, string? header)
    {
        await using var receiver =
            await TestMember.StartAsync(2, options => options with { WriteTimeout = Eventually.TimeLimit });
        receiver.Members = [new Member(1, "m1", [sender.Url.OriginalString], [], false)];
        using var request =
            PeerHttp.CreateRequest(HttpMethod.Post, receiver.Url, PeerPaths.Stream, sender.Options, 2);
        request.Headers.Remove(PeerHeaders.Release);
        if (header is not null)
        {
            request.Headers.Add(PeerHeaders.Release, header);
        }

        using var client = PeerHttp.CreateClient(sender.Options);
        using var response = await client.SendAsync(request);
        return (response.StatusCode, (await response.Content.ReadAsStringAsync()).Trim());
    }
}
