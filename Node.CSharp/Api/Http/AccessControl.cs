using System.Net;
using Kv.Node.Net;
using Kv.Node.Options;

namespace Kv.Node.Api.Http;

/// <summary>Restricts which web pages may use the plain HTTP API, by their origin and, for requests without TLS, by the host
/// name. With DNS rebinding (CVE-2018-5702), a page can make a browser treat this node as the page's own host, so such requests
/// are limited to known host names.</summary>
internal sealed class AccessControl(NodeOptions options)
{
    /// <summary>The only path at which a GET writes: it creates a token in the discovery registry.</summary>
    public const string WritingGetPath = "/new";

    private const string Any = "*";

    private readonly HashSet<string> _origins = [.. options.Cors];
    private readonly HashSet<string> _hosts = new(options.HostWhitelist, StringComparer.OrdinalIgnoreCase);

    private readonly HashSet<string> _ownHosts = new(
        options.AdvertiseClientUrls.Concat(options.ListenClientUrls).Concat(options.ListenClientHttpUrls)
            .Select(url => url.IdnHost).Concat(options.ClusterKeyHosts).Append("localhost"),
        StringComparer.OrdinalIgnoreCase);

    /// <summary>Refuses requests for unknown hosts, and cross-origin requests that --cors does not allow.</summary>
    /// <returns>Null if the request is allowed.</returns>
    public Task? TryRefuse(HttpContext context)
    {
        if (!IsHostKnown(context.Request))
        {
            return TextResponses.ErrorAsync(
                context.Response,
                StatusCodes.Status421MisdirectedRequest,
                $"Unknown host \"{context.Request.Host.Host}\". This may be a DNS "
                + "rebinding attack (CVE-2018-5702). Use TLS, or add the host to --host-whitelist.");
        }

        return IsForged(context)
            ? TextResponses.ErrorAsync(
                context.Response,
                StatusCodes.Status403Forbidden,
                "Requests from pages of other origins are not allowed. "
                + "Add the origin to --cors for scripts; forms are never allowed.")
            : null;
    }

    /// <summary>Adds the CORS headers to the response, and answers preflight requests.</summary>
    /// <returns>Null if the request still has to be served.</returns>
    public Task? TryAnswer(HttpContext context)
    {
        AddHeaders(context);
        return HttpMethods.IsOptions(context.Request.Method) ? Task.CompletedTask : null;
    }

    private static bool IsConsoleScript(HttpRequest request) =>
        request.Path.StartsWithSegments("/console")
        && request.Path.Value!.EndsWith(".js", StringComparison.Ordinal);

    private bool IsHostKnown(HttpRequest request)
    {
        if (request.IsHttps || _hosts.Contains(Any))
        {
            return true;
        }

        var host = request.Host.Host;
        if (_ownHosts.Contains(host) || _hosts.Contains(host) || IPAddress.TryParse(host, out _))
        {
            return true;
        }

        // As in etcd, a list also applies to clients other than browsers.
        return _hosts.Count == 0 && !BrowserRequest.Is(request);
    }

    /// <summary>True if a page of another origin sends a request that --cors does not allow. Without a
    /// preflight, the CORS headers would only hide the response from the page.</summary>
    private bool IsForged(HttpContext context)
    {
        var request = context.Request;
        var site = request.Headers["Sec-Fetch-Site"].ToString();
        // The browser's own statement also holds behind a proxy that changes the Host header.
        if (HttpMethods.IsOptions(request.Method) || site is "same-origin" or "none")
        {
            return false;
        }

        var origin = request.Headers.Origin.ToString();
        if (origin.Length == 0)
        {
            // Links and images send no origin.
            return request.Path == WritingGetPath && BrowserRequest.Is(request);
        }

        var isRead = !context.WebSockets.IsWebSocketRequest
            && (HttpMethods.IsGet(request.Method) || HttpMethods.IsHead(request.Method));
        if (isRead && IsConsoleScript(request))
        {
            // Behind a proxy that changes the Host header, the console must load to show the refusal.
            return false;
        }

        return !IsOwn(origin, request) && (!IsAllowed(origin) || (!isRead && IsForm(request)));
    }

    private static bool IsOwn(string origin, HttpRequest request) =>
        Uri.TryCreate(origin, UriKind.Absolute, out var url) && url.Authority.Equals(request.Host.Value, StringComparison.OrdinalIgnoreCase);

    /// <summary>True if a form or a script without a preflight sent the request. Browsers send Sec-Fetch-Mode only to trustworthy
    /// hosts (TLS or localhost). Without it, a form is recognized by its Accept header.</summary>
    private static bool IsForm(HttpRequest request) => request.Headers["Sec-Fetch-Mode"].ToString() switch
    {
        "" => request.Headers.Accept.ToString().Contains("text/html", StringComparison.Ordinal),
        var mode => mode is "navigate" or "no-cors",
    };

    private bool IsAllowed(string origin) => _origins.Contains(Any) || _origins.Contains(origin);

    private void AddHeaders(HttpContext context)
    {
        var headers = context.Response.Headers;
        var origin = Any;
        if (!_origins.Contains(Any))
        {
            headers.Vary = "Origin";
            origin = context.Request.Headers.Origin.ToString();
            if (!_origins.Contains(origin))
            {
                return;
            }
        }

        headers.AccessControlAllowMethods = "POST, GET, OPTIONS, PUT, DELETE";
        headers.AccessControlAllowOrigin = origin;
        headers.AccessControlAllowHeaders = "accept, content-type, authorization";
    }
}
