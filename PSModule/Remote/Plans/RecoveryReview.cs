using System.Linq;
using Kv.Common.Recovery;

namespace Kv.PowerShell.Remote;

/// <summary>Adds to the plan of a recovery what it changes besides keys: authentication, users, roles and
/// locks, and whether its source is from another cluster.</summary>
/// <param name="facts">The machines, with the inventories of their members.</param>
/// <param name="name">The source, for messages.</param>
/// <param name="reader">The machine that has read the source.</param>
/// <param name="source">What the machine has found.</param>
/// <param name="isSurvivor">Whether the source is the data of that machine's member.</param>
internal sealed class RecoveryReview(
    ClusterFacts facts, string name, MachineFacts reader, DataFacts source, bool isSurvivor)
{
    private const string NotCompared = "Could not compare authentication, users, roles and locks";

    private readonly string _name = isSurvivor ? $"the data of {name}" : BackupTarget.Shown(name);
    private readonly MachineFacts[] _members = [.. facts.Current.Where(m => m.HasData)];

    /// <summary>The members with an inventory, the most recent one first.</summary>
    private MachineFacts[] Readable =>
    [
        .. _members.Where(m => m.Data.Inventory is not null)
            .OrderByDescending(m => (m.IsReady == Answer.Yes, m.Data.LastTerm, m.Data.Inventory!.Index)),
    ];

    /// <summary>For a plan whose source can be read only after its steps.</summary>
    public static Plan Postpone(Plan plan) => plan with
    {
        Notes =
        [
            .. plan.Notes,
            $"{NotCompared} yet, because the source cannot be read before the services are installed and "
                + "stopped. The comparison follows before the cluster's data is set aside.",
        ],
    };

    public Plan AddTo(Plan plan)
    {
        plan = WithOrigin(plan);
        if (source.Inventory is not { } restored)
        {
            return isSurvivor && reader.IsRunning
                ? Postpone(plan)
                : Warn(plan, $"{NotCompared}: {WhyUnread(reader, source, _name)}.");
        }

        return WithChanges(WithAuthentication(plan, restored), restored);
    }

    private static Plan Note(Plan plan, string? text) =>
        text is null ? plan : plan with { Notes = [.. plan.Notes, text] };

    private static Plan Warn(Plan plan, string text) => plan with { Warnings = [.. plan.Warnings, text] };

    private static Plan Find(Plan plan, params string[] findings) =>
        plan with { Findings = [.. plan.Findings, .. findings] };

    private static string WhyUnread(MachineFacts machine, DataFacts data, string what) =>
        $"{machine} did not report them for {what}"
        + ((data.InventoryProblem ?? data.Problem) is { } why ? $" ({why.TrimEnd('.')})" : null);

    /// <summary>A cluster counts as protected unless a member shows that it is not.</summary>
    private Plan WithAuthentication(Plan plan, Inventory restored)
    {
        var isEnabled = Readable.FirstOrDefault()?.Data.Inventory!.AuthEnabled;
        if (restored.AuthEnabled)
        {
            return isEnabled == false
                ? Find(plan, $"Authentication will be enabled, as it is in {_name}. Clients must log in.")
                : plan;
        }

        return isEnabled == false
            ? plan
            : Find(
                plan with { Question = $"Leave cluster '{facts.Name}' without authentication?" },
                $"Authentication will be {(isEnabled == true ? "lost" : "off")}, because it is disabled in "
                    + $"{_name}. Everyone who reaches the cluster can then read and change everything, until "
                    + "you run Enable-KvAuthentication.");
    }

    private Plan WithChanges(Plan plan, Inventory restored)
    {
        var member = Readable.FirstOrDefault(m => !IsBehind(m, restored));
        if (member?.Data.Inventory is not { } current)
        {
            var unread = _members.FirstOrDefault(m => m.Data.Inventory is null);
            const string failure = "Could not compare users, roles and locks with the current ones";
            plan = unread is not null
                ? Warn(plan, $"{failure}: {WhyUnread(unread, unread.Data, "its member")}.")
                : Note(plan, _members.Length == 0
                    ? $"{failure}: no machine has data."
                    : $"{failure}: no member has later data than {_name}. "
                        + "Any later change to them will be undone.");
            return Note(Note(plan, InventoryChanges.LocksIn(restored)), InventoryChanges.TasksIn(restored));
        }

        var changes = InventoryChanges.Between(current, restored);
        var (hasUsers, hasLocks) = (
            current.Users is not null && restored.Users is not null,
            current.Locks is not null && restored.Locks is not null);
        plan = hasUsers ? plan : Warn(plan, "Could not compare users and roles: there are too many.");
        plan = hasLocks ? plan : Warn(plan, "Could not compare locks: there are too many.");
        var outdated = member.IsReady == Answer.Yes ? null : ", which is not ready and may be outdated";
        return Note(
            Find(plan, changes),
            $"Users, roles and locks were compared with those of member {member}{outdated}."
                + (changes.Length == 0 && hasUsers && hasLocks ? " None of them changes." : null));
    }

    /// <summary>A comparison with a member that is behind the source would show each change in reverse. A
    /// survivor as far as the source shows nothing about the writes of the lost majority.</summary>
    private bool IsBehind(MachineFacts member, Inventory restored) =>
        member.IsReady != Answer.Yes
        && IsFromClusterOf(member)
        && (isSurvivor
            ? member.Data.Inventory!.Index <= restored.Index
            : member.Data.Inventory!.Index < restored.Index);

    /// <summary>A cluster remembers the ids of all members that it has ever had.</summary>
    private bool IsFromClusterOf(MachineFacts member) => source.ClusterId is { } id
        ? member.Data.ClusterId == id
        : source.Inventory?.MemberIds.Intersect(member.Data.Inventory?.MemberIds ?? []).Any() == true;

    private Plan WithOrigin(Plan plan)
    {
        string[] replaced = [.. facts.Machines.SelectMany(m => m.Settings?.ReplacedClusters ?? [])];
        var hosts = InventoryChanges.Bounded(source.MemberHosts, ", ");
        var members = hosts.Length == 0 ? null : $" Its members were {hosts}.";
        if (isSurvivor || facts.Current.Any(IsFromClusterOf) || replaced.Contains(source.ClusterId))
        {
            return plan;
        }

        if (source.ClusterId is { } id)
        {
            // Machines that have lost their data may also have lost the ids from before earlier restores.
            var current = facts.Current.Select(m => m.Data.ClusterId).OfType<string>().FirstOrDefault();
            var origin = current is null ? "another cluster, or from before a restore" : "another cluster";
            var own = current ?? facts.Local.ClusterId;
            return own is null || own == id
                ? plan
                : Find(plan, $"{_name} is from {origin}: its id is {id}, and '{facts.Name}' has "
                    + $"the id {own}.{members}");
        }

        // A snapshot has no cluster id, and the members of a replaced cluster had other ids.
        var isComparable = Readable.Length > 0 && source.Inventory is { MemberIds.Length: > 0 };
        if (isComparable && replaced.Length == 0)
        {
            return Find(plan, $"{_name} is from another cluster than '{facts.Name}'.{members}");
        }

        var ownHosts = facts.Hosts.Concat(facts.Members.Select(member => member.Address));
        if (members is not null && _members.Length > 0 && !source.MemberHosts.Intersect(ownHosts).Any())
        {
            return Find(plan, $"{_name} is probably from another cluster than '{facts.Name}'.{members}");
        }

        return Note(plan, isComparable
            ? $"{_name} is probably from a cluster that '{facts.Name}' has replaced.{members}"
            : $"Could not check which cluster {_name} is from.{members}");
    }
}
