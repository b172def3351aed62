using System;
using System.Linq;
using Kv.PowerShell.Local;
using static System.FormattableString;

namespace Kv.PowerShell.Remote;

/// <summary>Everything that a plan knows.</summary>
internal sealed record ClusterFacts(string Name, MachineFacts[] Machines)
{
    public LocalFacts Local { get; init; } = new();

    /// <summary>The members without a session.</summary>
    public Outsider[] Outsiders { get; init; } = [];

    /// <summary>Problems with clocks, ports and firewalls.</summary>
    public string[] Obstacles { get; init; } = [];

    /// <summary>The backup or snapshot of a recovery; null if no machine can read it yet.</summary>
    public SourceFacts? Source { get; init; }

    /// <summary>The lines of the machines' files with data keys. They are read only if a source of a recovery
    /// lacks a key.</summary>
    public string[] DataKeys { get; init; } = [];

    /// <summary>The time of the inspection in UTC.</summary>
    public DateTime Time { get; init; }

    /// <summary>That time, for the names of folders.</summary>
    public string Stamp => Invariant($"{Time:yyyyMMdd-HHmmss}");

    public string[] Hosts => [.. Machines.Select(m => m.Address)];

    /// <summary>The machines of a cluster that a restore or a repair has replaced without them.</summary>
    public MachineFacts[] Returned => [.. Machines.Where(old => Machines.Any(m => Replaces(m, old)))];

    public MachineFacts[] Current => [.. Machines.Except(Returned)];

    /// <summary>True if a restore or repair was interrupted.</summary>
    public bool IsRecovering => Current.Any(m => m.Settings is { IsRecovering: true });

    public MachineFacts[] Ready => [.. Current.Where(m => m.IsReady == Answer.Yes)];

    /// <summary>The members as a ready one lists them; null if none does.</summary>
    public MemberFacts[]? Listed => Ready.Select(m => m.Members).FirstOrDefault(list => list is not null);

    /// <summary>The listed members, or else all that the machines or this computer remember.</summary>
    public MemberFacts[] Members
    {
        get
        {
            if (Listed is { } listed)
            {
                return listed;
            }

            var known = Current.SelectMany(m => m.Members ?? [.. m.RecordedMembers.Select(At)]).ToList();
            var all = known.Count > 0 ? known : Local.Members.Select(At);
            return [.. all.GroupBy(m => m.Address).OrderBy(same => same.Key).Select(same => same.First())];

            static MemberFacts At(string host) =>
                new(JoinHost.Parse(host), JoinHost.Parse(host).ClientUrl.GetLeftPart(UriPartial.Authority));
        }
    }

    /// <summary>The hosts of the voters. A list may lag behind the promotion of a ready member.</summary>
    public string[] Voters =>
        [.. Members.Where(m => !m.IsLearner).Select(m => m.Address).Union(Ready.Select(m => m.Address))];

    /// <summary>Returns why the member at a host is not known to be ready; null if it is ready.</summary>
    public string? ProblemOf(string host)
    {
        if (Array.Find(Machines, m => m.Address == host) is { } machine)
        {
            return Ready.Contains(machine) ? null : machine.Problem ?? "it belongs to another cluster";
        }

        return Array.Find(Outsiders, o => o.Host == host) is { } other ? other.Problem : "it was not checked";
    }

    /// <summary>During a repair, the survivor lists its own cluster as replaced.</summary>
    private static bool Replaces(MachineFacts machine, MachineFacts old) =>
        old.Data.ClusterId is { } id
        && machine.Data.ClusterId != id
        && machine.Settings?.ReplacedClusters.Contains(id) == true
        && old.Settings?.ReplacedClusters.Contains(id) != true;
}

/// <summary>A member without a session. It is ready if it has no problem. It counts as running if this
/// computer or a machine reaches it, which does not show that it is down otherwise.</summary>
internal sealed record Outsider(string Host, bool IsRunning, string? Problem);

/// <summary>A backup or snapshot, and the machine that has read it. The address is null unless it is
/// another than the requested one.</summary>
internal sealed record SourceFacts(int Reader, DataFacts Data, string? Address = null);

/// <summary>What this computer remembers about the cluster.</summary>
internal sealed record LocalFacts
{
    public string[] Members { get; init; } = [];

    public string MembersFile { get; init; } = string.Empty;

    /// <summary>The endpoints in the profile; empty without one.</summary>
    public string[] Endpoints { get; init; } = [];

    public string? ClusterId { get; init; }

    public string ProfileFile { get; init; } = string.Empty;

    /// <summary>Whether the profile is from another computer.</summary>
    public bool IsImported { get; init; }
}
