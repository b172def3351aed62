using System.IO.Compression;
using Kv.Node.Api.Budgets;
using Kv.Node.Api.Grpc;
using Kv.Node.Api.Http2;
using Kv.Node.Protocol;
using Kv.Node.Tests.Leases;
using Xunit;
using static Kv.Node.Doubles.FrameBytes;

namespace Kv.Node.Tests.Http2;

/// <summary>Tests how requests wait for memory. The budget has room for one large request in each of its
/// shares.</summary>
public sealed class UploadBudgetTests
{
    private const int Small = RequestBudget.SmallBytes;
    private const int Large = Http2Harness.MessageBytesMax;

    private static readonly byte[] Start = Message(new byte[Large])[..Small];

    private readonly ManualClock _clock = new();
    private RequestIntake _intake;

    public UploadBudgetTests() => _intake = NewIntake();

    [Fact]
    public async Task A_stalled_upload_ends_only_once_another_request_waits_for_its_memory()
    {
        using var stalled = await AdmitAsync(Sender.User);
        _clock.Advance(2 * UploadPace.DelayMax);
        Assert.False(stalled.Stalled.IsCancellationRequested);

        var waiting = AdmitAsync(Sender.User);
        _clock.Advance(TimeSpan.FromSeconds(1));

        Assert.True(stalled.Stalled.IsCancellationRequested);
        Assert.False(waiting.IsCompleted);
        stalled.Dispose();
        (await waiting.WaitAsync(Eventually.TimeLimit)).Dispose();
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task An_upload_waits_for_a_lagging_disk_but_not_for_ever(bool catchesUp)
    {
        var isLagging = true;
        var budget = new RequestBudget(1L << 30, Large, _clock, new()) { IsDiskLagging = () => isLagging };
        var waiting = budget.AdmitAsync(Sender.User, Large, default).AsTask();
        Assert.False(waiting.IsCompleted);

        isLagging = !catchesUp;
        _clock.Advance(catchesUp ? TimeSpan.FromSeconds(1) : MemoryBudget.WaitMax);

        (await waiting.WaitAsync(Eventually.TimeLimit)).Dispose();
    }

    [Fact]
    public async Task The_number_of_waiting_requests_has_a_limit()
    {
        using var first = await AdmitAsync(Sender.Guest);

        var others = Enumerable.Range(0, 100).Select(_ => AdmitAsync(Sender.Guest)).ToList();

        Assert.False(others[0].IsCompleted);
        Assert.Contains("too many requests", others[^1].Exception?.InnerException?.Message);
    }

    [Fact]
    public async Task A_complete_request_keeps_its_memory_and_the_wait_for_it_has_an_end()
    {
        using var complete = await AdmitAsync(Sender.User);
        complete.Complete();
        var waiting = AdmitAsync(Sender.User);

        _clock.Advance(MemoryBudget.WaitMax);

        Assert.False(complete.Stalled.IsCancellationRequested);
        var refusal = await Assert.ThrowsAsync<EtcdException>(() => waiting.WaitAsync(Eventually.TimeLimit));
        Assert.Equal(EtcdErrors.TooManyRequests.Message, refusal.Message);
    }

    [Fact]
    public async Task Guests_block_neither_users_nor_logins()
    {
        using var guest = await AdmitAsync(Sender.Guest);

        Assert.False(AdmitAsync(Sender.Guest).IsCompleted);
        Assert.True(AdmitAsync(Sender.User).IsCompletedSuccessfully);
        Assert.True(AdmitAsync(Sender.Login).IsCompletedSuccessfully);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_large_message_gets_a_window_only_with_its_memory(bool isStream)
    {
        var other = await AdmitAsync(Sender.User);
        await using var client = await StartAsync(long.MaxValue);

        await client.SendAsync(Headers(1, isStream ? StreamBlock : CallBlock), Data(1, Start), Call(3, 7));

        Assert.Equal(0, Http2Harness.Returned(await client.TakeAllAsync(), 1));
        Assert.Single(client.Received(3).Messages);
        other.Dispose();
        await Eventually.Holds(
            async () => Http2Harness.Returned(await client.TakeAllAsync(), 1) > 0, "the window is enlarged");
    }

    [Fact]
    public async Task Too_many_waiting_uploads_are_refused_but_a_small_request_in_parts_is_not()
    {
        using var other = await AdmitAsync(Sender.User);
        await using var client = await StartAsync(earlyBytes: 4 * Small);
        // The connection has four windows of its own, and large requests may use three more.
        for (var id = 1; id <= 15; id += 2)
        {
            await client.SendAsync(Headers(id, CallBlock), Data(id, Start));
        }

        var small = Message([7]);
        await client.SendAsync(Headers(17, CallBlock), Data(17, small[..3]));
        await client.SendAsync(Of(FrameType.Data, FrameFlags.EndStream, 17, small.AsSpan(3)));

        Assert.Contains("too many requests", string.Join(' ', (await client.ReplyAsync(15)).Headers));
        Assert.Single((await client.ReplyAsync(17)).Messages);
        Assert.False(client.Received(13).IsOver);
    }

    /// <summary>The refusal also cancels the wait for memory, which continues on another thread.</summary>
    [Fact]
    public async Task A_refused_upload_gets_the_reason_and_not_a_cancellation()
    {
        for (var round = 0; round < 300; round++)
        {
            // The cancelled waits of earlier rounds may still be queued, and would fill a shared queue.
            _intake = NewIntake();
            using var other = await AdmitAsync(Sender.User);
            await using var client = await StartAsync(earlyBytes: 0);
            for (var id = 1; id <= 19; id += 2)
            {
                await client.SendAsync(Headers(id, CallBlock), Data(id, Start));
                if (id > 7)
                {
                    var reply = await client.ReplyAsync(id);
                    Assert.Contains("too many requests", string.Join(' ', reply.Headers));
                }
            }
        }
    }

    [Fact]
    public async Task A_compressed_request_waits_if_its_content_is_large()
    {
        var other = await AdmitAsync(Sender.User);
        await using var client = await StartAsync(long.MaxValue);
        var block = BlockOf(StubRpc.CallPath, ("grpc-encoding", "gzip"));

        await client.SendAsync(Headers(1, block), Compressed(1, Large), Headers(3, block), Compressed(3, 10));

        Assert.Contains("grpc-status: 0", string.Join(' ', (await client.ReplyAsync(3)).Headers));
        Assert.False(client.Received(1).IsOver);
        other.Dispose();
        Assert.Contains("grpc-status: 0", string.Join(' ', (await client.ReplyAsync(1)).Headers));
    }

    private static byte[] Headers(int stream, byte[] block) =>
        Of(FrameType.Headers, FrameFlags.EndHeaders, stream, block);

    private static byte[] Data(int stream, byte[] bytes) =>
        Of(FrameType.Data, FrameFlags.None, stream, bytes);

    private static byte[] Compressed(int stream, int bytes)
    {
        using var content = new MemoryStream();
        using (var packing = new GZipStream(content, CompressionLevel.Optimal))
        {
            packing.Write(new byte[bytes]);
        }

        return Of(FrameType.Data, FrameFlags.EndStream, stream, [1, .. Message(content.ToArray())[1..]]);
    }

    private RequestIntake NewIntake() => TestIntake.Of(Large, memoryBytes: 6 * 4 * Large, _clock);

    private Task<Upload> AdmitAsync(Sender sender) =>
        _intake.Budget.AdmitAsync(sender, Large, default).AsTask();

    private Task<Http2Harness> StartAsync(long earlyBytes) =>
        Http2Harness.StartAsync(
            new() { Intake = _intake, StreamWindow = Small, EarlyBytes = new(earlyBytes) });
}
