using Kv.Node.Api.Http;
using Kv.Node.Diagnostics;
using Kv.Node.Engine.Joining;
using Kv.Node.Engine.Requests;
using Kv.Node.Net;
using Kv.Node.Options;
using Kv.Node.Peers;

namespace Kv.Node.Hosting;

/// <summary>The peer port and the monitoring ports of a node that is not a member yet. <see cref="NodeParts"/> replaces them, so no
/// connection outlasts the wait. The client port stays closed, which makes clients use other members.</summary>
internal sealed class WaitingPorts(NodeOptions options, NodeTls tls, NodeMetrics metrics, ILoggerFactory loggers) : IAsyncDisposable
{
    private const string Reason = "the node is waiting to join a cluster";

    private static readonly TimeSpan DrainTime = TimeSpan.FromSeconds(1);

    private readonly ILogger _logger = NodeParts.LoggerOf(loggers);
    private readonly Stack<WebApplication> _ports = [];

    public async Task OpenAsync(Joiner joiner, CancellationToken token)
    {
        await OpenAsync(options.ListenPeerUrls, tls.Peers, http => ServePeerAsync(http, joiner), token);
        if (options.ListenMetricsUrls.Count > 0)
        {
            await OpenAsync(options.ListenMetricsUrls, tls.Clients, ServeMonitoringAsync, token);
        }
    }

    /// <summary>Closes the ports. Can be called repeatedly.</summary>
    public async ValueTask DisposeAsync()
    {
        using var drain = new CancellationTokenSource(DrainTime);
        while (_ports.TryPop(out var port))
        {
            await port.StopAsync(drain.Token);
            await port.DisposeAsync();
        }
    }

    private static Task UnavailableAsync(HttpContext http, string text) =>
        TextResponses.ErrorAsync(http.Response, StatusCodes.Status503ServiceUnavailable, text);

    private Task OpenAsync(IReadOnlyList<Uri> urls, TlsSource? source, RequestDelegate serve, CancellationToken token)
    {
        var builder = NodeParts.NewBuilder(options, loggers, isInternal: true);
        builder.WebHost.ConfigureKestrel(kestrel =>
        {
            kestrel.AddServerHeader = false;
            kestrel.Limits.MaxRequestBodySize = BodyLimit.Default;
            kestrel.ListenOn(urls, source, _logger);
        });
        var port = builder.Build();
        _ports.Push(port);
        port.Run(serve);
        return port.StartAsync(token);
    }

    private Task ServePeerAsync(HttpContext http, Joiner joiner)
    {
        // The sender may be looking for a member that had this address before.
        http.Response.Headers.Connection = "close";
        var request = PeerCatalog.All.FirstOrDefault(
            row => row.Access == PeerAccess.Certified && http.Request.Path == row.Path && http.Request.Method == row.Method.Method);
        return request is null ? UnavailableAsync(http, Reason)
            : PeerGate.CheckCertificate(http) is var (status, reason) ? RefuseAsync(http, status, reason)
            : RequestEndpoints.AnswerAsync(http, request, query => joiner.HandleAsync(request, query, http.RequestAborted), RefuseAsync);
    }

    private Task RefuseAsync(HttpContext http, int status, string reason) => PeerGate.RefuseAsync(http, status, reason, _logger);

    private Task ServeMonitoringAsync(HttpContext http) => http.Request.Path.Value?.Split('/') switch
    {
        [_, "metrics"] => MetricsEndpoint.ServeAsync(http, metrics),
        [_, "livez"] => TextResponses.OkAsync(http.Response, "ok\n"),
        [_, "readyz" or "livez", ..] => UnavailableAsync(http, $"[-]member failed: {Reason}"),
        [_, "health"] => UnavailableAsync(http, $$"""{"health":"false","reason":"{{Reason}}"}"""),
        _ => TextResponses.NotFoundAsync(http.Response),
    };
}
