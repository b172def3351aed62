using Kv.Node.Peers;
using Microsoft.AspNetCore.Http;
using Xunit;

namespace Kv.Node.Tests.Peers;

public sealed class PeerRoutesTests
{
    [Theory]
    [InlineData("POST", "/raft/stream", 200, "POST /raft/stream: stream")]
    [InlineData("POST", "/RAFT/stream/", 200, "POST /raft/stream: stream")]
    [InlineData("GET", "/raft/stream/message/1f", 200, "GET /raft/stream/*/*: 1f")]
    [InlineData("GET", "/raft/stream/message/1f/", 200, "GET /raft/stream/*/*: 1f")]
    [InlineData("POST", "/members/promote/7", 200, "POST /members/promote/*: 7")]
    [InlineData("GET", "/members", 200, "GET /members: members")]
    [InlineData("PUT", "/members", 405, "DELETE, GET")]
    [InlineData("GET", "/members/promote/7", 405, "POST")]
    [InlineData("GET", "/members/later", 404, "")]
    [InlineData("POST", "/members/promote/", 404, "")]
    [InlineData("GET", "/raft/stream/message", 404, "")]
    [InlineData("GET", "/raft/stream/message/1f/more", 404, "")]
    [InlineData("GET", "/", 404, "")]
    [InlineData("OPTIONS", "", 404, "")]
    public async Task A_request_reaches_the_handler_of_its_method_and_path(
        string method, string path, int status, string expected)
    {
        var routes = new PeerRoutes();
        string? served = null;
        Add(HttpMethod.Post, "/raft/stream");
        Add(HttpMethod.Get, "/raft/stream/*/*");
        Add(HttpMethod.Get, "/members");
        Add(HttpMethod.Delete, "/members");
        Add(HttpMethod.Post, "/members/promote/*");
        var request = new DefaultHttpContext { Request = { Method = method, Path = path } };

        await routes.ServeAsync(request);

        Assert.Equal(status, request.Response.StatusCode);
        Assert.Equal(expected, served ?? request.Response.Headers.Allow.ToString());

        void Add(HttpMethod allowed, string route) => routes.Add(allowed, route, http =>
        {
            served = $"{allowed} {route}: {PeerRoutes.Segment(http, ^1)}";
            return Task.CompletedTask;
        });
    }
}
