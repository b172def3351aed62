using System.Diagnostics;
using Kv.Common.Net;
using Kv.Node.Api.Auth;
using Kv.Node.Api.Budgets;
using Kv.Node.Api.Http;
using Kv.Node.Api.Inventories;
using Kv.Node.Api.Json;
using Kv.Node.Api.Logging;
using Kv.Node.Console;
using Kv.Node.Net;
using Kv.Node.Options;
using Kv.Node.Protocol;
using Kv.Node.V2;
using Kv.Node.V2.Auth;
using Microsoft.AspNetCore.Connections;

namespace Kv.Node.Hosting;

/// <summary>Routes plain HTTP requests on the client port by path.</summary>
internal sealed class ClientHttp(
    NodeOptions options,
    AccessControl access,
    RpcGate gate,
    JsonGateway gateway,
    MonitoringHttp monitoring,
    VersionEndpoint version,
    RevisionEndpoint revision,
    KerberosEndpoint kerberos,
    BackupEndpoint backup,
    JoinsEndpoint joins,
    InventoryEndpoint inventory,
    DebugVarsEndpoint variables,
    CallLog calls,
    RequestBudget budget,
    ConsoleHttp? console = null,
    V2Api? v2 = null,
    V2Keys? keys = null,
    DiscoveryService? discovery = null)
{
    private const string GatewayPrefix = "/v3/";
    private const string OwnPrefix = "/kv/";
    private const string V2Prefix = "/v2/";
    private const string OldGatewayPrefix = "/v3beta/";

    private readonly Func<HttpContext, ValueTask<Sender>> _identify =
        http => gate.FindSenderAsync(CallOrigin.OfGateway(http), http.RequestAborted);

    public Task HandleAsync(HttpContext context)
    {
        BodyLimit.Set(context, BodyLimit.Default);
        UploadStream.Install(context, budget, _identify);
        // Only the console's own pages may read the responses of this route and of the console, regardless
        // of --cors.
        if (context.Request.Path.Value == DomainToken.Route)
        {
            return kerberos.ServeAsync(context);
        }

        return access.TryRefuse(context) ?? console?.TryServe(context) ?? access.TryAnswer(context) ?? ServeAsync(context);
    }

    /// <summary>Handles malformed or oversized bodies and closed connections. These are client errors, which Kestrel would log
    /// with stack traces.</summary>
    private async Task ServeAsync(HttpContext context)
    {
        try
        {
            await DispatchAsync(context);
        }
        catch (BadHttpRequestException bad) when (!context.Response.HasStarted)
        {
            context.Response.StatusCode = bad.StatusCode;
            if (!HttpProtocol.IsHttp2(context.Request.Protocol))
            {
                context.Response.Headers.Connection = "close";
            }
        }
        catch (EtcdException refusal) when (!context.Response.HasStarted)
        {
            await JsonErrors.WriteAsync(context.Response, refusal.Code, refusal.Message);
        }
        catch (Exception broken) when (broken is BadHttpRequestException or ConnectionResetException)
        {
            context.Abort();
        }
    }

    private Task DispatchAsync(HttpContext context)
    {
        var path = context.Request.Path.Value ?? "/";
        if (path.StartsWith(OldGatewayPrefix, StringComparison.Ordinal))
        {
            path = string.Concat(GatewayPrefix, path.AsSpan(OldGatewayPrefix.Length));
        }

        return path switch
        {
            _ when !path.StartsWith(V2Prefix, StringComparison.Ordinal) && CleanPath.TryRedirect(context) => Task.CompletedTask,
            _ when options.EnableGrpcGateway && path.StartsWith(GatewayPrefix, StringComparison.Ordinal) =>
                gateway.ServeAsync(context, path),
            _ when v2 is not null && path.StartsWith(V2Prefix, StringComparison.Ordinal) => ServeV2Async(context, v2.ServeAsync),
            _ when discovery is not null && keys is not null && DiscoveryService.IsRegistry(path) => ServeV2Async(context, keys.ServeAsync),
            DiscoveryService.CreateTokenPath when discovery is not null => ServeV2Async(context, discovery.ServeCreateTokenAsync),
            "/version" => version.ServeAsync(context),
            _ when path.StartsWith(OwnPrefix, StringComparison.Ordinal)
                && gate.Cluster.RefusalOf(CallOrigin.OfGateway(context).ClusterId) is { } refusal =>
                JsonErrors.WriteAsync(context.Response, refusal.Code, refusal.Message),
            RevisionEndpoint.Path => revision.ServeAsync(context),
            BackupEndpoint.Path => backup.ServeAsync(context),
            BackupEndpoint.PeriodsPath => backup.ServePeriodsAsync(context),
            JoinsEndpoint.Path => joins.ServeAsync(context),
            InventoryEndpoint.Path => inventory.ServeAsync(context),
            "/debug/vars" => variables.ServeAsync(context),
            _ => monitoring.TryServe(context, path) ?? TextResponses.NotFoundAsync(context.Response),
        };
    }

    private async Task ServeV2Async(HttpContext context, Func<HttpContext, Task> serve)
    {
        var started = Stopwatch.GetTimestamp();
        var isAnswered = false;
        try
        {
            await serve(context);
            isAnswered = true;
        }
        finally
        {
            // GET /new creates a token.
            var isRead = (HttpMethods.IsGet(context.Request.Method) || HttpMethods.IsHead(context.Request.Method))
                && context.Request.Path != DiscoveryService.CreateTokenPath;
            calls.WriteV2(
                context, V2Access.ClaimedName(context), V2Access.IsAdmitted(context), isRead, isAnswered,
                Stopwatch.GetElapsedTime(started));
        }
    }
}
