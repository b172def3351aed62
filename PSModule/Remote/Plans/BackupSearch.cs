using System.Collections.Generic;
using System.Linq;
using Kv.PowerShell.Calls;

namespace Kv.PowerShell.Remote;

/// <summary>Reads backups for a <see cref="BackupSearch"/>.</summary>
internal interface IBackupReader
{
    /// <summary>Reads the requested point as a restore would.</summary>
    DataFacts Read(string address);

    BackupListing List(string address);

    /// <summary>Returns the backups with related names next to a backup, oldest first, or why they
    /// are unknown.</summary>
    (string[] Addresses, string? Problem) Neighbors(string address);
}

/// <summary>Selects the backup for a restore or repair. Only backups in the cluster's settings are selected
/// automatically. A neighbor may belong to a copy of the cluster, so the user must name it.</summary>
internal sealed class BackupSearch(ClusterFacts facts, RecoveryRequest request, IBackupReader reader)
{
    private readonly string[] _timeline = EarlierBackups.Timeline(facts);
    private readonly string _requested = request.From ?? RecoveryRequest.Configured(facts)!;
    private readonly Dictionary<string, DataFacts> _read = [];
    private readonly Dictionary<string, BackupListing> _listed = [];

    /// <summary>Returns the state, and its backup unless that is the requested one.</summary>
    public (DataFacts Data, string? Address) Run()
    {
        if (Read(_requested) is { Revision: not null } data)
        {
            return (data with { Warnings = [.. data.Warnings, .. LaterNeighbors()] }, null);
        }

        string[] candidates = request.From is null ? Candidates() : [];
        if (candidates.FirstOrDefault(Has) is { } earlier)
        {
            var found = Read(earlier);
            return (found with { Warnings = [.. Doubts(earlier), .. found.Warnings] }, earlier);
        }

        return (request.NeedsSource ? new() { Problem = Refusal(candidates) } : Read(_requested), null);
    }

    private static string Shown(string address) => BackupTarget.Shown(address);

    private static string FromArgument(string address) => $"-From '{Shown(address).Replace("'", "''")}'";

    /// <summary>Returns the backups that may have the point, in the order to try.</summary>
    private string[] Candidates()
    {
        if (request.At is { } time)
        {
            // For a time before all backups, the oldest one names the nearest point.
            var backup = BackupListing.InUseAt(_timeline.Select(List), time)
                ?? _timeline.Select(List).FirstOrDefault(listing => listing.Periods.Length > 0);
            return [backup?.Destination ?? _requested];
        }

        // The latest state is in the backup before only if an interrupted command has left an empty one.
        var count = request.Revision > 0 ? _timeline.Length : facts.IsRecovering ? 2 : 1;
        return [.. Enumerable.Reverse(_timeline).Take(count)];
    }

    /// <summary>Returns warnings about later backups that might have had the point.</summary>
    private IEnumerable<string> Doubts(string chosen) =>
        from address in _timeline.SkipWhile(address => address != chosen).Skip(1)
        let listing = List(address)
        where !request.HasPoint
            || listing.Problem.Length > 0
            || (address == _requested && listing.Periods.Length == 0)
        select $"{Shown(address)} cannot be used ({Read(address).Problem?.TrimEnd('.')}), so the state comes "
            + $"from the earlier backup {Shown(chosen)}.";

    /// <summary>After the loss of all machines, the user may remember only the first destination.</summary>
    private IEnumerable<string> LaterNeighbors()
    {
        if (request.HasPoint || _timeline.Length > 0)
        {
            return [];
        }

        var (neighbors, problem) = reader.Neighbors(_requested);
        if (problem is not null)
        {
            return [Unsearched(problem)];
        }

        return from address in neighbors
               let last = List(address).Periods.LastOrDefault()
               where last?.To > List(_requested).Periods.LastOrDefault()?.To
               select $"The backup {Shown(address)} ends later than {Shown(_requested)}, at "
                   + $"{BackupListing.Text(last.To)}. If it belongs to "
                   + $"this cluster and not to a copy, restore with {FromArgument(address)}.";
    }

    private string Refusal(string[] candidates)
    {
        string[] own = [.. _timeline.Union([_requested])];
        var known = own.Select(address => address.TrimEnd('/', '\\'));
        var (found, problem) = reader.Neighbors(_requested);
        string[] neighbors = [.. found.Except(known)];
        List<string> parts =
        [
            .. from address in candidates.DefaultIfEmpty(_requested)
               let name = own.Length > 1 ? Shown(address) + ": " : null
               select $"{name}{Read(address).Problem?.TrimEnd('.')}.",
        ];

        // Without a point, every backup has a latest state, and only the user knows which one is right.
        var holder = Enumerable.Reverse(own).Concat(Enumerable.Reverse(neighbors))
            .Where(address => request.At is { } time ? List(address).Has(time) : request.Revision > 0)
            .FirstOrDefault(Has);
        if (holder is not null)
        {
            var isOwn = request.From is not null && own.Contains(holder);
            parts.Add($"The backup {Shown(holder)} has this point. "
                + (isOwn ? "Use " : "If it has the history of this cluster, use ")
                + $"{FromArgument(holder)}.");
        }

        AddPeriods("These periods can be restored:", own);
        AddPeriods("With -From, also these periods, which may belong to a copy of the cluster:", neighbors);
        return string.Join(" ", problem is null ? parts : parts.Append(Unsearched(problem)));

        void AddPeriods(string heading, string[] addresses)
        {
            if (addresses.Any(address => List(address).Periods.Length > 0))
            {
                parts.Add($"{heading} {BackupListing.Describe(addresses.Select(List))}");
            }
        }
    }

    private string Unsearched(string problem) =>
        $"It is unknown whether other backups lie next to {Shown(_requested)} ({problem.TrimEnd('.')}).";

    private bool Has(string address) => Read(address).Revision is not null;

    private DataFacts Read(string address) =>
        _read.TryGetValue(address, out var data) ? data : _read[address] = reader.Read(address);

    private BackupListing List(string address) =>
        _listed.TryGetValue(address, out var listing) ? listing : _listed[address] = reader.List(address);
}
