using System.Threading.Channels;
using Google.Protobuf;
using Kv.Common.Protos;
using Kv.Node.Api.Auth;
using Kv.Node.Api.Watch;
using Xunit;

namespace Kv.Node.Tests.Watch;

/// <summary>A watch stream with the test as both client and server.</summary>
internal sealed class WatchSession : IAsyncDisposable
{
    public static readonly TimeSpan TimeLimit = Eventually.TimeLimit;

    private readonly Channel<WatchRequest> _requests = Channel.CreateUnbounded<WatchRequest>();
    private readonly CancellationTokenSource _ended = new();
    private readonly ServerWatchStream _stream;
    private readonly Task _running;

    public WatchSession(WatchFixture fixture)
    {
        _stream = new ServerWatchStream(fixture.Hub, fixture.Settings, WatchFixture.Header, Writer, CallIdentity.Node);
        _running = _stream.RunAsync(new TestReader<WatchRequest>(_requests.Reader), _ended.Token);
    }

    public TestWriter Writer { get; } = new();

    public Task Running => _running;

    /// <summary>The number and size of the queued changes.</summary>
    public (int Rows, long Bytes) Pending => _stream.Pending;

    public void Send(WatchCreateRequest create) => Assert.True(
        _requests.Writer.TryWrite(new WatchRequest { CreateRequest = create }));

    public void Cancel(long id) => Assert.True(
        _requests.Writer.TryWrite(new WatchRequest { CancelRequest = new WatchCancelRequest { WatchId = id } }));

    public void RequestProgress() => Assert.True(
        _requests.Writer.TryWrite(new WatchRequest { ProgressRequest = new WatchProgressRequest() }));

    /// <summary>Waits until the stream has received all requests, although it may not have processed them.</summary>
    public async Task WaitForReceiptAsync()
    {
        // The stream reads requests in order: if it has this one, it also has the earlier ones.
        Cancel(long.MaxValue);
        await Eventually.Holds(() => _requests.Reader.Count == 0, "the stream takes all requests");
    }

    /// <summary>Ends a progress interval. The resulting notifications are sent before the responses to later requests.</summary>
    public async Task EndProgressIntervalAsync()
    {
        _stream.OnProgressInterval();
        await Eventually.Holds(() => !_stream.IsProgressDue, "the stream notices the end of the interval");
    }

    public void EndRequests() => _requests.Writer.Complete();

    /// <summary>Creates a watcher and reads the response.</summary>
    public async Task<WatchResponse> CreateAsync(
        string key,
        string end = "",
        long start = 0,
        Action<WatchCreateRequest>? more = null)
    {
        var create = new WatchCreateRequest
        {
            Key = ByteString.CopyFromUtf8(key),
            RangeEnd = ByteString.CopyFromUtf8(end),
            StartRevision = start,
        };
        more?.Invoke(create);
        Send(create);
        var created = await NextAsync();
        Assert.True(created.Created);
        return created;
    }

    public async Task<WatchResponse> NextAsync()
    {
        using var timeLimit = new CancellationTokenSource(TimeLimit);
        return await Writer.Responses.ReadAsync(timeLimit.Token);
    }

    /// <summary>Reads the next events, which may be in several responses.</summary>
    public async Task<List<Event>> EventsAsync(int count)
    {
        var events = new List<Event>();
        while (events.Count < count)
        {
            var response = await NextAsync();
            events.AddRange(response.Events);
            Assert.NotEmpty(response.Events);
            Assert.True(response.Header.Revision >= events[^1].Kv.ModRevision);
        }

        Assert.Equal(count, events.Count);
        return events;
    }

    /// <summary>Checks that no response is pending: the next one must belong to a new watcher that is canceled
    /// immediately.</summary>
    public async Task AssertSilentAsync()
    {
        Send(new WatchCreateRequest { Key = ByteString.CopyFromUtf8("silence"), StartRevision = -1 });
        var next = await NextAsync();
        Assert.True(next.Created && next.Canceled, $"expected silence, got {next}");
    }

    public async ValueTask DisposeAsync()
    {
        await _ended.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => _running.WaitAsync(TimeLimit));
        _stream.Dispose();
        _ended.Dispose();
    }
}
