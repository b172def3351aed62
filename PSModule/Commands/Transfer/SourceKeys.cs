using System.Management.Automation;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Local;

namespace Kv.PowerShell.Commands;

/// <summary>Presents a folder of keys as the file that an export would write, so that a sync from that folder
/// follows the rules for files.</summary>
/// <param name="source">The prefix of the keys.</param>
/// <param name="destination">The prefix that replaces it.</param>
/// <param name="separator">The separator in the keys.</param>
internal sealed class SourceKeys(string source, string destination, string separator)
{
    private readonly FileLimits _limits = new(separator);

    public bool IncludesLeased { get; init; }

    public bool ExcludesSecrets { get; init; }

    /// <summary>The keys below the destination that are not secrets, although those of the source
    /// are.</summary>
    public List<string> MissingSecrets { get; } = [];

    /// <summary>Returns the one folder that the source prefixes of a sync name.</summary>
    /// <exception cref="KvValueException">It cannot be synced to the prefix.</exception>
    public static string FolderOf(IReadOnlyCollection<string> sources, string prefix, string separator)
    {
        if (prefix.Length == 0)
        {
            throw KvValueException.Conflict("-SourcePrefix needs a -Prefix, which names the destination.");
        }

        if (sources.Count > 1)
        {
            throw KvValueException.Conflict("A sync has one source prefix, but the pipeline has several.");
        }

        var from = new KeyPrefix(sources.Single(), separator).Folder;
        var to = new KeyPrefix(prefix, separator).Folder;
        if (from.StartsWith(to, StringComparison.Ordinal) || to.StartsWith(from, StringComparison.Ordinal))
        {
            throw KvValueException.Conflict(
                $"'{from}' and '{to}' overlap, so the sync would change its own source. "
                + "Use two separate folders.");
        }

        return from;
    }

    /// <exception cref="KvValueException">The folder has no keys, has a secret, or exceeds the limits of a
    /// file.</exception>
    public async Task<KeyLayer> ReadAsync(ClusterClient client, Call call)
    {
        var rows = await ClusterClient.RereadAsync(ReadRowsAsync).ConfigureAwait(false);
        if (rows.Count == 0)
        {
            var message = $"The source '{source}' has no keys to sync. Nothing was written.";
            throw new KvValueException(KvErrorId.KeyNotFound, ErrorCategory.ObjectNotFound, message);
        }

        var secrets = rows.Where(PlanRules.IsSecret).Select(CopyOf).ToList();
        var present = await new KeyReader(client, call).ReadKeysAsync(secrets.Select(KvText.Encode))
            .ConfigureAwait(false);
        MissingSecrets.AddRange(secrets.Except(present.Where(PlanRules.IsSecret).Select(PlanRules.NameOf)));
        var entries = rows.ConvertAll(EntryOf);
        return new(source, [.. Lists(entries), .. entries]);

        Task<List<KeyValue>> ReadRowsAsync() =>
            new RangePager(client, KeyRanges.OfPrefix(KvText.Encode(source)))
                .ReadAllAsync(call, row => (IncludesLeased || row.Lease == 0) && !OwnKeys.Contains(row));
    }

    private string CopyOf(KeyValue row) => destination + KvText.Decode(row.Key).Substring(source.Length);

    /// <summary>The password of one environment must not replace that of another by default.</summary>
    private FileEntry EntryOf(KeyValue row)
    {
        var key = KvText.Decode(row.Key);
        if (_limits.Count(key, row.Value) is { } limit)
        {
            throw KeyFile.Invalid($"The source '{source}', at '{key}': {limit}.");
        }

        var copy = CopyOf(row);
        if (!SecretValues.IsReference(row.Value))
        {
            return new(copy, EntryKind.Value, row.Value, 0);
        }

        const string Advice =
            "A sync does not copy secrets. Add -ExcludeSecrets to keep the destination's own values.";
        return ExcludesSecrets
            ? new(copy, EntryKind.Skipped, null, 0)
            : throw KvValueException.Secret(key, Advice);
    }

    private IEnumerable<FileEntry> Lists(List<FileEntry> entries)
    {
        var keys =
            entries.Select(one => new Setting(one.Key.Substring(destination.Length), SettingKind.Value));
        return
            from setting in new SettingTree(keys, separator).WithLists().Settings
            where setting.Kind == SettingKind.List
            select new FileEntry(destination + setting.Key, EntryKind.List, null, 0);
    }
}
