using System.Threading.Channels;
using Grpc.Core;
using Kv.Common.Protos;
using Kv.Node.Api.Responses;

namespace Kv.Node.Api.Lease;

/// <summary>One LeaseKeepAlive stream. Responds to renewals in the order of the requests, while later ones are already on their
/// way to the leader. For an unknown lease, the response contains a time to live of 0 instead of an error.</summary>
/// <param name="renew">Renews a lease, and returns the granted seconds; 0 if the lease does not exist.</param>
internal sealed class KeepAliveStream(
    Func<long, CancellationToken, Task<long>> renew,
    ResponseHeaders headers,
    IAsyncStreamReader<LeaseKeepAliveRequest> requests,
    IAsyncStreamWriter<LeaseKeepAliveResponse> responses)
{
    /// <summary>Maximum number of renewals in progress.</summary>
    private const int RenewalsMax = 256;

    private static readonly WriteOptions Buffered = new(WriteFlags.BufferHint);

    private readonly Channel<(long Id, Task<long> Ttl)> _renewals = Channel.CreateBounded<(long, Task<long>)>(
        // If a renewal completes synchronously, the same thread also writes its response.
        new BoundedChannelOptions(RenewalsMax) { SingleReader = true, SingleWriter = true, AllowSynchronousContinuations = true });

    /// <summary>Number of renewals whose response has not been written.</summary>
    private int _unanswered;

    /// <summary>Serves the stream until its requests end.</summary>
    public async Task RunAsync(CancellationToken token)
    {
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(token);
        var reading = ReadAsync(ended.Token);
        try
        {
            await foreach (var (id, renewal) in _renewals.Reader.ReadAllAsync(token))
            {
                var ttl = await renewal;
                // Send completed responses together.
                await RespondAsync(id, ttl, _renewals.Reader.TryPeek(out var next) && next.Ttl.IsCompleted, token);
                Interlocked.Decrement(ref _unanswered);
            }
        }
        finally
        {
            await ended.CancelAsync();
            await reading;
        }
    }

    /// <summary>Starts renewals as requests arrive, and passes errors to the response loop through the channel.</summary>
    private async Task ReadAsync(CancellationToken token)
    {
        Exception? fault = null;
        try
        {
            while (await requests.MoveNext(token))
            {
                var id = requests.Current.ID;
                var renewal = renew(id, token);
                if (renewal.IsCompletedSuccessfully && Volatile.Read(ref _unanswered) == 0)
                {
                    await RespondAsync(id, renewal.Result, isFollowed: false, token);
                    continue;
                }

                Interlocked.Increment(ref _unanswered);
                await _renewals.Writer.WriteAsync((id, renewal), token);
            }
        }
        // The response loop throws this error.
        catch (Exception error)
        {
            fault = error;
        }

        _renewals.Writer.Complete(fault);
    }

    private Task RespondAsync(long id, long ttl, bool isFollowed, CancellationToken token)
    {
        responses.WriteOptions = isFollowed ? Buffered : null;
        return responses.WriteAsync(new LeaseKeepAliveResponse { Header = headers.Now(), ID = id, TTL = ttl }, token);
    }
}
