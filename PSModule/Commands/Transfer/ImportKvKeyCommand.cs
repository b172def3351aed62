using System;
using System.Collections.Generic;
using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Client;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Writes keys from files, in transactions of many keys. All files are checked before the first key
/// is written.</summary>
[Cmdlet(VerbsData.Import, "KvKey", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.Medium, DefaultParameterSetName = ByPath)]
[OutputType(typeof(KvExport))]
public sealed class ImportKvKeyCommand : KeyFileCommandBase
{
    /// <summary>The prefix to add to each key.</summary>
    [Parameter]
    [ValidateNotNullOrEmpty]
    [KeyTransformation]
    public string Prefix { get; set; } = string.Empty;

    /// <summary>Does not overwrite existing keys.</summary>
    [Parameter]
    public SwitchParameter IfAbsent { get; set; }

    /// <inheritdoc/>
    protected override void EndProcessing() => Try(string.Join(", ", Files), () => Reading(() =>
    {
        var prefix = new KeyPrefix(Prefix, Separator);
        if (Files.Count == 1 && KeyFile.Find(Files[0], Format, Separator) is { IsExact: true } export)
        {
            // The first pass checks the file, which may be too large for the memory.
            var total = export.ReadExact(WriteWarning).LongCount();
            var rows = export.ReadExact(static _ => { })
                .Select(row => FileEntry.Row(prefix.KeyOf(KvText.Decode(row.Key)), row.Value));
            Import(export, total, () => Write(rows, export.FullName, total));
            return;
        }

        var layers = ReadLayers((_, name) => prefix.KeyOf(name));
        var byFile = layers.Rows().ToLookup(static one => one.Path, static one => one.Row);
        foreach (var file in layers.Files)
        {
            var rows = byFile[file.FullName].ToList();
            Import(file, rows.Count, () => WriteLayer(rows, file.FullName, layers));
        }
    }));

    private void Import(KeyFile file, long total, Func<long> write)
    {
        if (ShouldProcess(Used.ToString(), $"Import {total} keys of {file.FullName}"))
        {
            WriteObject(new KvExport(file.FullName, write(), file.Revision));
        }
    }

    /// <summary>Replaces each stored list as a whole, or with -IfAbsent keeps it as a whole.</summary>
    private long WriteLayer(List<KeyValue> rows, string path, KeyLayers layers)
    {
        var items = layers.ReplacedRanges()
            .Where(list => list.Path == path)
            .SelectMany(list => Rows(list.Range with { KeysOnly = true }))
            .Where(row => row.Lease == 0 && layers.Replaces(KvText.Decode(row.Key)))
            .ToList();
        if (IfAbsent)
        {
            HashSet<string?> stored = [.. items.Select(ListOf).OfType<string>()];
            return Write(rows.Where(row => !stored.Contains(ListOf(row))), path, rows.Count);
        }

        var written = Write(rows, path, rows.Count);
        var surplus = items.Where(row => !layers.Values.ContainsKey(KvText.Decode(row.Key)));
        new KeySync(request => Send((client, call) => client.TxnAsync(request, call)), static (_, _) => { })
            .Write([.. surplus.Select(static row => (row, (KeyValue?)null))]);
        return written;

        string? ListOf(KeyValue row) => layers.ListOf(KvText.Decode(row.Key));
    }

    private long Write(IEnumerable<KeyValue> rows, string path, long total)
    {
        using var progress = new ProgressBar(this, $"Importing {path}", total);
        var call = new KvCall(GivenTimeout ?? Used.OperationTimeout, Stop);
        var queue = new PutQueue(
            Used.Client, call, PutQueue.RowsDefault, PutQueue.Patience, stopsAtFailure: true)
        {
            KeepsLeases = true,
        };
        Session.FlushWrites();
        long written = 0;
        foreach (var row in rows)
        {
            var put = new PutRequest { Key = row.Key, Value = row.Value };
            if (IfAbsent)
            {
                written += TryCreate(put) ? 1 : 0;
            }
            else if (queue.TryAdd(put))
            {
                written++;
                WriteNotes(call);
            }
            else
            {
                break;
            }

            progress.Add(1);
        }

        queue.Flush();
        WriteNotes(call);
        return queue.TryTakeFailure(out _, out var failure) ? throw failure! : written;
    }

    /// <summary>Writes a key unless it exists.</summary>
    private bool TryCreate(PutRequest put) => Send((client, call) => client.TxnAsync(
        new TxnRequest
        {
            Compare = [Compare.CreatedAt(put.Key, 0)],
            Success = [new RequestOp { Put = put }],
        },
        call)).Succeeded;
}
