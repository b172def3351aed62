using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Grpc.Core;
using Kv.Common.Yaml;
using Kv.Node.Api.Auth;
using Kv.Node.Api.Grpc;
using Kv.Node.Api.Http;
using Kv.Node.Api.Json;
using Kv.Node.Console.Changes;
using Kv.Node.Engine.Replication;
using Kv.Node.Options;
using Kv.Node.Protocol;
using Microsoft.Net.Http.Headers;

namespace Kv.Node.Console;

/// <summary>Serves the web console under <c>/console/</c>: its files, and a few requests that the API does not support. For
/// everything else, its pages use the API like any other client.</summary>
internal sealed class ConsoleHttp(
    ReplicatedStore store, NodeOptions options, RpcGate gate, ClusterStats cluster, LeaderChange leader,
    KeyQueries requests, RpcCatalog rpcs, SignOuts signOuts)
{
    private const string Root = "/console";

    private const string Folder = Root + "/";

    /// <summary>Longer texts are not checked while a user types.</summary>
    private const int YamlLengthMax = 1_000_000;

    /// <summary>Pages load nothing from other hosts, run only the console's own scripts, never convert text to markup, and cannot
    /// be embedded in frames.</summary>
    private const string ContentSecurityPolicy =
        "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data: blob:; connect-src 'self'; "
        + "base-uri 'none'; form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'; trusted-types 'none'";

    private readonly ChangeEndpoint _changes = new(store, rpcs, gate, requests);

    /// <summary>Serves requests for the console, and redirects browsers from <c>/</c> to it.</summary>
    /// <returns>Null for all other requests.</returns>
    public Task? TryServe(HttpContext context)
    {
        var path = context.Request.Path.Value ?? "/";
        return path switch
        {
            "/" when IsBrowser(context.Request) => Redirect(context.Response),
            Root => Redirect(context.Response),
            _ when path.StartsWith(Folder, StringComparison.Ordinal) => ServeAsync(context, path[Folder.Length..]),
            _ => null,
        };
    }

    /// <summary>True if a browser requests a page. Other programs do not ask for HTML.</summary>
    private static bool IsBrowser(HttpRequest request) =>
        HttpMethods.IsGet(request.Method) && request.Headers.Accept.ToString().Contains("text/html", StringComparison.Ordinal);

    private static Task Redirect(HttpResponse response)
    {
        // A relative URL also works behind a proxy that serves the node under a path.
        response.Headers.Location = "console/";
        response.Headers.Vary = HeaderNames.Accept;
        response.StatusCode = StatusCodes.Status302Found;
        return Task.CompletedTask;
    }

    private async Task ServeAsync(HttpContext context, string path)
    {
        var headers = context.Response.Headers;
        headers.ContentSecurityPolicy = ContentSecurityPolicy;
        headers.XFrameOptions = "DENY";
        headers.XContentTypeOptions = "nosniff";
        headers["Referrer-Policy"] = "no-referrer";
        headers["Cross-Origin-Opener-Policy"] = "same-origin";
        headers["Cross-Origin-Resource-Policy"] = "same-origin";
        if (requests.TryServe(context, path) is { } answering)
        {
            await answering;
            return;
        }

        if (path is "api/preview" or "api/apply" && HttpMethods.IsPost(context.Request.Method))
        {
            var writes = path == "api/apply";
            await ServeAllowedAsync(context, AccessRule.User, () => _changes.ServeAsync(context, writes));
            return;
        }

        if (path is "api/export" && HttpMethods.IsPost(context.Request.Method))
        {
            await ServeAllowedAsync(context, AccessRule.User, () => _changes.ExportAsync(context));
            return;
        }

        if (path is "api/keyfile" && HttpMethods.IsPost(context.Request.Method))
        {
            await ServeAllowedAsync(context, AccessRule.User, () => _changes.ReadFileAsync(context));
            return;
        }

        if (path is "api/signout" && HttpMethods.IsPost(context.Request.Method))
        {
            await ServeSignOutAsync(context);
            return;
        }

        if (path is "api/leader" or "api/yaml" && HttpMethods.IsPost(context.Request.Method))
        {
            await (path == "api/leader" ? ServeLeaderAsync(context) : ServeYamlAsync(context));
            return;
        }

        if (await TextResponses.RefuseUnlessGetAsync(context))
        {
            return;
        }

        switch (path)
        {
            case "api/settings":
                await AnswerAsync(context, ReadSettings(), ConsoleJson.Default.ConsoleSettings);
                break;
            case "api/cluster":
                await ServeClusterAsync(context);
                break;
            default:
                await (ConsoleFiles.Find(path.Length == 0 ? "index.html" : path) is { } file
                    ? SendAsync(context, file)
                    : TextResponses.NotFoundAsync(context.Response));
                break;
        }
    }

    private ConsoleSettings ReadSettings() => new(
        MayWrite: options.Console == NodeOptions.ConsoleWrites,
        HasUsers: store.State.Auth.IsEnabled,
        Name: options.ConsoleName,
        Color: options.ConsoleColor,
        Version: ProductVersion.Product,
        Outage: cluster.FindOutage(),
        // The cluster key's authority cannot verify a company's certificate.
        HasAuthority: options.ClientTls is { UsesClusterKey: true, HasCertificate: false }
            or { TrustedCaFile.Length: > 0 },
        HasKerberos: gate.HasKerberos);

    /// <summary>Serves GET api/cluster?since=SECOND to callers who may request a member's status.</summary>
    private Task ServeClusterAsync(HttpContext context) => ServeAllowedAsync(context, AccessRule.User, () =>
    {
        _ = long.TryParse(context.Request.Query["since"], NumberStyles.None, CultureInfo.InvariantCulture, out var since);
        var auth = store.State.Auth;
        var view = cluster.Read(since) with { HasUsers = auth.IsEnabled, AuthRevision = $"{auth.Revision}" };
        return AnswerAsync(context, view, ConsoleJson.Default.ClusterView);
    });

    /// <summary>Serves POST api/leader?member=ID, with the same permission as the API.</summary>
    private Task ServeLeaderAsync(HttpContext context) => ServeAllowedAsync(context, AccessRule.Root, async () =>
    {
        _ = ulong.TryParse(context.Request.Query["member"], NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var member);
        await leader.MoveToAsync(member, context.RequestAborted);
        await AnswerAsync(context, ReadSettings(), ConsoleJson.Default.ConsoleSettings);
    });

    /// <summary>Serves POST api/signout, which ends the caller's token on all members.</summary>
    private Task ServeSignOutAsync(HttpContext context) =>
        ServeAllowedAsync(context, AccessRule.Open, async () =>
        {
            await signOuts.EndAsync(CallOrigin.OfGateway(context), context.RequestAborted);
            await AnswerAsync(context, ReadSettings(), ConsoleJson.Default.ConsoleSettings);
        });

    /// <summary>Serves POST api/yaml to callers who may request a member's status.</summary>
    private Task ServeYamlAsync(HttpContext context) => ServeAllowedAsync(context, AccessRule.User, async () =>
    {
        var query = await JsonSerializer.DeserializeAsync(context.Request.Body, ConsoleJson.Default.YamlQuery, context.RequestAborted);
        if (query?.Text is not { Length: <= YamlLengthMax } text)
        {
            await JsonErrors.WriteAsync(context.Response, StatusCode.InvalidArgument, $"expected a text of up to {YamlLengthMax} characters");
            return;
        }

        await AnswerAsync(context, CheckYaml(text), ConsoleJson.Default.YamlAnswer);
    });

    /// <summary>Returns the first error in any document of a text.</summary>
    internal static YamlAnswer CheckYaml(string text)
    {
        try
        {
            var reader = new YamlReader(text, refusesDuplicates: true);
            while (reader.ReadDocument() is not null)
            {
            }

            return new YamlAnswer(0, null);
        }
        catch (InvalidYamlException problem)
        {
            return new YamlAnswer(problem.Line, problem.Message);
        }
    }

    private async Task ServeAllowedAsync(HttpContext context, AccessRule rule, Func<Task> serve)
    {
        try
        {
            var origin = CallOrigin.OfGateway(context);
            await gate.DemandAsync(origin, rule, await gate.IdentifyAsync(origin, context.RequestAborted), context.RequestAborted);
            await serve();
        }
        catch (EtcdException refused)
        {
            await JsonErrors.WriteAsync(context.Response, refused.Code, refused.Message);
        }
        catch (JsonException e)
        {
            await JsonErrors.WriteAsync(context.Response, StatusCode.InvalidArgument, e.Message);
        }
    }

    private static Task AnswerAsync<T>(HttpContext context, T answer, JsonTypeInfo<T> type)
    {
        context.Response.Headers.CacheControl = "no-store";
        return TextResponses.JsonAsync(context.Response, JsonSerializer.Serialize(answer, type));
    }

    private static Task SendAsync(HttpContext context, ConsoleFile file)
    {
        var response = context.Response;
        response.Headers.ETag = file.Tag;
        // Browsers cache the file but validate it at each visit, because a newer node has newer pages.
        response.Headers.CacheControl = "no-cache";
        response.Headers.Vary = HeaderNames.AcceptEncoding;
        if (context.Request.Headers.IfNoneMatch.ToString().Contains(file.Tag, StringComparison.Ordinal))
        {
            response.StatusCode = StatusCodes.Status304NotModified;
            return Task.CompletedTask;
        }

        var isCompressed = context.Request.Headers.AcceptEncoding.ToString().Contains("gzip", StringComparison.Ordinal);
        if (isCompressed)
        {
            response.Headers.ContentEncoding = "gzip";
        }

        var body = isCompressed ? file.Compressed : file.Content;
        response.ContentType = file.ContentType;
        response.ContentLength = body.Length;
        return response.Body.WriteAsync(body).AsTask();
    }
}
