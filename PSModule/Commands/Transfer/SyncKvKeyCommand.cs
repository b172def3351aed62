using System;
using System.Collections.Generic;
using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Client;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Updates keys to match files. Reads and compares all files before the first write, then writes only the differences,
/// and only if the keys have not changed since the comparison.</summary>
[Cmdlet(VerbsData.Sync, "KvKey", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.Medium, DefaultParameterSetName = ByPath)]
[OutputType(typeof(KvFileDifference))]
public sealed class SyncKvKeyCommand : KeyFileCommandBase
{
    /// <summary>The prefix to add to each key. Other keys are never changed.</summary>
    [Parameter(Position = 1)]
    [ArgumentCompleter(typeof(KvKeyCompleter))]
    [KeyTransformation]
    public string Prefix { get; set; } = string.Empty;

    /// <summary>Removes the keys with -Prefix that are not in the files.</summary>
    [Parameter]
    [UnsetTransformation(false)]
    public SwitchParameter Delete { get; set; }

    /// <summary>Also changes and removes keys with a lease, such as locks. A changed key loses its lease.</summary>
    [Parameter]
    [UnsetTransformation(false)]
    public SwitchParameter IncludeLeased { get; set; }

    /// <summary>Returns the added, changed and removed keys. -WhatIf always does.</summary>
    [Parameter]
    public SwitchParameter PassThru { get; set; }

    /// <inheritdoc/>
    protected override void BeginProcessing()
    {
        base.BeginProcessing();
        if (string.IsNullOrEmpty(Prefix) && IsTyped(nameof(Prefix)))
        {
            End(KvValueException.InvalidArgument("The prefix is empty. Omit it to use none."), null);
        }

        if (Delete && !Prefix.EndsWith(Separator, StringComparison.Ordinal) && Prefix.LastOrDefault() != '/')
        {
            End(
                new KvValueException(
                    KvErrorId.ParameterConflict, ErrorCategory.InvalidArgument, $"-Delete needs a -Prefix that ends in '{Separator}', so that it cannot remove keys outside a folder."),
                Prefix);
        }
    }

    /// <inheritdoc/>
    protected override void EndProcessing()
    {
        var target = string.Join(", ", Files);
        try
        {
            Sync(target);
        }
        catch (KvException failure)
        {
            End(failure, target);
        }
    }

    private void Sync(string target)
    {
        var prefix = new KeyPrefix(Prefix, Separator);
        var layers = ReadLayers((file, key) => file.IsExact ? RequirePrefix(file, key) : prefix.KeyOf(key));
        KeyValue[] wanted = [.. layers.Rows().Select(static one => one.Row)];
        if (Delete && wanted.Length == 0)
        {
            throw new KvValueException(
                KvErrorId.ExportInvalid, ErrorCategory.InvalidData, $"{target}: no keys found, so nothing was removed.")
            {
                RecommendedAction = "To remove all keys with a prefix, use Remove-KvKey -Prefix.",
            };
        }

        var differences = Differences(wanted, layers);
        var skipped = IncludeLeased ? 0 : SpareLeased(differences);
        new KeyReview(
            this,
            request => Send((client, call) => client.TxnAsync(request, call)),
            (before, after) => WithOrigin(
                new KvFileDifference(before, after, after is null ? null : SourceOf(after))))
            .Apply(differences, Used.ToString(), target, wanted.Length - skipped, PassThru);

        string SourceOf(KeyValue row) => layers.Values[KvText.Decode(row.Key)].Path;
    }

    private List<(KeyValue? Before, KeyValue? After)> Differences(KeyValue[] wanted, KeyLayers layers)
    {
        // Without -Delete, only the keys of the files and the stored items of their lists matter.
        var ranges = wanted
            .Where(row => layers.ListOf(KvText.Decode(row.Key)) is null)
            .Select(static row => new RangeRequest { Key = row.Key })
            .Concat(layers.ReplacedRanges().Select(static list => list.Range))
            .OrderBy(static range => range.Key, KeyLayers.ByteOrder)
            .ToList();
        try
        {
            return [.. RowPairs.Of(Stored(ranges), wanted).Where(IsDifferent)];
        }
        catch (KvException denied) when (denied.ErrorId == KvErrorId.PermissionDenied && !Delete)
        {
            // The single range also covers the keys between those of the files.
            var stored = ranges.SelectMany(range => Rows(range)).GroupBy(static r => KvText.Decode(r.Key));
            return [.. RowPairs.Of(stored.Select(static same => same.First()), wanted).Where(IsDifferent)];
        }

        bool IsDifferent((KeyValue? Before, KeyValue? After) pair)
        {
            if (pair.After is not null)
            {
                return pair.Before is null || !pair.Before.Value.SequenceEqual(pair.After.Value);
            }

            var key = KvText.Decode(pair.Before!.Key);
            return (Delete || layers.Replaces(key)) && !layers.IsSkipped(key);
        }
    }

    /// <summary>Drops the differences of keys with a lease, which belong to running programs. Returns how many of these keys are in
    /// the files.</summary>
    private int SpareLeased(List<(KeyValue? Before, KeyValue? After)> differences)
    {
        var leased = differences.FindAll(IsLeased);
        foreach (var (before, after) in leased)
        {
            // Locks next to the settings are normal, but a value that is not deployed needs attention.
            Action<string> write = after is null ? WriteVerbose : WriteWarning;
            write($"Skipped the key '{Printable.Line(KvText.Decode(before!.Key))}' because it has a lease. To include it, add -IncludeLeased.");
        }

        differences.RemoveAll(IsLeased);
        return leased.Count(static d => d.After is not null);

        static bool IsLeased((KeyValue? Before, KeyValue? After) difference) => difference.Before is { Lease: not 0 };
    }

    /// <summary>The format Exact has full keys, so -Prefix only limits which keys may change.</summary>
    private string RequirePrefix(KeyFile file, string key) => key.StartsWith(Prefix, StringComparison.Ordinal)
        ? key
        : throw KeyFile.Invalid($"{file.FullName}: the key '{key}' does not begin with '{Prefix}'.");

    /// <summary>Reads the stored keys at one revision: all with -Prefix, or one range that covers the given
    /// ones.</summary>
    private IEnumerable<KeyValue> Stored(List<RangeRequest> ranges)
    {
        if (Delete)
        {
            var all = KeyRange.Prefix(Prefix);
            return Rows(new RangeRequest { Key = all.Start, RangeEnd = all.End });
        }

        var end = ranges
            .Select(static byte[] (r) => r.RangeEnd is { Length: > 0 } last ? last : [.. r.Key, 0])
            .OrderBy(static key => key, KeyLayers.ByteOrder)
            .LastOrDefault();
        return end is null ? [] : Rows(new RangeRequest { Key = ranges[0].Key, RangeEnd = end });
    }
}
