using Kv.Node.Api.Http2;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Xunit;

namespace Kv.Node.Tests.Http2;

/// <summary>Tests HTTP/2 requests that are not gRPC.</summary>
public sealed class HttpStreamTests
{
    private const int WindowAtFirst = 65_535;

    private static readonly byte[] Get = FrameBytes.Of(
        FrameType.Headers, FrameFlags.EndHeaders | FrameFlags.EndStream, 1, FrameBytes.HttpBlock("GET", "/"));

    private static readonly byte[] Post = FrameBytes.Of(FrameType.Headers, FrameFlags.EndHeaders, 1, FrameBytes.HttpBlock("POST", "/"));

    [Fact]
    public async Task A_request_arrives_whole_and_its_response_as_it_was_written()
    {
        string? request = null;
        await using var client = await Http2Harness.StartAsync(Serving(async http =>
        {
            using var reader = new StreamReader(http.Request.Body);
            request = string.Join(
                '|', http.Request.Protocol, http.Request.Scheme, http.Request.Method, http.Request.Host, http.Request.Path.Value,
                http.Request.QueryString, http.Request.Headers.Cookie, string.Join('/', http.Request.Headers["x"].ToArray()), await reader.ReadToEndAsync());
            http.Response.StatusCode = 201;
            http.Response.Headers.Date = "now";
            http.Response.Headers["X-Some"] = new(["1", "2"]);
            http.Response.Headers.Connection = "close";
            await http.Response.WriteAsync("hello");
        }));
        await client.SendAsync(
            FrameBytes.Of(FrameType.Headers, FrameFlags.EndHeaders, 1, FrameBytes.HttpBlock(
                "POST", "/a%20b/%2F?c=%20d", ("cookie", "a=1"), ("x", "\u00e4"), ("cookie", "b=2"), ("x", ""))),
            FrameBytes.Of(FrameType.Data, FrameFlags.None, 1, [.. "some"u8]),
            FrameBytes.Of(FrameType.Data, FrameFlags.None, 1, [.. "thing"u8]),
            FrameBytes.Of(FrameType.Headers, FrameFlags.EndHeaders | FrameFlags.EndStream, 1, FrameBytes.Block(("end", "1"))));

        var response = await client.ReplyAsync(1);
        Assert.Equal("HTTP/2|http|POST|a|/a b/%2F|?c=%20d|a=1; b=2|\u00e4/|something", request);
        Assert.Equal([":status: 201|date: now|x-some: 1|x-some: 2"], response.Headers);
        Assert.Equal("hello"u8.ToArray(), response.Data.ToArray());
        Assert.Null(response.Reset);
    }

    [Theory]
    [InlineData("GET", 200, 0, ":status: 200|date: now|content-length: 0")]
    [InlineData("GET", 204, 0, ":status: 204|date: now")]
    [InlineData("HEAD", 200, 5, ":status: 200|content-length: 5|date: now")]
    public async Task A_response_without_a_body_ends_with_its_headers(string method, int status, int length, string headers)
    {
        await using var client = await Http2Harness.StartAsync(Serving(async http =>
        {
            http.Response.StatusCode = status;
            http.Response.ContentLength = length > 0 ? length : null;
            http.Response.Headers.Date = "now";
            if (length > 0)
            {
                await http.Response.Body.WriteAsync(new byte[length]);
            }
        }));
        await client.SendAsync(FrameBytes.Of(FrameType.Headers, FrameFlags.EndHeaders | FrameFlags.EndStream, 1, FrameBytes.HttpBlock(method, "/")));
        var response = await client.ReplyAsync(1);
        Assert.Equal([headers], response.Headers);
        Assert.Empty(response.Data);
    }

    [Fact]
    public async Task A_path_that_cannot_be_decoded_is_refused()
    {
        await using var client = await Http2Harness.StartAsync(Serving(_ => throw new InvalidOperationException("served")));
        await client.SendAsync(FrameBytes.Of(
            FrameType.Headers, FrameFlags.EndHeaders | FrameFlags.EndStream, 1, FrameBytes.HttpBlock("GET", "/a%00")));
        Assert.StartsWith(":status: 400|", Assert.Single((await client.ReplyAsync(1)).Headers), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_client_is_not_left_waiting_if_not_even_an_error_can_be_sent()
    {
        await using var client = await Http2Harness.StartAsync(Serving(http =>
        {
            for (var i = 0; i < 2; i++)
            {
                http.Response.OnStarting(() => throw new InvalidOperationException());
            }

            return Task.CompletedTask;
        }));
        await client.SendAsync(Get);
        await client.TakeAllAsync();
        Assert.Equal(Http2Error.Internal, client.Received(1).Reset);
    }

    [Fact]
    public async Task What_a_client_does_not_take_waits_and_holds_up_nothing_else()
    {
        var content = Enumerable.Range(0, 200_000).Select(i => (byte)(i / 77)).ToArray();
        await using var client = await Http2Harness.StartAsync(Serving(async http =>
        {
            await http.Response.Body.WriteAsync(content.AsMemory(0, 150_000));
            await http.Response.BodyWriter.WriteAsync(content.AsMemory(150_000));
        }));
        await client.SendAsync(Get, FrameBytes.Of(FrameType.WindowUpdate, 1, 1 << 30));
        await client.TakeAllAsync();
        Assert.Equal(WindowAtFirst, client.Received(1).Data.Count);

        // An error response consists only of headers. A normal one also needs space in the window.
        await client.SendAsync(
            FrameBytes.Of(FrameType.Headers, FrameFlags.EndHeaders, 3, FrameBytes.CallBlock),
            FrameBytes.Of(FrameType.Data, FrameFlags.EndStream, 3),
            FrameBytes.Call(5));
        await client.TakeAllAsync();
        Assert.True(client.Received(3).IsOver);
        Assert.False(client.Received(5).IsOver);

        await client.SendAsync(FrameBytes.Of(FrameType.WindowUpdate, 0, 20_000));
        await client.TakeAllAsync();
        Assert.True(client.Received(5).IsOver);
        Assert.False(client.Received(1).IsOver);

        await client.SendAsync(FrameBytes.Of(FrameType.WindowUpdate, 0, 1_000_000));
        Assert.Equal(content, (await client.ReplyAsync(1)).Data);
    }

    [Fact]
    public async Task A_client_gets_room_as_its_body_is_read()
    {
        var mayRead = new TaskCompletionSource();
        await using var client = await Http2Harness.StartAsync(Serving(async http =>
        {
            await mayRead.Task;
            await http.Request.Body.CopyToAsync(Stream.Null);
        }));
        var part = FrameBytes.Of(FrameType.Data, FrameFlags.None, 1, new byte[Frame.LengthMax]);
        await client.SendAsync(Post, part, part);
        Assert.Equal(0, Http2Harness.Returned(await client.TakeAllAsync(), 1));
        mayRead.SetResult();
        Assert.Equal(2 * Frame.LengthMax, Http2Harness.Returned([await client.NextAsync()], 1));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_body_that_is_too_long_is_refused(bool saysSo)
    {
        await using var client = await Http2Harness.StartAsync(Serving(http =>
        {
            http.Features.GetRequiredFeature<IHttpMaxRequestBodySizeFeature>().MaxRequestBodySize = 9;
            return http.Request.Body.CopyToAsync(Stream.Null);
        }));
        (string, string)[] length = saysSo ? [("content-length", "10")] : [];
        await client.SendAsync(
            FrameBytes.Of(FrameType.Headers, FrameFlags.EndHeaders, 1, FrameBytes.HttpBlock("POST", "/", length)),
            FrameBytes.Of(FrameType.Data, FrameFlags.None, 1, new byte[10]));
        Assert.StartsWith(":status: 413|", Assert.Single((await client.ReplyAsync(1)).Headers), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_response_may_come_before_the_request_is_complete()
    {
        await using var client = await Http2Harness.StartAsync(Serving(http => http.Response.WriteAsync("no")));
        await client.SendAsync(Post);
        await client.TakeAllAsync();
        var response = client.Received(1);
        Assert.True(response.IsOver);
        Assert.Equal(Http2Error.None, response.Reset);

        await client.SendAsync(FrameBytes.Of(FrameType.Data, FrameFlags.EndStream, 1, new byte[10]));
        Assert.Empty(await client.TakeAllAsync());
    }

    [Fact]
    public async Task A_fault_is_a_500_or_ends_the_stream_if_some_was_sent()
    {
        await using var client = await Http2Harness.StartAsync(Serving(async http =>
        {
            if (http.Request.Path == "/late")
            {
                await http.Response.WriteAsync("some");
            }

            throw new InvalidOperationException("a bug");
        }));
        await client.SendAsync(
            Get,
            FrameBytes.Of(FrameType.Headers, FrameFlags.EndHeaders | FrameFlags.EndStream, 3, FrameBytes.HttpBlock("GET", "/late")));
        Assert.StartsWith(":status: 500|", Assert.Single((await client.ReplyAsync(1)).Headers), StringComparison.Ordinal);
        await client.TakeAllAsync();
        Assert.Equal(Http2Error.Internal, client.Received(3).Reset);
    }

    [Fact]
    public async Task A_reset_is_told_to_who_serves_the_request()
    {
        var ended = new TaskCompletionSource<Exception?>();
        await using var client = await Http2Harness.StartAsync(Serving(async http => ended.SetResult(
            await Record.ExceptionAsync(() => Task.Delay(Timeout.Infinite, http.RequestAborted)))));
        await client.SendAsync(Get, FrameBytes.Of(FrameType.Reset, 1, 8));
        Assert.IsAssignableFrom<OperationCanceledException>(await ended.Task);
        Assert.Empty(await client.TakeAllAsync());
    }

    private static Http2Server Serving(RequestDelegate serve) => new() { Http = serve };
}
