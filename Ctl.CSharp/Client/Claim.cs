using System.Text;
using Google.Protobuf;
using Kv.Node.Protos;

namespace Kv.Ctl.Client;

/// <summary>A key in the queue of a lock or election. The oldest key is the holder.</summary>
/// <remarks>The server's Lock and Campaign calls use the same keys, but cannot be resumed after a lost connection: the abandoned
/// call may still delete the key.</remarks>
internal sealed class Claim(Connection connection, Session session, ByteString name)
{
    private long _created;

    public ByteString Key { get; } = Append(name, $"/{session.Id:x}");

    /// <summary>Joins the queue, and waits until the claim is the oldest.</summary>
    /// <returns>The key, read at a revision at which it is the holder; null if the claim was lost.</returns>
    public async Task<RangeResponse?> AcquireAsync(ByteString value, CancellationToken stop)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(stop, session.Lost);
        try
        {
            await JoinAsync(value, end.Token);
            var previous = new RangeRequest
            {
                Key = Append(name, "/"),
                RangeEnd = Append(name, "0"),
                MaxCreateRevision = _created - 1,
                SortTarget = RangeRequest.Types.SortTarget.Create,
                SortOrder = RangeRequest.Types.SortOrder.Descend,
                Limit = 1,
            };
            while (true)
            {
                var before = await ReadAsync(previous, end.Token);
                var own = await ReadOwnAsync(end.Token);
                if (own is null || before.Kvs.Count == 0)
                {
                    return own;
                }

                await WatchAsync([before.Kvs[0].Key, Key], before.Header.Revision, end.Token);
            }
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            return null;
        }
    }

    /// <summary>Waits until the key is deleted or the lease may have expired.</summary>
    /// <exception cref="CtlException">The server denies access to the key, so a loss would go unnoticed.</exception>
    public async Task WhenLostAsync(CancellationToken stop)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(stop, session.Lost);
        try
        {
            while (await ReadOwnAsync(end.Token) is { } own)
            {
                await WatchAsync([Key], own.Header.Revision, end.Token);
            }
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            // The session is lost.
        }
    }

    /// <summary>Returns whether the cluster confirms the claim before the lease runs out.</summary>
    public async Task<bool> ExistsAsync()
    {
        try
        {
            return await ReadOwnAsync(session.Lost) is not null;
        }
        catch (OperationCanceledException)
        {
            return false;
        }
    }

    private async Task JoinAsync(ByteString value, CancellationToken stop)
    {
        var request = new TxnRequest
        {
            Compare = { new Compare { Key = Key, Target = Compare.Types.CompareTarget.Create, CreateRevision = 0 } },
            Success = { new RequestOp { RequestPut = new PutRequest { Key = Key, Value = value, Lease = session.Id } } },
            Failure = { new RequestOp { RequestRange = new RangeRequest { Key = Key } } },
        };
        var response = await Retry.UntilAsync(() => connection.WriteAsync(connection.Kv.TxnAsync, request), stop);
        _created = response.Succeeded ? response.Header.Revision : response.Responses[0].ResponseRange.Kvs[0].CreateRevision;
    }

    /// <summary>Returns null if the key was deleted. One that was created again has another place in the queue.</summary>
    private async Task<RangeResponse?> ReadOwnAsync(CancellationToken stop) =>
        await ReadAsync(new RangeRequest { Key = Key }, stop) is { Kvs: [var row] } own && row.CreateRevision == _created ? own : null;

    private Task<RangeResponse> ReadAsync(RangeRequest request, CancellationToken stop) =>
        Retry.UntilAsync(() => connection.ReadAsync(connection.Kv.RangeAsync, request), stop);

    /// <summary>Waits until one of the keys may have changed after a revision.</summary>
    private async Task WatchAsync(ByteString[] keys, long revision, CancellationToken stop)
    {
        using var done = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var first = await Task.WhenAny(keys.Select(key => Retry.UntilAsync(
            () => new WatchStream(connection, new WatchCreateRequest { Key = key, StartRevision = revision + 1 })
                .ReadAsync(done.Token).FirstAsync(done.Token).AsTask(),
            done.Token)));
        await done.CancelAsync();
        if ((await first).Canceled)
        {
            await Task.Delay(Retry.Pause, stop);
        }
    }

    private static ByteString Append(ByteString name, string suffix) => ByteString.CopyFrom([.. name.Span, .. Encoding.UTF8.GetBytes(suffix)]);
}
