using System;
using System.Linq;
using System.Text.RegularExpressions;
using Kv.PowerShell.Calls;
using Kv.PowerShell.Values;

namespace Kv.PowerShell.Commands;

/// <summary>Points from a time that a command could not read to the backup that has it.</summary>
/// <param name="Timeline">The cluster's backups, oldest first; empty if they are unknown.</param>
/// <param name="Time">The value of -AsOf.</param>
internal sealed record BackupAdvice(BackupListing[] Timeline, DateTime Time)
{
    /// <summary>The keys that were requested; null if they are unknown.</summary>
    public KeyRange? Range { get; init; }

    /// <summary>The value of -BackupKeyFile, or null.</summary>
    public string? KeyFile { get; init; }

    /// <summary>Whether Restore-KvKey finds a key file by itself.</summary>
    public bool HasSavedKey { get; init; }

    /// <summary>The name of the cluster, or empty if it has none. Null for the default connection.</summary>
    public string? Connection { get; init; }

    /// <summary>Returns the advice for Get-KvKey, or null.</summary>
    public string? ForRead() => Holder() is { } holder
        ? $"The backup {holder.Destination} has this time. To see how the keys differ from now, run: "
            + $"{Command(holder)} -WhatIf"
        : Periods();

    /// <summary>Returns the advice for Restore-KvKey after it could not read a backup, or null.</summary>
    public string? ForRestore(string address) => Holder() switch
    {
        null => Periods(),
        var holder when holder.Destination == address => "The members can read this time from their "
            + $"backup, but this computer cannot. On a computer that can read it, run: {Command(holder)}",
        var holder => $"The backup {holder.Destination} has this time. Run: {Command(holder)}",
    };

    /// <summary>PowerShell also ends a string at typographic quotes.</summary>
    private static string Quoted(string text) => $"'{Regex.Replace(text, "['\u2018-\u201B]", "$0$0")}'";

    private BackupListing? Holder() =>
        BackupListing.InUseAt(Timeline, Time) is { } backup && backup.Has(Time) ? backup : null;

    private string? Periods() => BackupListing.Describe(Timeline) is { Length: > 0 } periods
        ? $"No readable backup has this time. {periods}"
        : null;

    private string Command(BackupListing holder)
    {
        var start = Range is { } range ? KvText.Decode(range.Start) : string.Empty;
        var exact = start.Replace("*", "`*");
        var keys = Range is { IsSingle: true } ? Quoted(exact)
            : start.Trim('\0').Length > 0 && Range!.End!.SequenceEqual(KeyRange.Prefix(start).End!)
                ? Quoted(Selection.IsFolderName(start) ? exact + "*" : exact) + " -Prefix"
            : "FOLDER/";
        var keyFile = KeyFile is not null ? Quoted(KeyFile)
            : holder.IsEncrypted && !HasSavedKey ? "KEYFILE"
            : null;
        var connection = Connection is { Length: 0 } ? "$connection"
            : Connection is null ? null
            : Quoted(Connection);
        return $"Restore-KvKey {keys} -AsOf {BackupListing.Text(Time)} -From {Quoted(holder.Destination)}"
            + (keyFile is null ? null : $" -BackupKeyFile {keyFile}")
            + (connection is null ? null : $" -Connection {connection}");
    }
}
