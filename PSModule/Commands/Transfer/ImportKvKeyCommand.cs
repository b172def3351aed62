using System;
using System.Collections.Generic;
using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Calls;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Writes the keys of files in one revision.</summary>
[Cmdlet(VerbsData.Import, "KvKey", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.Medium, DefaultParameterSetName = ByPath)]
[OutputType(typeof(KvExport))]
public sealed class ImportKvKeyCommand : KeyFileCommandBase
{
    /// <summary>The size of the parts of an export that is too large for one revision.</summary>
    private const int PartKeysMax = 10_000;

    private const int PartBytesMax = 16 << 20;

    /// <summary>The prefix to add to each key.</summary>
    [Parameter]
    [NotEmpty]
    [KeyTransformation]
    public string Prefix { get; set; } = string.Empty;

    /// <summary>Does not overwrite existing keys.</summary>
    [Parameter]
    public SwitchParameter IfAbsent { get; set; }

    /// <summary>Also overwrites expiring keys, which then become permanent.</summary>
    [Parameter]
    [UnsetTransformation(false)]
    public SwitchParameter IncludeLeased { get; set; }

    /// <summary>Stores all values as secrets.</summary>
    [Parameter]
    public SwitchParameter Secret { get; set; }

    private protected override void EndCommand() => Try(string.Join(", ", Files), () => Reading(() =>
    {
        var prefix = new KeyPrefix(Prefix, Separator);
        if (Files.Count == 1 && KeyFile.Find(Files[0], Format, Separator) is { IsExact: true } export)
        {
            ImportExact(export, prefix);
        }
        else if (Files.Count > 0)
        {
            ImportLayers(ReadLayers((_, name) => prefix.KeyOf(name)));
        }
    }));

    private static IEnumerable<List<KeyWrite>> Parts(IEnumerable<KeyWrite> rows, bool isWhole)
    {
        Dictionary<string, KeyWrite> part = [];
        long bytes = 0;
        foreach (var row in rows)
        {
            part[KvText.Decode(row.Key)] = row;
            bytes += row.Key.Length + row.Value.Length;
            if (!isWhole && (part.Count >= PartKeysMax || bytes >= PartBytesMax))
            {
                yield return Sorted();
                (part, bytes) = ([], 0);
            }
        }

        yield return Sorted();

        List<KeyWrite> Sorted() => [.. part.Values.OrderBy(static row => row.Key, KeyBytes.Order)];
    }

    /// <summary>Reads the file several times, because it may be too large for the memory.</summary>
    private void ImportExact(KeyFile export, KeyPrefix prefix)
    {
        var (total, bytes) = Rows(WriteWarning).Aggregate(
            (Keys: 0L, Bytes: 0L),
            static (sum, row) => (sum.Keys + 1, sum.Bytes + row.Key.Length + row.Value.Length));
        var (writer, limit) = (NewWriter(), KeyChange.ExceededLimit(total, bytes));
        if (limit is not null && !NonAtomic)
        {
            Run<bool>(writer, _ => throw ChangeCall.TooLarge(Used.Client.Core, limit));
        }

        var parts = Parts(Rows(static _ => { }), isWhole: limit is null);
        var writes = ShouldProcess(Used.ToString(), $"Import {total} keys of {export.FullName}");
        foreach (var part in parts.Where(_ => !writes || limit is not null))
        {
            Check(part, layers: null);
        }

        if (writes)
        {
            writer.Total = total;
            var written = parts.Sum(part => (long)Write(writer, part, null).Count);
            WriteObject(new KvExport(export.FullName, written, export.Revision));
        }

        IEnumerable<KeyWrite> Rows(Action<string> warn) =>
            export.ReadExact(warn)
                .Select(row => row with { Key = KvText.Encode(prefix.KeyOf(KvText.Decode(row.Key))) });
    }

    private void ImportLayers(KeyLayers layers)
    {
        var (writer, rows) = (NewWriter(), layers.Rows().ConvertAll(row => new KeyWrite(row.Key, row.Value)));
        if (!ShouldProcess(Used.ToString(), $"Import {rows.Count} keys of {string.Join(", ", Files)}"))
        {
            Check(rows, layers);
            return;
        }

        var byFile = Write(writer, rows, layers)
            .ToLookup(one => layers.Values[KvText.Decode(one.Key)].Source);
        layers.Files.ForEach(
            file => WriteObject(new KvExport(file.Path, byFile[file.Path].Count(), file.Revision)));
    }

    private void Check(List<KeyWrite> rows, KeyLayers? layers)
    {
        var secrets = new PendingSecrets();
        Check(secrets.ForCheck(PlanChange(IntentOf(rows, layers, secrets))));
    }

    private List<Difference> Write(ChangeWriter writer, List<KeyWrite> rows, KeyLayers? layers) =>
        Run(writer, call => writer.WriteAsync(IntentOf(rows, layers, writer.Secrets), call));

    private ImportIntent IntentOf(List<KeyWrite> rows, KeyLayers? layers, PendingSecrets secrets)
    {
        return new(rows.ConvertAll(RowOf))
        {
            KeepsExisting = IfAbsent,
            TakesOverExpiring = IncludeLeased,
            Files = layers is null ? null : new(layers.Tree, new KeyPrefix(Prefix, Separator).Folder),
        };

        KeyValue RowOf(KeyWrite row) => Secret || row.SecretType is not null
            ? secrets.RowOf(row.ToSecret())
            : new() { Key = row.Key, Value = row.Value };
    }
}
