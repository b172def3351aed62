using System.Text.Json;
using Grpc.Core;
using Kv.Client.Core.Changes;
using Kv.Client.Core.Host;
using Kv.Node.Api.Auth;
using Kv.Node.Api.Grpc;
using Kv.Node.Api.Http;
using Kv.Node.Api.Json;
using Kv.Node.Engine.Replication;
using Kv.Node.Net;
using Kv.Node.Platform.Threads;
using Kv.Node.Protocol;

namespace Kv.Node.Console.Changes;

/// <summary>Serves the console's requests to preview and to apply a change of keys, to export keys, and
/// to read an exported file.</summary>
internal sealed class ChangeEndpoint(
    ReplicatedStore store, RpcCatalog rpcs, RpcGate gate, KeyQueries requests)
{
    /// <summary>The largest change in Base64, with the names of its fields.</summary>
    private const int BodyBytesMax = 96 << 20;

    private const int SmallBodyBytesMax = 4 << 20;

    /// <summary>Includes the wait for the turn, the upload and the write.</summary>
    private static readonly TimeSpan TimeLimit = TimeSpan.FromMinutes(10);

    /// <summary>A member plans one large change at a time, which bounds its memory.</summary>
    private readonly AsyncMutex _turn = new();

    /// <exception cref="EtcdException">The member is not ready.</exception>
    /// <exception cref="JsonException">The body is malformed.</exception>
    public Task ServeAsync(HttpContext context, bool writes) =>
        RespondAsync(context, BodyBytesMax, async stop =>
            await TextResponses.JsonAsync(context.Response, await AnswerAsync(context, writes, stop)));

    /// <summary>Returns the keys of the file in the request's body.</summary>
    public Task ReadFileAsync(HttpContext context) => RespondAsync(context, BodyBytesMax, async stop =>
    {
        using var content = new MemoryStream();
        await context.Request.Body.CopyToAsync(content, stop);
        content.Position = 0;
        await _turn.TakeAsync(stop);
        try
        {
            var file = await Task.Run(() => new ConsoleExportFile().Read(content), stop);
            context.Response.ContentType = JsonErrors.ContentType;
            var type = ChangeJson.Default.ImportedFile;
            await JsonSerializer.SerializeAsync(context.Response.Body, file, type, stop);
        }
        finally
        {
            _turn.Release();
        }
    });

    /// <inheritdoc cref="ServeAsync"/>
    public Task ExportAsync(HttpContext context) => RespondAsync(context, SmallBodyBytesMax, async stop =>
    {
        var body = context.Request.Body;
        var order = await JsonSerializer.DeserializeAsync(body, ChangeJson.Default.ExportOrder, stop)
            ?? throw new JsonException("expected a range");
        using var link = new LocalLink(rpcs, gate, context);
        using var client = link.NewClient();
        var page = await Task.Run(() => ExportPage.ReadAsync(client, store, order, stop), stop);
        var json = JsonSerializer.Serialize(page, ChangeJson.Default.ExportPage);
        await TextResponses.JsonAsync(context.Response, json);
    });

    private static async Task RespondAsync(
        HttpContext context, int bodyBytesMax, Func<CancellationToken, Task> respond)
    {
        context.Response.Headers.CacheControl = "no-store";
        BodyLimit.Set(context, bodyBytesMax);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted);
        limit.CancelAfter(TimeLimit);
        try
        {
            await respond(limit.Token);
        }
        catch (ChangeException problem)
        {
            var failure = problem.Failure;
            // The page takes Unavailable for a lost response, and Aborted for a request without an effect.
            var code = failure.Kind switch
            {
                FailureKind.OutcomeUnknown => StatusCode.Unavailable,
                FailureKind.Unavailable => StatusCode.Aborted,
                _ => (StatusCode)failure.Code,
            };
            await JsonErrors.WriteAsync(context.Response, code, failure.Message);
        }
        catch (BadHttpRequestException bad) when (bad.StatusCode == StatusCodes.Status413PayloadTooLarge)
        {
            var message = $"one revision takes at most {KeyChange.KeysMax} keys and "
                + $"{KeyChange.BytesMax >> 20} MiB";
            await JsonErrors.WriteAsync(context.Response, StatusCode.InvalidArgument, message);
        }
        catch (Exception problem) when (problem is OperationCanceledException or IOException)
        {
            // The browser has left, or the time is over. The page treats both as a lost response.
            context.Abort();
        }
    }

    private async Task<string> AnswerAsync(HttpContext context, bool writes, CancellationToken stop)
    {
        var body = context.Request.Body;
        var order = await JsonSerializer.DeserializeAsync(body, ChangeJson.Default.ChangeOrder, stop)
            ?? throw new JsonException("expected a change");
        if (order.Action == ChangeAction.Write && context.Request.ContentLength <= SmallBodyBytesMax)
        {
            return await RunAsync(context, order, writes, stop);
        }

        await _turn.TakeAsync(stop);
        try
        {
            // Planning takes long, so it leaves the thread that reads the sockets.
            return await Task.Run(() => RunAsync(context, order, writes, stop), stop);
        }
        finally
        {
            _turn.Release();
        }
    }

    private async Task<string> RunAsync(
        HttpContext context, ChangeOrder order, bool writes, CancellationToken stop)
    {
        using var link = new LocalLink(rpcs, gate, context);
        using var run = new ChangeRun(link, order, stop);
        if (writes)
        {
            return JsonSerializer.Serialize(await run.ApplyAsync(), ChangeJson.Default.ChangeOutcome);
        }

        await store.ReadAsync(await gate.HearCallerAsync(stop));
        var preview = await run.PreviewAsync(store.State.Revision, requests);
        return JsonSerializer.Serialize(preview, ChangeJson.Default.ChangePreview);
    }
}
