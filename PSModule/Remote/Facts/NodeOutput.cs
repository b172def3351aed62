using System;
using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using System.Text.RegularExpressions;
using Kv.PowerShell.Client;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Local;
using Newtonsoft.Json;
using Newtonsoft.Json.Linq;

namespace Kv.PowerShell.Remote;

/// <summary>The output of kvnode check -w json.</summary>
internal sealed record CheckReport
{
    public Finding[] Checks { get; init; } = [];

    public string[] UnknownKeys { get; init; } = [];

    public string? Backup { get; init; }

    /// <summary>Null before Kv 0.6.0, and if the settings are invalid.</summary>
    public bool? ClientPortUsesClusterKey { get; init; }

    public long? Revision { get; init; }

    public ulong? LastTerm { get; init; }

    public ulong? LastIndex { get; init; }

    public Inventory? Inventory { get; init; }

    public DataFacts ToData() => new()
    {
        Inventory = Inventory,
        Revision = Revision,
        LastTerm = LastTerm,
        LastIndex = LastIndex,
        Problem = Revision is null ? Checks.FirstOrDefault(check => check.Topic == "data")?.Text : null,
    };
}

internal sealed record Finding(string Grade, string Topic, string What, string Text)
{
    public bool IsAboutIdentities => Topic is "identities" or "kerberos";
}

/// <summary>Reads the results of kvnode's commands. Releases before 0.5.0 print only text, which no other
/// class interprets.</summary>
internal sealed class NodeOutput(Version? release)
{
    /// <summary>For a rollback, which also runs without this computer.</summary>
    public const string UnreadableDataLine = "^failed +data in";

    public bool IsJson => release is null || release >= new Version(0, 5);

    /// <summary>The flags that select the format.</summary>
    public string[] Flags => IsJson ? ["-w", "json"] : [];

    /// <summary>The command that reads a point of a backup.</summary>
    public string[] BackupStatus =>
        IsJson ? ["backup", "status", .. Flags] : ["backup", "keys", $"--prefix={Guid.NewGuid()}"];

    public static string[] Warnings(string[] lines) => [.. After(NodeTool.WarningStart, lines)];

    public static DataFacts Snapshot(string[] lines) =>
        new() { Revision = (long?)Json(lines)["revision"], SizeBytes = (long?)Json(lines)["totalSize"] };

    public static Inventory? SnapshotInventory(string[] lines) =>
        Json(lines) is { HasValues: true } json ? json.ToObject<Inventory>() : null;

    public static CertificateFacts Certificate(string[] lines, string? problem) =>
        Json(lines) is { HasValues: true } json
            ? json.ToObject<CertificateFacts>()!
            : new() { Problems = [problem ?? "kvnode check-certificate printed nothing"] };

    /// <summary>Reads the text of kvnode backup list, which is the same in all releases.</summary>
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

    public CheckReport Check(string[] lines)
    {
        if (IsJson)
        {
            return Json(lines).ToObject<CheckReport>()!;
        }

        Finding[] checks =
        [
            .. from line in lines
               let parts = Regex.Match(line, @"^(ok|warning|failed) +((\w+).*?): (.*)").Groups
               where parts[0].Success
               select new Finding(parts[1].Value, parts[3].Value, parts[2].Value, parts[4].Value),
        ];
        var backup = checks.FirstOrDefault(check => check.Topic == "backup");
        return new()
        {
            Checks = checks,
            UnknownKeys = [.. Matches("(?<=unrecognized key \")[^\"]+", lines)],
            Backup = backup is null ? null : backup.Grade == "ok" ? "found" : "unreadable",
        };
    }

    public DataFacts Backup(string[] lines)
    {
        var data = IsJson
            ? Json(lines).ToObject<DataFacts>()!
            : new()
            {
                Revision = (long?)Json(lines).SelectToken("header.revision"),
                Time = Matches(@"\d{4}-\S+Z", After(NodeTool.PointStart, lines)).FirstOrDefault(),
            };
        return data with { Warnings = Warnings(lines) };
    }

    /// <summary>Returns whether kvnode backup init has found a backup.</summary>
    public bool HasBackup(string[] lines) => IsJson
        ? (bool?)Json(lines)["hasBackup"] == true
        : lines.Any(line => line.Contains("already contains a backup"));

    /// <summary>Returns how kvnode init describes what it has restored, or null.</summary>
    public string? Restored(string[] lines) =>
        IsJson ? (string?)Json(lines)["restored"] : After("restored ", lines).FirstOrDefault();

    /// <summary>Returns an empty object if the program printed none.</summary>
    private static JObject Json(string[] lines) => JsonConvert.DeserializeObject<JObject>(
        Array.Find(lines, line => line.StartsWith("{", StringComparison.Ordinal)) ?? "{}",
        new JsonSerializerSettings { DateParseHandling = DateParseHandling.None })!;

    private static IEnumerable<string> After(string start, string[] lines) =>
        from line in lines
        where line.StartsWith(start, StringComparison.Ordinal)
        select line.Substring(start.Length);

    private static IEnumerable<string> Matches(string pattern, IEnumerable<string> lines) =>
        lines.Select(line => Regex.Match(line, pattern).Value).Where(value => value.Length > 0);
}
