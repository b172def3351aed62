using System.Linq;

namespace Kv.PowerShell.Remote;

/// <summary>Decides which clusters a restore or repair replaces. Clients with a profile of one of those
/// clusters continue with the new cluster, so a copy on other machines must not claim its original.</summary>
internal static class Predecessors
{
    /// <summary>Returns the ids of the clusters that the machines have now, and of those that they have
    /// replaced before, oldest first. The origin of a snapshot or backup never counts, because it may
    /// still be running elsewhere.</summary>
    public static string[] Of(ClusterFacts facts) =>
    [
        .. facts.Machines
            .SelectMany(m => (string?[])[.. m.Settings?.Predecessors ?? [], m.Data.ClusterId])
            .Append(IsProfileReplaced(facts) ? facts.Local.ClusterId : null)
            .OfType<string>()
            .Distinct(),
    ];

    /// <summary>Returns what the new id of a cluster means for the profiles with its previous id.</summary>
    /// <param name="members">The members of the new cluster.</param>
    /// <param name="profile">This computer's profile before the change.</param>
    /// <param name="isTrusted">Whether that profile has an authority of the new cluster.</param>
    public static string AdviceOnProfiles(MachineFacts[] members, LocalFacts profile, bool isTrusted)
    {
        if (FindObstacle(members, profile, isTrusted) is not { } obstacle)
        {
            return "The cluster has a new id. Existing profiles keep working.";
        }

        return $"The cluster has a new id. Existing profiles do not work, because the cluster {obstacle}. "
            + "Give other computers a new profile from Export-KvProfile.";
    }

    private static string? FindObstacle(MachineFacts[] members, LocalFacts profile, bool isTrusted)
    {
        if (!isTrusted)
        {
            return "has a new key";
        }

        if (!members.Any(m => profile.Endpoints.Contains(m.Endpoint)))
        {
            return "has new addresses";
        }

        var isSuccessor = members.Any(m => m.Settings?.Predecessors.Contains(profile.ClusterId) == true);
        return isSuccessor ? null : "is not known to replace theirs";
    }

    /// <summary>The cluster in this computer's profile is replaced if its members were found to be down, or
    /// if the restore includes all of its machines, and they have lost their data.</summary>
    private static bool IsProfileReplaced(ClusterFacts facts) =>
        facts.Local.Members.Intersect(facts.Voters).Any()
        || (facts.Machines.All(m => m.Data.ClusterId is null)
            && !facts.Local.Endpoints.Except(facts.Machines.Select(m => m.Endpoint)).Any());
}
