using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Kv.Core.Apply;
using Kv.Core.Raft;
using Kv.Node.Platform;
using Kv.Node.Storage.Backups;
using Kv.Node.Storage.Log;

namespace Kv.Node.Engine.Backups;

/// <summary>Recognizes the backup of this cluster. The cluster id is not enough, because clusters created with the same
/// flags have the same one. So a backup is also named after an entry of the log, which is different in every cluster.
/// Members remember that name on disk, because the log does not keep the entry.</summary>
internal sealed class BackupIdentity
{
    private const int BytesMax = 128;

    /// <summary>Number of recent entries among which one with content is chosen.</summary>
    private const ulong Searched = 1_000;

    private readonly IDisk _disk;
    private readonly string _path;
    private readonly AppliedLog _log;
    private readonly string _cluster;

    /// <summary>The names that other members reported. They can differ if several members began a backup.</summary>
    private readonly HashSet<string> _reported = [];

    public BackupIdentity(ulong clusterId, IDisk disk, string path, AppliedLog log)
    {
        (_cluster, _disk, _path, _log) = (clusterId.ToString("x", CultureInfo.InvariantCulture), disk, path, log);
    }

    /// <summary>False until <see cref="Load"/> has succeeded.</summary>
    public bool IsLoaded { get; private set; }

    /// <summary>The name of the cluster's backup; empty if unknown.</summary>
    public string Backup { get; private set; } = "";

    /// <summary>This cluster as the owner of its backup; null if it is not known to have one.</summary>
    public BackupOwner? Owner => Backup.Length > 0 ? new BackupOwner(_cluster, Backup) : null;

    /// <summary>Reads the name from the disk, unless that has already succeeded.</summary>
    public void Load()
    {
        if (!IsLoaded && _disk.Exists(_path))
        {
            using var file = _disk.OpenRead(_path);
            Span<byte> text = stackalloc byte[BytesMax];
            Backup = Encoding.ASCII.GetString(text[..file.Read(text, 0)]);
        }

        IsLoaded = true;
    }

    /// <summary>Returns this cluster as the owner of a new backup; null if its log has no suitable entry yet.</summary>
    public BackupOwner? NewOwner(StoreState state, ulong member)
    {
        var joined = state.Etcd is null ? 0 : member;
        if (Owner is { } known)
        {
            // Members that are down now recognize only this name.
            return known with { Joined = joined };
        }

        // Each search may scan a segment, so one must usually do. Only a shorter log, as after a restore, is searched entry by entry.
        var (last, most) = (state.AppliedIndex, Math.Min(Searched, state.AppliedIndex));
        var count = _log.Find(last - most + 1, last, state.AppliedTerm, out _) == LogCoverage.Complete ? most : 1;
        for (; count <= most && _log.Find(last - count + 1, last, state.AppliedTerm, out var entries) == LogCoverage.Complete; count++)
        {
            if (entries.Select(entry => entry.Copy()).LastOrDefault(entry => HistoryHash.IsUnique(entry.Kind, entry.Data.Span)) is { } chosen)
            {
                return new BackupOwner(_cluster, NameOf(chosen), joined);
            }
        }

        return null;
    }

    /// <summary>Returns true if a backup belongs to this cluster.</summary>
    public bool Owns(BackupOwner owner, StoreState state)
    {
        var wasMember = state.RemovedMembers.Concat(state.Members.Select(member => member.Id)).Contains(owner.Joined);
        if (owner.ClusterId != _cluster || !(owner.IsSame(Owner) || _reported.Contains(owner.Backup) || wasMember || HasEntry(owner.Backup)))
        {
            return false;
        }

        Remember(owner.Backup);
        return true;
    }

    /// <summary>Returns the hash of the local log at an entry, which is unknown if the log starts too late; null if it has no entry with
    /// this term yet.</summary>
    public HistoryHash? HistoryAt(ulong index, ulong term)
    {
        HistoryHash hash = default;
        for (ulong count = 1; !hash.IsKnown && count <= Searched && count < 2 * index; count *= 2)
        {
            var coverage = _log.Find(index - Math.Min(count, index) + 1, index, term, out var entries);
            if (coverage != LogCoverage.Complete)
            {
                return coverage == LogCoverage.Deleted ? hash : null;
            }

            hash = entries.Aggregate(hash, (before, entry) => before.Next(entry.Term, entry.Kind, entry.Data.Span));
        }

        return hash;
    }

    /// <summary>Notes the name of the cluster's backup as another member reports it.</summary>
    public void Learn(string backup)
    {
        if (backup.Length > 0)
        {
            _reported.Add(backup);
            Remember(Backup.Length > 0 ? Backup : backup);
        }
    }

    private void Remember(string backup)
    {
        if (backup == Backup || backup.Length is 0 or > BytesMax)
        {
            return;
        }

        _disk.Replace(_path, _path + ".new", Encoding.ASCII.GetBytes(backup));
        Backup = backup;
    }

    private static string NameOf(Entry entry) => string.Create(
        CultureInfo.InvariantCulture, $"{entry.Index:x}-{entry.Term:x}-{Convert.ToHexStringLower(SHA256.HashData(entry.Data.Span)[..16])}");

    private bool HasEntry(string backup) =>
        backup.Split('-') is [var index, var term, _]
        && BackupNames.TryParseHex(index, out var at)
        && BackupNames.TryParseHex(term, out var since)
        && _log.Find(at, at, since, out var entries) == LogCoverage.Complete
        && entries.All(entry => NameOf(entry.Copy()) == backup);
}
