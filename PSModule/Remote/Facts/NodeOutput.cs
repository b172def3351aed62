using System;
using System.Globalization;
using System.Linq;
using System.Text.RegularExpressions;
using Kv.Common.Recovery;
using Kv.PowerShell.Calls;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Local;
using Newtonsoft.Json;
using Newtonsoft.Json.Linq;

namespace Kv.PowerShell.Remote;

/// <summary>Reads the results of kvnode's commands.</summary>
internal static class NodeOutput
{
    public static string[] Warnings(string[] lines) =>
    [
        .. from line in lines
           where line.StartsWith(NodeTool.WarningStart, StringComparison.Ordinal)
           select line.Substring(NodeTool.WarningStart.Length),
    ];

    public static DataFacts Snapshot(string[] lines) =>
        new() { Revision = (long?)Json(lines)["revision"], SizeBytes = (long?)Json(lines)["totalSize"] };

    public static Inventory? SnapshotInventory(string[] lines) =>
        Json(lines) is { HasValues: true } json ? json.ToObject<Inventory>() : null;

    public static CertificateFacts Certificate(string[] lines, string? problem) =>
        Json(lines) is { HasValues: true } json
            ? json.ToObject<CertificateFacts>()!
            : new() { Problems = [problem ?? "kvnode check-certificate printed nothing"] };

    /// <summary>Reads the text of kvnode backup list.</summary>
    public static BackupListing Listing(string destination, string[] lines, string? problem)
    {
        var periods =
            from line in lines
            let times = Regex.Match(line, @"^(\d\S+Z)(?: to (\S+Z), every second)?$").Groups
            where times[0].Success
            select new BackupPeriod(Time(times[1].Value), Time(times[times[2].Success ? 2 : 1].Value));
        var isEmpty = problem is null || Regex.IsMatch(problem, " contains no (backup|complete snapshot)");
        return new(destination) { Periods = [.. periods], Problem = isEmpty ? string.Empty : problem! };

        static DateTime Time(string text) =>
            DateTime.Parse(text, CultureInfo.InvariantCulture, DateTimeStyles.AdjustToUniversal);
    }

    /// <summary>Reads the output of kvnode backup find.</summary>
    public static string[] Neighbors(string[] lines) =>
        [.. lines.Select(line => (string?)Json([line])["destination"]).OfType<string>()];

    public static CheckReport Check(string[] lines) => Json(lines).ToObject<CheckReport>()!;

    public static DataFacts ToData(this CheckReport report) => new()
    {
        Inventory = report.Inventory,
        Revision = report.Revision,
        LastTerm = report.LastTerm,
        LastIndex = report.LastIndex,
        Problem = report.Revision is null ? report.Checks.Find(check => check.Topic == "data")?.Text : null,
    };

    /// <summary>Returns the members' hosts, spelled like <see cref="MachineFacts.Address"/>.</summary>
    public static string[] HostsOf(Inventory? inventory) =>
    [
        .. (inventory?.PeerUrls ?? [])
            .Select(text => Uri.TryCreate(text, UriKind.Absolute, out var url) ? new JoinHost(url) : null)
            .OfType<JoinHost>().Select(host => host.ToString()).Distinct(),
    ];

    public static DataFacts Backup(string[] lines) =>
        Json(lines).ToObject<DataFacts>()! with { Warnings = Warnings(lines) };

    /// <summary>Returns whether kvnode backup init has found a backup.</summary>
    public static bool HasBackup(string[] lines) => (bool?)Json(lines)["hasBackup"] == true;

    /// <summary>Returns how kvnode init describes what it has restored, or null.</summary>
    public static string? Restored(string[] lines) => (string?)Json(lines)["restored"];

    /// <summary>Returns an empty object if the program printed none.</summary>
    private static JObject Json(string[] lines) => JsonConvert.DeserializeObject<JObject>(
        Array.Find(lines, line => line.StartsWith("{", StringComparison.Ordinal)) ?? "{}",
        new JsonSerializerSettings { DateParseHandling = DateParseHandling.None })!;
}
