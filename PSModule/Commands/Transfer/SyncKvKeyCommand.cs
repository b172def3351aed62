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
    private readonly List<string> _paths = [];

    /// <summary>The file that contains each key's value.</summary>
    private readonly Dictionary<string, string> _sources = [];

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

        if (Delete && !Prefix.EndsWith(Separator, StringComparison.Ordinal))
        {
            End(
                new KvValueException(
                    KvErrorId.ParameterConflict, ErrorCategory.InvalidArgument, $"-Delete needs a -Prefix that ends in '{Separator}', so that it cannot remove keys outside a folder."),
                Prefix);
        }
    }

    /// <inheritdoc/>
    protected override void ProcessRecord() => _paths.AddRange(Files());

    /// <inheritdoc/>
    protected override void EndProcessing()
    {
        var target = string.Join(", ", _paths);
        try
        {
            Reading(() => Sync(target));
        }
        catch (KvException failure)
        {
            End(failure, target);
        }
    }

    private void Sync(string target)
    {
        var wanted = ReadFiles();
        if (Delete && wanted.Length == 0)
        {
            throw new KvValueException(
                KvErrorId.ExportInvalid, ErrorCategory.InvalidData, $"{target}: no keys found, so nothing was removed.")
            {
                RecommendedAction = "To remove all keys with a prefix, use Remove-KvKey -Prefix.",
            };
        }

        var differences = Differences(wanted);
        var skipped = IncludeLeased ? 0 : SpareLeased(differences);
        new KeyReview(
            this,
            request => Send((client, call) => client.TxnAsync(request, call)),
            (before, after) => WithOrigin(
                new KvFileDifference(before, after, after is null ? null : _sources[KvText.Decode(after.Key)])))
            .Apply(differences, Used.ToString(), target, wanted.Length - skipped, PassThru);
    }

    private List<(KeyValue? Before, KeyValue? After)> Differences(KeyValue[] wanted)
    {
        try
        {
            return [.. RowPairs.Of(Stored(wanted), wanted).Where(IsDifferent)];
        }
        catch (KvException denied) when (denied.ErrorId == KvErrorId.PermissionDenied && !Delete)
        {
            // The range also covers the keys between those of the files.
            var stored = wanted.SelectMany(row => Rows(new RangeRequest { Key = row.Key }));
            return [.. RowPairs.Of(stored, wanted).Where(IsDifferent)];
        }

        bool IsDifferent((KeyValue? Before, KeyValue? After) pair) => pair.After is null
            ? Delete
            : pair.Before is null || !pair.Before.Value.SequenceEqual(pair.After.Value);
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

    /// <summary>Reads all files, and returns their keys in the store's order. If several files contain a key, the last one
    /// wins.</summary>
    private KeyValue[] ReadFiles()
    {
        var rows = new SortedDictionary<byte[], KeyValue>(Comparer<byte[]>.Create(KeyBytes.Compare));
        foreach (var path in _paths)
        {
            foreach (var row in ReadFile(path))
            {
                rows[row.Key] = row;
                _sources[KvText.Decode(row.Key)] = path;
            }
        }

        return [.. rows.Values];
    }

    private IEnumerable<KeyValue> ReadFile(string path)
    {
        var before = KvText.Encode(Prefix);
        var prefix = new KeyPrefix(Prefix, Separator);
        var file = KeyFile.Find(path, Format, Separator);
        foreach (var row in file.Read(WriteWarning))
        {
            // Files in the format Exact contain full keys; there, -Prefix only limits which keys may be changed.
            if (file.Format != KvFileFormat.Exact)
            {
                row.Key = prefix.KeyOf(row.Key);
            }
            else if (!row.Key.Take(before.Length).SequenceEqual(before))
            {
                throw Invalid($"{path}: the key '{KvText.Decode(row.Key)}' does not begin with '{Prefix}'.");
            }

            yield return row;
        }
    }

    /// <summary>Reads the stored keys at one revision: those with -Prefix, or those in the range of the files' keys.</summary>
    private IEnumerable<KeyValue> Stored(KeyValue[] wanted)
    {
        if (wanted.Length == 0)
        {
            return [];
        }

        var range = KeyRange.Prefix(Prefix);
        return Rows(Delete
            ? new RangeRequest { Key = range.Start, RangeEnd = range.End }
            : new RangeRequest { Key = wanted[0].Key, RangeEnd = [.. wanted[wanted.Length - 1].Key, 0] });
    }

    private static KvValueException Invalid(string message) => new(KvErrorId.ExportInvalid, ErrorCategory.InvalidData, message);
}
