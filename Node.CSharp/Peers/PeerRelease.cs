using Kv.Core.Apply;
using Kv.Core.Rules;
using Kv.Node.Protocol;

namespace Kv.Node.Peers;

/// <summary>Refuses the nodes of releases that cannot be in this cluster.</summary>
internal static class PeerRelease
{
    /// <summary>Returns why the kvnode that has sent a request is refused; null if it is not.</summary>
    public static string? FindRefusal(StoreState state, IHeaderDictionary headers)
    {
        var oldest = ReleaseRules.OldestAllowed(state);
        if (Version.TryParse(headers[PeerHeaders.Release], out var release) && release >= oldest)
        {
            return null;
        }

        var found = release is null ? "an old release of Kv" : $"Kv {release}";
        if (state.HasReleases)
        {
            return $"the sender runs {found}, but this cluster needs Kv {oldest} or later: upgrade that node";
        }

        return $"the sender runs {found}, which cannot be in one cluster with Kv {ProductVersion.Product}: "
            + $"upgrade all members to {oldest} first";
    }
}
