using System.Net;
using System.Net.Sockets;
using System.Text;
using Kv.Node.Diagnostics;
using Kv.Node.Hosting;
using Kv.Node.Net;
using Kv.Node.Options;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Kv.Node.Tests.Net;

/// <summary>Tests one port with real sockets: both protocols, silent clients, invalid data, connection floods, and
/// shutdown.</summary>
public sealed class ProtocolSplitTests
{
    private static readonly TimeSpan TimeLimit = Eventually.TimeLimit;

    private static readonly byte[] SimpleGet = "GET / HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n"u8.ToArray();

    [Theory]
    [InlineData("1.1")]
    [InlineData("2.0")]
    public async Task One_port_serves_both_protocols(string version)
    {
        await using var server = await Server.StartAsync();
        using var client = new HttpClient();
        var wanted = Version.Parse(version);
        using var request = new HttpRequestMessage(HttpMethod.Get, server.Url)
        {
            Version = wanted,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
        };

        using var response = await client.SendAsync(request);

        Assert.Equal(wanted, response.Version);
        Assert.Equal($"http HTTP/{(version == "1.1" ? "1.1" : "2")}", await response.Content.ReadAsStringAsync());
    }

    [Fact]
    public async Task A_request_that_trickles_in_byte_by_byte_is_served()
    {
        await using var server = await Server.StartAsync();
        using var socket = await server.ConnectAsync();
        foreach (var octet in "PUT / HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n"u8.ToArray())
        {
            await socket.SendAsync(new[] { octet });
        }

        Assert.StartsWith("HTTP/1.1 200", await ReadAllAsync(socket), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Garbage_gets_a_bad_request_and_the_port_lives_on()
    {
        await using var server = await Server.StartAsync();
        using (var socket = await server.ConnectAsync())
        {
            await socket.SendAsync("\u0016\u0003\u0001 not http\r\n\r\n"u8.ToArray());
            Assert.StartsWith("HTTP/1.1 400", await ReadAllAsync(socket), StringComparison.Ordinal);
        }

        using var client = new HttpClient();
        Assert.Equal("http HTTP/1.1", await client.GetStringAsync(server.Url));
    }

    [Fact]
    public async Task A_silent_connection_is_closed_after_the_peek_timeout()
    {
        await using var server = await Server.StartAsync(peekTimeout: TimeSpan.FromMilliseconds(50));
        using var socket = await server.ConnectAsync();
        await socket.SendAsync("PR"u8.ToArray());

        Assert.Equal("", await ReadAllAsync(socket));
    }

    [Fact]
    public async Task Silent_connections_past_the_cap_are_closed_and_free_their_place_again()
    {
        await using var server = await Server.StartAsync(undecidedMax: 1);
        using var first = await server.ConnectAsync();
        using var second = await server.ConnectAsync();

        // The server may handle them in either order.
        var (ofFirst, ofSecond) = (ReadAllAsync(first), ReadAllAsync(second));
        var closed = await Task.WhenAny(ofFirst, ofSecond);
        Assert.Equal("", await closed);

        var (open, response) = closed == ofFirst ? (second, ofSecond) : (first, ofFirst);
        await open.SendAsync(SimpleGet);
        Assert.StartsWith("HTTP/1.1 200", await response, StringComparison.Ordinal);

        // The connection releases its slot shortly after its protocol was detected.
        using var timeLimit = new CancellationTokenSource(TimeLimit);
        var answer = "";
        while (answer.Length == 0 && !timeLimit.IsCancellationRequested)
        {
            answer = await GetAsync(server);
        }

        Assert.StartsWith("HTTP/1.1 200", answer, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Stopping_closes_silent_connections_and_frees_the_port()
    {
        var server = await Server.StartAsync();
        var address = server.Address;
        using var socket = await server.ConnectAsync();
        await server.DisposeAsync().AsTask().WaitAsync(TimeLimit);

        Assert.Equal("", await ReadAllAsync(socket));
        using var again = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        again.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.ReuseAddress, true);
        again.Bind(address);
    }

    [Fact]
    public async Task A_busy_port_fails_the_start()
    {
        await using var server = await Server.StartAsync();
        await Assert.ThrowsAsync<IOException>(() => Server.StartAsync(server.Address));
    }

    /// <summary>Returns the whole response, or an empty string if the connection was closed.</summary>
    private static async Task<string> GetAsync(Server server)
    {
        try
        {
            using var socket = await server.ConnectAsync();
            await socket.SendAsync(SimpleGet);
            return await ReadAllAsync(socket);
        }
        catch (SocketException e) when (IsClosed(e))
        {
            return "";
        }
    }

    private static bool IsClosed(SocketException e) =>
        e.SocketErrorCode is SocketError.ConnectionReset or SocketError.Shutdown;

    private static async Task<string> ReadAllAsync(Socket socket)
    {
        using var timeLimit = new CancellationTokenSource(TimeLimit);
        var text = new StringBuilder();
        var buffer = new byte[4096];
        try
        {
            int count;
            while ((count = await socket.ReceiveAsync(buffer, timeLimit.Token)) > 0)
            {
                text.Append(Encoding.ASCII.GetString(buffer, 0, count));
            }
        }
        catch (SocketException e) when (IsClosed(e))
        {
            // An aborted connection may end in either way.
        }

        return text.ToString();
    }

    private sealed class Server(WebApplication app) : IAsyncDisposable
    {
        public Uri Url => new(app.Urls.Single());

        public IPEndPoint Address => new(IPAddress.Loopback, Url.Port);

        public static async Task<Server> StartAsync(
            IPEndPoint? address = null,
            TimeSpan? peekTimeout = null,
            int? undecidedMax = null)
        {
            RequestDelegate serve = static context => context.Response.WriteAsync($"{context.Request.Scheme} {context.Request.Protocol}");
            var split = new ProtocolSplit
            {
                PeekTimeout = peekTimeout ?? TimeSpan.FromSeconds(30),
                UndecidedMax = undecidedMax ?? 100,
                Http2 = ClientApi.NewHttp2(new NodeOptions(), new NodeMetrics(), serve, NullLogger.Instance),
            };
            var builder = WebApplication.CreateSlimBuilder();
            builder.Logging.ClearProviders();
            builder.WebHost.ConfigureKestrel(options => options.Listen(address ?? new IPEndPoint(IPAddress.Loopback, 0), listen =>
            {
                listen.Protocols = HttpProtocols.Http1;
                listen.Use(split.Begin);
                listen.Use(split.End);
            }));
            var app = builder.Build();
            app.Run(serve);
            try
            {
                await app.StartAsync();
            }
            catch
            {
                await app.DisposeAsync();
                throw;
            }

            return new Server(app);
        }

        public async Task<Socket> ConnectAsync()
        {
            var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
            await socket.ConnectAsync(Address);
            return socket;
        }

        public ValueTask DisposeAsync() => app.DisposeAsync();
    }
}
