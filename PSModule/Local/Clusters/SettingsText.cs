// The text of kvnode.yaml. Changes replace single top-level keys, so that the operator's own lines and comments stay.

using System;
using System.Collections.Generic;
using System.Linq;
using System.Text;
using System.Text.RegularExpressions;

namespace Kv.PowerShell.Local;

internal sealed class SettingsText(string text, string fileName = "kvnode.yaml")
{
    private const string ClusterComment = "# Cluster: ";
    private const string ReplacesKey = "replaces-clusters";
    private const string ReplacedComment = "# Clusters that this one replaces: ";
    private const string RecoveryComment = "# A restore or repair is in progress.\n";
    private const RegexOptions Options = RegexOptions.Multiline | RegexOptions.CultureInvariant;

    private readonly Lazy<List<SettingsEntry>> _entries = new(() => SettingsEntry.Parse(text, fileName));

    /// <summary>The name in the comment that marks the machine as a part of a cluster, or null.</summary>
    public string? Cluster => Regex.Match(text, $@"^{ClusterComment}(\S+)", Options) is { Success: true } match ? match.Groups[1].Value : null;

    /// <summary>The ids of the clusters whose clients continue with this one.</summary>
    public string[] Predecessors => [.. ListOf(ReplacesKey).Select(static id => id.ToLowerInvariant())];

    /// <summary>The ids of the clusters before each restore or repair. Kv 0.5.0 wrote them in a comment, and
    /// also for a copy, so that comment never redirects clients.</summary>
    public string[] ReplacedClusters =>
    [
        .. Regex.Match(text, $"^{ReplacedComment}(.+)", Options).Groups[1].Value
            .Split([' '], StringSplitOptions.RemoveEmptyEntries).Union(Predecessors),
    ];

    public bool IsRecovering => text.Contains(RecoveryComment);

    public IEnumerable<string> Keys => _entries.Value.Select(static entry => entry.Key);

    /// <summary>The files among the outputs of the log.</summary>
    public IEnumerable<string> LogFiles =>
        from output in ListOf("log-outputs")
        where output is not ("default" or "stderr" or "stdout" or "systemd/journal")
            && !output.StartsWith("/dev/", StringComparison.Ordinal)
        select output;

    /// <summary>The value of a key, with commas between the items of a list; null if it has none.</summary>
    public string? this[string key] =>
        _entries.Value.FindLast(entry => entry.Is(key)) is { Text: { Length: > 0 } value } ? value : null;

    public static SettingsText OfCluster(string name) => new(ClusterComment + name + "\n");

    public static SettingsText FromBytes(byte[] bytes, string fileName = "The file")
    {
        var decoded = TextFile.TryDecode(bytes)
            ?? throw SettingsEntry.Invalid($"{fileName} is not valid UTF-8.");
        return new(decoded.Replace("\r\n", "\n").TrimEnd('\n') + "\n", fileName);
    }

    /// <summary>Adds the comment with the cluster's name if it was deleted.</summary>
    public SettingsText Named(string cluster) => Cluster is null ? new(ClusterComment + cluster + "\n" + text) : this;

    public SettingsText Replacing(IEnumerable<string> ids) =>
        With(ReplacesKey, string.Join(",", ids) is { Length: > 0 } list ? list : null);

    public SettingsText Recovering(bool isInProgress) =>
        new(text.Replace(RecoveryComment, null) + (isInProgress ? RecoveryComment : null));

    /// <summary>Sets a key, or removes it if the value is null.</summary>
    public SettingsText With(string key, string? value)
    {
        if (value is not null && this[key] == value)
        {
            return this;
        }

        try
        {
            return new(FormatLibrary.SetYaml(text, key, value));
        }
        catch (InvalidDataException problem)
        {
            throw SettingsEntry.Invalid($"{fileName}, {problem.Message}.");
        }
    }

    public SettingsText With(IEnumerable<KeyValuePair<string, string?>> changes) =>
        changes.Aggregate(this, static (settings, change) => settings.With(change.Key, change.Value));

    /// <summary>Adds the settings of a node that joins, with the cluster key next to this file.</summary>
    public SettingsText Joining(JoinHost host, IEnumerable<string> hosts) =>
        With("host", host.ToString()).With("join", JoinHost.List(hosts)).With("cluster-key-file", "kv.key");

    public byte[] ToBytes() => Encoding.UTF8.GetBytes(text);

    public override string ToString() => text;

    /// <summary>Returns the items of a YAML list, or of a value with commas.</summary>
    private IEnumerable<string> ListOf(string key) =>
        (this[key] ?? string.Empty).Split(',').Select(static item => item.Trim()).Except([string.Empty]);
}
