using System.Text.Json;
using Kv.Node.Engine.Requests;
using Kv.Node.Protocol;

namespace Kv.Node.Peers;

/// <summary>Serves the requests of <see cref="PeerCatalog"/> over HTTP.</summary>
internal sealed class RequestEndpoints(PeerServerContext context, PeerGate gate)
{
    /// <summary>Large enough for a full batch of renewals.</summary>
    private const int RequestBytesMax = 64 * 1024;

    public Task ServeAsync(HttpContext http, PeerRequest request) =>
        ServeAsync(http, request, query => context.Handle(request, query, http.RequestAborted));

    /// <param name="handle">Returns null to decline.</param>
    public async Task ServeAsync(HttpContext http, PeerRequest request, Func<object, Task<object?>> handle)
    {
        if (!await gate.AdmitAsync(http, request.Access))
        {
            return;
        }

        // A join would remove the node's former member, and add a learner that can never catch up.
        if (request == PeerCatalog.Join
            && PeerRelease.FindRefusal(context.Handler.State, http.Request.Headers) is { } refusal)
        {
            await gate.RefuseAsync(http, StatusCodes.Status412PreconditionFailed, refusal);
            return;
        }

        await AnswerAsync(http, request, handle, gate.RefuseAsync);
    }

    /// <summary>Serves a request whose sender has been admitted.</summary>
    public static async Task AnswerAsync(
        HttpContext http, PeerRequest request, Func<object, Task<object?>> handle, Func<HttpContext, int, string, Task> refuse)
    {
        if (request.QueryType is not null && http.Request.ContentLength is null or > RequestBytesMax)
        {
            await refuse(http, StatusCodes.Status413PayloadTooLarge, "the request body is too large or has no Content-Length");
            return;
        }

        try
        {
            var query = request.QueryType is { } type ? await PeerDocuments.RequireAsync(http.Request.Body, type, http.RequestAborted) : NoQuery.Value;
            if (await handle(query) is { } answer)
            {
                http.Response.ContentType = "application/json";
                await JsonSerializer.SerializeAsync(http.Response.Body, answer, request.AnswerType, http.RequestAborted);
                return;
            }

            http.Response.StatusCode = StatusCodes.Status503ServiceUnavailable;
            await http.Response.WriteAsync("not the leader\n", http.RequestAborted);
        }
        catch (JsonException)
        {
            await refuse(http, StatusCodes.Status400BadRequest, "invalid request body");
        }
        catch (EtcdException error)
        {
            http.Response.StatusCode = StatusCodes.Status400BadRequest;
            await http.Response.WriteAsync(error.Message + "\n", http.RequestAborted);
        }
    }
}
