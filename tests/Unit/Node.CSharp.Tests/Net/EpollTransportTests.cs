// Tests the behavior of connections for upper layers, regardless of what the other side does.
using System.Buffers;
using System.IO.Pipelines;
using System.Net;
using System.Net.Sockets;
using Kv.Node.Net;
using Kv.Node.Platform.Threads;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Kv.Node.Tests.Net;

[Trait("Needs", "linux")]
public sealed class EpollTransportTests : IAsyncLifetime
{
    private IConnectionListener _listener = null!;

    public async ValueTask InitializeAsync() =>
        _listener = await new EpollTransport(
                Microsoft.Extensions.Options.Options.Create(new SocketTransportOptions()), new TransportMemoryPool(),
                DescriptorReserve.Create(isInternal: false), NullLogger<EpollTransport>.Instance)
            .BindAsync(new IPEndPoint(IPAddress.Loopback, 0));

    public async ValueTask DisposeAsync() => await _listener.DisposeAsync();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Much_arrives_whole_both_ways_though_each_side_lets_the_other_wait(bool isDirect)
    {
        var sent = new byte[20_000_000];
        new Random(1).NextBytes(sent);
        var (client, server) = await ConnectAsync();
        if (isDirect)
        {
            server.Features.Get<ReceivingScheduler>()!.GoDirect();
        }

        var echoing = EchoAsync(server);
        var sending = Task.Run(async () =>
        {
            await client.SendAsync(sent);
            client.Shutdown(SocketShutdown.Send);
        });
        // When all buffers are full, no more data is transferred.
        await Eventually.Holds(() => client.Available > 0, "an echo");

        var received = new MemoryStream();
        await new NetworkStream(client).CopyToAsync(received);

        await sending.WaitAsync(Eventually.TimeLimit);
        await echoing.WaitAsync(Eventually.TimeLimit);
        Assert.True(received.ToArray().AsSpan().SequenceEqual(sent));
    }

    [Fact]
    public async Task An_end_that_comes_with_the_last_bytes_is_noticed()
    {
        for (var i = 0; i < 300; i++)
        {
            var (client, server) = await ConnectAsync();
            client.Send([1, 2, 3]);
            client.Dispose();

            Assert.Equal(3, await CountAsync(server.Transport.Input).WaitAsync(Eventually.TimeLimit));
            await server.DisposeAsync();
        }
    }

    /// <summary>A read stops at urgent data, and epoll does not report the data after it again.</summary>
    [Fact]
    public async Task What_follows_urgent_data_is_read()
    {
        for (var i = 0; i < 100; i++)
        {
            var (client, server) = await ConnectAsync();
            client.NoDelay = true;
            client.Send([1, 2]);
            client.Send([3], SocketFlags.OutOfBand);
            client.Send([4, 5]);

            var read = await server.Transport.Input.ReadAtLeastAsync(4).AsTask().WaitAsync(Eventually.TimeLimit);
            Assert.Equal([1, 2, 4, 5], read.Buffer.ToArray());
            client.Dispose();
            await server.DisposeAsync();
        }
    }

    [Fact]
    public async Task Who_does_not_read_hears_that_the_client_has_left()
    {
        var (client, server) = await ConnectAsync();
        var left = new TaskCompletionSource();
        await using var leaving = server.ConnectionClosed.Register(left.SetResult);

        client.Dispose();

        await left.Task.WaitAsync(Eventually.TimeLimit);
        await server.DisposeAsync();
    }

    [Fact]
    public async Task A_connection_that_the_client_breaks_fails_the_reader_and_ends_the_writer()
    {
        var (client, server) = await ConnectAsync();
        var reading = server.Transport.Input.ReadAsync().AsTask();

        client.Close(timeout: 0);

        await Assert.ThrowsAsync<ConnectionResetException>(() => reading.WaitAsync(Eventually.TimeLimit));
        await Eventually.Holds(async () => (await server.Transport.Output.WriteAsync(new byte[100])).IsCompleted, "the end");
        await server.DisposeAsync();
    }

    [Fact]
    public async Task A_writer_who_finds_a_broken_connection_first_leaves_the_reader_the_same_reason()
    {
        var (client, server) = await ConnectAsync();
        client.Close(timeout: 0);
        await Eventually.Holds(async () => (await server.Transport.Output.WriteAsync(new byte[100])).IsCompleted, "the end");

        await Assert.ThrowsAsync<ConnectionResetException>(() => server.Transport.Input.ReadAsync().AsTask().WaitAsync(Eventually.TimeLimit));
        await server.DisposeAsync();
    }

    [Fact]
    public async Task An_aborted_connection_breaks_for_both_sides()
    {
        var (client, server) = await ConnectAsync();
        var reading = server.Transport.Input.ReadAsync().AsTask();

        server.Abort(new ConnectionAbortedException("enough"));

        Assert.Equal("enough", (await Assert.ThrowsAsync<ConnectionAbortedException>(() => reading.WaitAsync(Eventually.TimeLimit))).Message);
        await server.DisposeAsync();
        Assert.Equal(SocketError.ConnectionReset, Assert.Throws<SocketException>(() => client.Receive(new byte[1])).SocketErrorCode);
    }

    [Fact]
    public async Task An_orderly_end_loses_nothing_that_was_written()
    {
        var (client, server) = await ConnectAsync();
        await server.Transport.Output.WriteAsync(new byte[50_000]);
        await server.DisposeAsync();

        var received = new MemoryStream();
        await new NetworkStream(client).CopyToAsync(received).WaitAsync(Eventually.TimeLimit);

        Assert.Equal(50_000, received.Length);
    }

    [Fact]
    public async Task Once_it_listens_no_more_nobody_is_accepted()
    {
        var accepting = _listener.AcceptAsync().AsTask();

        await _listener.UnbindAsync();

        Assert.Null(await accepting.WaitAsync(Eventually.TimeLimit));
    }

    private static async Task EchoAsync(ConnectionContext server)
    {
        await server.Transport.Input.CopyToAsync(server.Transport.Output);
        await server.DisposeAsync();
    }

    private static async Task<long> CountAsync(PipeReader input)
    {
        var all = new MemoryStream();
        await input.CopyToAsync(all);
        return all.Length;
    }

    private async Task<(Socket Client, ConnectionContext Server)> ConnectAsync()
    {
        var client = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await client.ConnectAsync(_listener.EndPoint);
        return (client, (await _listener.AcceptAsync())!);
    }
}
