// The text of kvnode.yaml. Changes replace single top-level keys, so that the operator's own lines and comments stay.

using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Text;
using System.Text.RegularExpressions;
using Newtonsoft.Json;

namespace Kv.PowerShell.Local;

internal sealed class SettingsText(string text)
{
    private const string ClusterComment = "# Cluster: ";
    private const string ReplacesKey = "replaces-clusters";
    private const string ReplacedComment = "# Clusters that this one replaces: ";
    private const string RecoveryComment = "# A restore or repair is in progress.\n";
    private const RegexOptions Options = RegexOptions.Multiline | RegexOptions.CultureInvariant;

    /// <summary>A key with its value, including indented lines and list items.</summary>
    private static readonly Regex Entry = new(@"^(?<key>\w[\w-]*) *:(?<value>.*)\n(([ \t]*(#.*)?\n)*([ \t]+[^\s#]|- ).*\n)*", Options);

    private static readonly Regex Scalar = new("""^("(?<double>(\\["\\/bfnrt]|\\u[0-9a-fA-F]{4}|[^"\\])*)"|'(?<single>(''|[^'])*)'|(?<plain>.*?))((^|\s+)#.*)?$""", Options);

    private static readonly Regex Plain = new(@"^(?!(?i:null)\z)[A-Za-z0-9/]([A-Za-z0-9_./,=:-]*[A-Za-z0-9/])?\z", Options);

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

    public IEnumerable<string> Keys => Entry.Matches(text).Cast<Match>().Select(static entry => entry.Groups["key"].Value);

    /// <summary>The files among the outputs of the log.</summary>
    public IEnumerable<string> LogFiles =>
        from output in ListOf("log-outputs")
        where output is not ("default" or "stderr" or "stdout" or "systemd/journal")
            && !output.StartsWith("/dev/", StringComparison.Ordinal)
        select output;

    /// <summary>The value on the line of a key, or null.</summary>
    public string? this[string key] =>
        Entry.Matches(text).Cast<Match>().LastOrDefault(entry => Is(entry, key)) is { } found && Unquote(found.Groups["value"].Value) is { Length: > 0 } value
            ? value
            : null;

    public static SettingsText OfCluster(string name) => new(ClusterComment + name + "\n");

    /// <summary>Detects the encoding by its byte order mark, because Windows PowerShell writes UTF-16.</summary>
    public static SettingsText FromBytes(byte[] bytes)
    {
        using var reader = new StreamReader(new MemoryStream(bytes));
        return new(reader.ReadToEnd().Replace("\r\n", "\n").TrimEnd('\n') + "\n");
    }

    /// <summary>Adds the comment with the cluster's name if it was deleted.</summary>
    public SettingsText Named(string cluster) => Cluster is null ? new(ClusterComment + cluster + "\n" + text) : this;

    public SettingsText Replacing(IEnumerable<string> ids) =>
        With(ReplacesKey, string.Join(",", ids) is { Length: > 0 } list ? list : null);

    public SettingsText Recovering(bool isInProgress) =>
        new(text.Replace(RecoveryComment, null) + (isInProgress ? RecoveryComment : null));

    /// <summary>Sets a key, or removes it if the value is null.</summary>
    public SettingsText With(string key, string? value) => value is not null && this[key] == value ? this : new(
        Entry.Replace(text, entry => Is(entry, key) ? string.Empty : entry.Value)
        + (value is null ? null : $"{key}: {(Plain.IsMatch(value) ? value : JsonConvert.ToString(value))}\n"));

    public SettingsText With(IEnumerable<KeyValuePair<string, string?>> changes) =>
        changes.Aggregate(this, static (settings, change) => settings.With(change.Key, change.Value));

    /// <summary>Adds the settings of a node that joins, with the cluster key next to this file.</summary>
    public SettingsText Joining(JoinHost host, IEnumerable<string> hosts) =>
        With("host", host.ToString()).With("join", JoinHost.List(hosts)).With("cluster-key-file", "kv.key");

    public byte[] ToBytes() => Encoding.UTF8.GetBytes(text);

    public override string ToString() => text;

    /// <summary>Returns the items of a YAML list, or of a value with commas.</summary>
    private IEnumerable<string> ListOf(string key) =>
        from entry in Entry.Matches(text).Cast<Match>()
        where Is(entry, key)
        from line in entry.Value.Substring(entry.Value.IndexOf(':') + 1).Split('\n')
        from item in Unquote(line.TrimStart(' ', '-')).Trim('[', ']').Split(',')
        let value = Unquote(item)
        where value.Length > 0
        select value;

    private static bool Is(Match entry, string key) => entry.Groups["key"].Value.Equals(key, StringComparison.OrdinalIgnoreCase);

    private static string Unquote(string value)
    {
        var groups = Scalar.Match(value.Trim()).Groups;
        return groups["double"].Success ? Regex.Unescape(groups["double"].Value)
            : groups["single"].Success ? groups["single"].Value.Replace("''", "'")
            : groups["plain"].Value;
    }
}
