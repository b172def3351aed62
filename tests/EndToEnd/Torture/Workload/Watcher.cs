using Checking;
using Etcdserverpb;
using Grpc.Core;
using WatchRequest = Checking.WatchRequest;
using WatchResponse = Checking.WatchResponse;

namespace Torture.Workload;

/// <summary>Watches keys and records all responses.</summary>
internal sealed class Watcher(WorkloadContext context, Random random)
{
    private long _seen;

    /// <summary>The revision up to which all events have been received.</summary>
    public long Seen => Interlocked.Read(ref _seen);

    /// <summary>Watches all keys from a revision on, using one endpoint after another.</summary>
    public async Task FollowAsync(long from, CancellationToken end)
    {
        _seen = from - 1;
        while (!end.IsCancellationRequested)
        {
            using var moving = CancellationTokenSource.CreateLinkedTokenSource(end);
            moving.CancelAfter(TimeSpan.FromSeconds(random.Next(2, 20)));
            await WatchAsync(new WatchRequest(KeyRange.All, Seen + 1, PrevKv: random.Next(2) == 0), context.Any(random), moving.Token);
            await Task.Delay(50, CancellationToken.None);
        }
    }

    /// <summary>Watches random keys, sometimes from past revisions.</summary>
    public async Task WatchRandomKeysAsync(CancellationToken end)
    {
        while (!end.IsCancellationRequested)
        {
            using var ending = CancellationTokenSource.CreateLinkedTokenSource(end);
            ending.CancelAfter(random.Next(8_000));
            var keys = random.Next(3) switch
            {
                0 => KeyRange.All,
                1 => KeyRange.Prefix($"k{random.Next(6)}"),
                _ => new KeyRange($"k{random.Next(60):d2}"),
            };
            var from = random.Next(2) == 0 ? 0 : Math.Max(1, context.Seen - random.Next(1_000));
            var filter = random.Next(6);
            await WatchAsync(
                new WatchRequest(keys, from, filter == 0, filter == 1, random.Next(2) == 0), context.Any(random), ending.Token);
            await Task.Delay(50, CancellationToken.None);
        }
    }

    private async Task WatchAsync(WatchRequest request, Endpoint endpoint, CancellationToken end)
    {
        var watch = context.History.Watch(request, WorkloadContext.Now, endpoint.Name);
        try
        {
            using var call = endpoint.Client.Watch.Watch(cancellationToken: end);
            await call.RequestStream.WriteAsync(new Etcdserverpb.WatchRequest { CreateRequest = Create(request) }, end);
            using var asking = CancellationTokenSource.CreateLinkedTokenSource(end);
            var progress = AskForProgressAsync(call.RequestStream, asking.Token);
            try
            {
                while (await call.ResponseStream.MoveNext(end) && Receive(watch, call.ResponseStream.Current))
                {
                }
            }
            finally
            {
                await asking.CancelAsync();
                await progress;
            }
        }
        catch (Exception e) when (Caller.IsBroken(e))
        {
            // The connection failed, or it is time to use the next endpoint.
            await endpoint.Client.RenewLoginAsync(e);
        }
    }

    private static WatchCreateRequest Create(WatchRequest request)
    {
        var create = new WatchCreateRequest
        {
            Key = MessageMapping.Bytes(request.Keys.Key),
            RangeEnd = MessageMapping.Bytes(request.Keys.End),
            StartRevision = request.StartRevision,
            PrevKv = request.PrevKv,
            ProgressNotify = true,
            Fragment = true,
        };
        if (request.NoPut)
        {
            create.Filters.Add(WatchCreateRequest.Types.FilterType.Noput);
        }

        if (request.NoDelete)
        {
            create.Filters.Add(WatchCreateRequest.Types.FilterType.Nodelete);
        }

        return create;
    }

    private async Task AskForProgressAsync(IClientStreamWriter<Etcdserverpb.WatchRequest> requests, CancellationToken end)
    {
        try
        {
            while (context.AsksForProgress)
            {
                await Task.Delay(random.Next(300, 1_500), end);
                await requests.WriteAsync(new Etcdserverpb.WatchRequest { ProgressRequest = new WatchProgressRequest() }, end);
            }
        }
        catch (Exception e) when (Caller.IsBroken(e))
        {
            // The watch has ended.
        }
    }

    /// <returns>False if the server canceled the watch.</returns>
    private bool Receive(WatchRecord watch, Etcdserverpb.WatchResponse response)
    {
        if (response is { Created: true, Canceled: true, CompactRevision: 0 })
        {
            throw new RpcException(new Status(StatusCode.PermissionDenied, response.CancelReason));
        }

        if (response.Created)
        {
            context.History.Created(watch, response.Header.Revision);
            return true;
        }

        var received = new WatchResponse(
            response.Header.Revision, [.. response.Events.Select(MessageMapping.Of)], response.Fragment, response.Canceled, response.CompactRevision);
        context.History.Receive(watch, received, WorkloadContext.Now);
        if (received.Canceled)
        {
            // Events of compacted revisions will not arrive anymore.
            _seen = Math.Max(_seen, received.CompactRevision - 1);
            return false;
        }

        if (!received.Fragment)
        {
            _seen = Math.Max(_seen, received.IsProgress ? received.Revision : received.Events[^1].Row.ModRevision);
        }

        return true;
    }
}
