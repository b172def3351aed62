using System.Threading.Channels;
using Kv.Core.Raft;
using Kv.Node.Peers;
using Kv.Node.Peers.Etcd;
using Microsoft.AspNetCore.Http;
using Xunit;
using Wire = Kv.Common.Protos.Raft;

namespace Kv.Node.Tests.Peers.Etcd;

public sealed class EtcdReadContextsTests
{
    [Fact]
    public async Task An_etcd_leader_receives_a_repeated_request_with_a_new_context_and_may_respond_to_either()
    {
        var posted = Channel.CreateUnbounded<Wire.Message>();
        await using var follower = new TestMember(1);
        await using var leader =
            new TestMember(2) { Intercept = (http, _) => ReceiveAsync(http, posted.Writer) };
        await leader.ServeAsync();
        follower.Options.Etcd.Set(2, isOfEtcd: true);
        follower.Transport.SetPeers([leader.Address]);

        follower.Transport.Send(Request(7));
        follower.Transport.Send(Request(7));

        var first = await posted.Reader.ReadAsync().AsTask().WaitAsync(Eventually.TimeLimit);
        var second = await posted.Reader.ReadAsync().AsTask().WaitAsync(Eventually.TimeLimit);
        Assert.NotEqual(first.Entries[0].Data, second.Entries[0].Data);
        foreach (var request in new[] { first, second })
        {
            follower.Transport.ToEtcd(2)!
                .Deliver(EtcdMessages.ToEtcd(ResponseTo(EtcdMessages.FromEtcd(request)!))!);
            Assert.Equal((7UL, 40UL), ContentOf(await follower.Handler.NextMessageAsync()));
        }
    }

    [Fact]
    public void A_response_to_an_earlier_round_is_dropped()
    {
        var contexts = new EtcdReadContexts();
        var earlier = contexts.ToEtcd(Request(7));
        var current = contexts.ToEtcd(Request(8));

        Assert.Null(contexts.FromEtcd(ResponseTo(earlier)));
        Assert.Equal((8UL, 40UL), ContentOf(contexts.FromEtcd(ResponseTo(current))));
    }

    [Fact]
    public void A_response_to_another_process_is_dropped()
    {
        var (one, other) = (new EtcdReadContexts(), new EtcdReadContexts());
        var responseToOne = ResponseTo(one.ToEtcd(Request(7)));
        Assert.Null(other.FromEtcd(responseToOne));

        var responseToOther = ResponseTo(other.ToEtcd(Request(7)));

        Assert.Null(other.FromEtcd(responseToOne));
        Assert.Null(one.FromEtcd(responseToOther));
    }

    private static Message Request(ulong context) => new(1, 2, 0, MessageBody.NewReadIndexRequest(context));

    private static Message ResponseTo(Message request) =>
        new(2, 1, 1, MessageBody.NewReadIndexResponse(((MessageBody.ReadIndexRequest)request.Body).Context, 40));

    private static (ulong Context, ulong Index) ContentOf(Message? message)
    {
        var response = Assert.IsType<MessageBody.ReadIndexResponse>(message?.Body);
        return (response.Context, response.Index);
    }

    /// <summary>Acts as an etcd member that has no streams, and so receives each message as a
    /// request.</summary>
    private static async Task ReceiveAsync(HttpContext http, ChannelWriter<Wire.Message> posted)
    {
        if (http.Request.Path != PeerPaths.EtcdMessage)
        {
            http.Response.StatusCode = StatusCodes.Status503ServiceUnavailable;
            return;
        }

        using var body = new MemoryStream();
        await http.Request.Body.CopyToAsync(body);
        await posted.WriteAsync(Wire.Message.Parser.ParseFrom(body.ToArray()));
        http.Response.StatusCode = StatusCodes.Status204NoContent;
    }
}
