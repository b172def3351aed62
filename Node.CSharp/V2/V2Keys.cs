using System.Diagnostics;
using System.Text;
using Kv.Core.V2;
using Kv.Node.Api.Budgets;
using Kv.Node.Api.Http;
using Kv.Node.Engine.Clocks;
using Kv.Node.Engine.Quotas;
using Kv.Node.Engine.Replication;
using Kv.Node.Protocol;
using Kv.Node.V2.Auth;

namespace Kv.Node.V2;

/// <summary>Serves <c>/v2/keys</c>. Reads use the published state, writes go through the log, and watches use the hub.</summary>
internal sealed class V2Keys(
    ReplicatedStore store,
    V2WatchHub hub,
    V2History history,
    V2ReadCounts counts,
    V2Responses responses,
    V2Access access,
    ClusterClock clock,
    IHostApplicationLifetime lifetime)
{
    public static ReadOnlySpan<byte> Prefix => "/v2/keys"u8;

    /// <summary>Serves a request independently of the rest of the v2 API, for the discovery registry.</summary>
    public Task ServeAsync(HttpContext context) =>
        V2Target.Of(context) is { } target && target.CleanLocation() is null && target.IsUnder(Prefix)
            ? ServeAsync(context, target)
            : TextResponses.ErrorAsync(context.Response, StatusCodes.Status400BadRequest, "400 Bad Request");

    public async Task ServeAsync(HttpContext context, V2Target target)
    {
        if (await V2Responses.RefuseUnlessAsync(context, "HEAD", "GET", "PUT", "POST", "DELETE"))
        {
            return;
        }

        responses.SetCluster(context.Response);
        var started = Stopwatch.GetTimestamp();
        var method = "";
        try
        {
            var key = Encoding.UTF8.GetString(target.Path.AsSpan(Prefix.Length));
            UploadStream.Of(context)?.IdentifySender = () => FindSenderAsync(context, key);
            var form = await V2Form.ReadAsync(context.Request, target.Query, context.RequestAborted);
            var call = V2KeysRequest.Parse(context.Request.Method, target.After(Prefix.Length), form);
            var isWrite = !HttpMethods.IsGet(context.Request.Method) && !HttpMethods.IsHead(context.Request.Method);
            if (!await access.MayUseKeyAsync(context, key, call.IsRecursive, isWrite))
            {
                throw new V2Exception(new V2Error(V2Code.Unauthorized, Encoding.UTF8.GetBytes(V2Access.Refusal), 0));
            }

            if (V2Reserved.Contains(call.Path))
            {
                throw new V2Exception(new V2Error(V2Code.KeyNotFound, call.Path, store.State.V2.Index));
            }

            method = call.IsQuorum && !isWrite ? "QGET" : context.Request.Method;
            V2Metrics.CountReceived(method);
            await ServeAsync(context, call);
            if (!call.IsWait)
            {
                V2Metrics.CountSucceeded(method, started);
            }

            return;
        }
        catch (V2Exception error)
        {
            await V2Responses.WriteErrorAsync(context, error.Error);
        }
        catch (EtcdException failure)
        {
            await V2Responses.WriteErrorAsync(context, failure);
        }

        if (method.Length > 0)
        {
            V2Metrics.CountFailed(method, context.Response.StatusCode);
        }
    }

    private async ValueTask<Sender> FindSenderAsync(HttpContext context, string key)
    {
        var mayWrite = await access.MayUseKeyAsync(context, key, isRecursive: false, isWrite: true);
        var isGuest = store.State.Auth.IsEnabled && V2Access.ClaimedName(context) is null;
        return mayWrite && !isGuest ? Sender.User : Sender.Guest;
    }

    private Task ServeAsync(HttpContext context, V2KeysRequest call)
    {
        var method = context.Request.Method;
        return method switch
        {
            _ when HttpMethods.IsHead(method) => ReadAsync(context, call, isQuorum: false),
            _ when !HttpMethods.IsGet(method) => WriteAsync(context, call),
            // In etcd, a quorum read goes through the log and therefore cannot wait.
            _ when call.IsWait && !call.IsQuorum => WatchAsync(context, call),
            _ => ReadAsync(context, call, call.IsQuorum),
        };
    }

    private async Task ReadAsync(HttpContext context, V2KeysRequest call, bool isQuorum)
    {
        var state = isQuorum ? await store.ReadAsync(context.RequestAborted) : store.State;
        var (error, node) = state.V2.Find(call.Path);
        counts.Count(error is null);
        V2Metrics.CountRead(call.IsRecursive, error is null);
        if (error is not null)
        {
            throw new V2Exception(error);
        }

        var json = new V2Json();
        var nowNs = clock.GetUtcNow().ToUnixTimeNanoseconds();
        new V2Listing(json, call.IsRecursive, nowNs).Write(call.Path, node);
        responses.SetIndexes(context.Response, state.V2.Index, state);
        await V2Responses.WriteAsync(context, StatusCodes.Status200OK, json.Written);
    }

    private async Task WriteAsync(HttpContext context, V2KeysRequest call)
    {
        await history.ShortenIfDueAsync().WaitAsync(context.RequestAborted);
        var request = call.ToWrite(context.Request.Method, clock.GetUtcNow());
        var reply = await store.WriteV2Async(request, context.RequestAborted);
        if (reply.Error is not null)
        {
            throw new V2Exception(reply.Error);
        }

        var json = new V2Json();
        json.Event(
            reply.Event,
            withNodes: !call.NoValueOnSuccess
                || reply.Event.Action is V2Action.Delete or V2Action.CompareAndDelete);
        responses.SetIndexes(context.Response, reply.Index, store.State);
        var status = reply.Event.IsCreation ? StatusCodes.Status201Created : StatusCodes.Status200OK;
        await V2Responses.WriteAsync(context, status, json.Written);
    }

    private async Task WatchAsync(HttpContext context, V2KeysRequest call)
    {
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(
            context.RequestAborted, lifetime.ApplicationStopping);
        var watcher = hub.Watch(call.Path, call.IsRecursive, call.IsStream, call.WaitIndex);
        try
        {
            responses.SetIndexes(context.Response, watcher.StartIndex, store.State);
            // Send the headers immediately, so that the client knows that the watch has started.
            await context.Response.Body.FlushAsync(ending.Token);
            while (await watcher.NextAsync(ending.Token) is { } change)
            {
                var json = new V2Json();
                json.Event(change, withNodes: true);
                await context.Response.Body.WriteAsync(json.Written, ending.Token);
                await context.Response.Body.FlushAsync(ending.Token);
                if (!call.IsStream)
                {
                    return;
                }
            }
        }
        catch (OperationCanceledException) when (ending.IsCancellationRequested)
        {
            // The client has disconnected, or the node is shutting down.
        }
        finally
        {
            hub.Remove(watcher);
        }
    }
}
