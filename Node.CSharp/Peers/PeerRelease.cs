using Kv.Node.Peers.Etcd;
using Kv.Node.Protocol;

namespace Kv.Node.Peers;

/// <summary>Decides whether a member's release can run in one cluster with this one.</summary>
internal static class PeerRelease
{
    /// <summary>The previous release. A cluster upgrades only from there.</summary>
    private static readonly Version Oldest = new(0, 7, 0);

    /// <returns>Why a node may not join; null if it may.</returns>
    public static string? FindJoinRefusal(HttpContext http) =>
        http.Request.Headers.ContainsKey(PeerHeaders.Release)
            ? null
            : $"this cluster needs Kv {Oldest} or later: upgrade the node that joins";

    /// <returns>Why the sender is refused; null if its release is supported or unknown.</returns>
    public static async Task<string?> FindRefusalAsync(
        PeerServerContext context, HttpContext http, ulong sender)
    {
        string? text = http.Request.Headers[PeerHeaders.Release];
        if (text is null && !EtcdSnapshots.IsOne(http))
        {
            text = await RequestAsync(context, sender, http.RequestAborted);
        }

        if (!Version.TryParse(text, out var release) || release >= Oldest)
        {
            return null;
        }

        return $"member {PeerHeaders.Hex(sender)} runs Kv {release}, which cannot be in one cluster with Kv "
            + $"{ProductVersion.Product}: upgrade all members to {Oldest} first";
    }

    /// <summary>Kv before 0.7.0 sends no header with its release, so only its peer port shows
    /// it.</summary>
    private static async Task<string?> RequestAsync(
        PeerServerContext context, ulong sender, CancellationToken token)
    {
        if (context.Members().FirstOrDefault(member => member.Id == sender)?.PeerUrls is not [var text, ..]
            || !Uri.TryCreate(text, UriKind.Absolute, out var url))
        {
            return null;
        }

        // The sender waits for only one timeout, and CloneGuard may need half of that.
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(token);
        limit.CancelAfter(context.Options.WriteTimeout / 4);
        using var client = new PeerClient(context.Options);
        try
        {
            return (await client.ReadVersionsAsync(url, limit.Token))?.Product;
        }
        catch (Exception problem) when (PeerClient.IsNoAnswer(problem, token))
        {
            // A network that works in only one direction must not exclude a supported member.
            return null;
        }
    }
}
