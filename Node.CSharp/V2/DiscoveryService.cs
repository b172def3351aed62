using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Kv.Core.V2;
using Kv.Node.Api.Http;
using Kv.Node.Engine;
using Kv.Node.Engine.Clocks;
using Kv.Node.Engine.Replication;
using Kv.Node.Protocol;
using Kv.Node.V2.Auth;

namespace Kv.Node.V2;

/// <summary>Serves as a v2 discovery registry for new clusters. GET /new?size=N creates a token, and members register under it
/// with the regular v2 keys API. This directory is available even if the v2 API is disabled.</summary>
internal sealed class DiscoveryService(
    NodeContext node, ReplicatedStore store, V2Access access, ClusterClock clock)
{
    public const string CreateTokenPath = AccessControl.WritingGetPath;

    private const int SizeDefault = 3;

    private const int SizeMax = 1_000;

    /// <summary>Limits the number of tokens, because an open registry lets anyone create them.</summary>
    private const int TokensMax = 10_000;

    /// <summary>Time to live of a token. A cluster that has not formed within a week never will.</summary>
    private static readonly TimeSpan TokenLifetime = TimeSpan.FromDays(7);

    private readonly LimitWarning _warning = new(
        node,
        TokensMax,
        () => CountTokens(store),
        $"The cluster has more than 80 % of its maximum of {TokensMax} discovery tokens; delete unused "
        + "tokens in the v2 directory /_etcd/registry.");

    private static ReadOnlySpan<byte> Registry => "/_etcd/registry"u8;

    private const string KeysPath = "/v2/keys/_etcd/registry";

    /// <summary>True if the path belongs to the registry.</summary>
    public static bool IsRegistry(string path) =>
        path.StartsWith(KeysPath, StringComparison.Ordinal) && (path.Length == KeysPath.Length || path[KeysPath.Length] == '/');

    /// <summary>Serves GET /new?size=N. The response is the URL for --discovery.</summary>
    public async Task ServeCreateTokenAsync(HttpContext context)
    {
        if (await TextResponses.RefuseUnlessGetAsync(context))
        {
            return;
        }

        var asked = context.Request.Query["size"].ToString();
        var size = asked.Length == 0 ? SizeDefault
            : int.TryParse(asked, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : 0;
        if (size is < 1 or > SizeMax)
        {
            await TextResponses.ErrorAsync(
                context.Response, StatusCodes.Status400BadRequest, $"size must be the number of members, from 1 to {SizeMax}");
            return;
        }

        var token = Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(16));
        var directory = $"{Encoding.ASCII.GetString(Registry)}/{token}";
        if (!await access.MayUseKeyAsync(context, directory, isRecursive: true, isWrite: true))
        {
            await TextResponses.ErrorAsync(context.Response, StatusCodes.Status401Unauthorized, V2Access.Refusal);
            return;
        }

        var tokens = CountTokens(store);
        _warning.Check(tokens + 1);
        if (tokens >= TokensMax)
        {
            await TextResponses.ErrorAsync(
                context.Response, StatusCodes.Status503ServiceUnavailable, $"the maximum of {TokensMax} tokens has been reached; try again when some have expired");
            return;
        }

        try
        {
            await CreateTokenAsync(directory, size, context.RequestAborted);
            var url = $"{context.Request.Scheme}://{context.Request.Host}{KeysPath}/{token}";
            await TextResponses.OkAsync(context.Response, url);
        }
        catch (Exception failure) when (failure is EtcdException or V2Exception)
        {
            await TextResponses.ErrorAsync(context.Response, StatusCodes.Status503ServiceUnavailable, failure.Message);
        }
    }

    private static int CountTokens(ReplicatedStore store) =>
        store.State.V2.Find(Registry.ToArray()) is (null, var registry) ? registry.ChildCount : 0;

    private async Task CreateTokenAsync(string directory, int size, CancellationToken token)
    {
        var now = clock.GetUtcNow().ToUnixTimeNanoseconds();
        await WriteAsync(new V2Request(V2Operation.Create, Encoding.ASCII.GetBytes(directory), now)
        {
            IsDirectory = true,
            ExpiresNs = now + TokenLifetime.Ticks * 100,
        });
        await WriteAsync(new V2Request(V2Operation.Create, Encoding.ASCII.GetBytes(directory + "/_config/size"), now)
        {
            Value = Encoding.ASCII.GetBytes(size.ToString(CultureInfo.InvariantCulture)),
        });

        async Task WriteAsync(V2Request request)
        {
            if ((await store.WriteV2Async(request, token)).Error is { } error)
            {
                throw new V2Exception(error);
            }
        }
    }
}
