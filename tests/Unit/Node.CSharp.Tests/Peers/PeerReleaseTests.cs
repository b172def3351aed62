using System.Net;
using Kv.Core.Apply;
using Kv.Core.Raft;
using Kv.Node.Peers;
using Microsoft.AspNetCore.Http;
using Microsoft.FSharp.Collections;
using Xunit;

namespace Kv.Node.Tests.Peers;

public sealed class PeerReleaseTests
{
    [Theory]
    [InlineData(null, "an old release of Kv")]
    [InlineData("0.7.0", "Kv 0.7.0")]
    public async Task A_member_before_the_previous_release_is_refused_with_the_upgrade_path(
        string? header, string shown)
    {
        var (status, reason) = await OpenStreamAsync(header);

        Assert.Equal(HttpStatusCode.PreconditionFailed, status);
        Assert.Matches($"^the sender runs {shown}, .*upgrade all members to 0.8.0 first$", reason);
    }

    [Fact]
    public async Task A_member_of_the_previous_release_is_admitted() =>
        Assert.Equal((HttpStatusCode.NoContent, ""), await OpenStreamAsync("0.8.0"));

    [Fact]
    public void The_previous_release_is_refused_once_all_members_have_been_upgraded()
    {
        var command = CommandCodec.Encode(1, Command.NewMemberReleases(MapModule.Empty<ulong, Version>()));
        var state = StoreMachine.Apply(
            StoreState.Create(1, []), [new Entry(1, 1, EntryKind.Normal, command)], []);
        string? RefusalOf(string release) =>
            PeerRelease.FindRefusal(state, new HeaderDictionary { [PeerHeaders.Release] = release });

        Assert.EndsWith("needs Kv 0.9.0 or later: upgrade that node", RefusalOf("0.8.0"));
        Assert.Null(RefusalOf("0.9.0"));
    }

    /// <summary>Sends an empty message stream to a new member 2, and returns the response.</summary>
    private static async Task<(HttpStatusCode, string)> OpenStreamAsync(string? header)
    {
        await using var sender = new TestMember(1);
        await using var receiver = await TestMember.StartAsync(2);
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
