using System;
using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Client;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Writes keys from a file, in transactions of many keys. The whole file is checked before the first key is
/// written.</summary>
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
    protected override void ProcessRecord() => ForEach(Files(), path => Reading(() =>
    {
        var file = KeyFile.Find(path, Format, Separator);
        var total = file.Read(WriteWarning).LongCount();
        if (ShouldProcess(Used.ToString(), FormattableString.Invariant($"Import {total} keys of {path}")))
        {
            WriteObject(new KvExport(path, Write(file, path, total), file.Revision));
        }
    }));

    private long Write(KeyFile file, string path, long total)
    {
        using var progress = new ProgressBar(this, $"Importing {path}", total);
        var prefix = new KeyPrefix(Prefix, Separator);
        var call = new KvCall(GivenTimeout ?? Used.OperationTimeout, Stop);
        var queue = new PutQueue(
            Used.Client, call, PutQueue.RowsDefault, PutQueue.Patience, stopsAtFailure: true)
        {
            KeepsLeases = true,
        };
        Session.FlushWrites();
        long written = 0;
        foreach (var row in file.Read(static _ => { }))
        {
            var put = new PutRequest { Key = prefix.KeyOf(row.Key), Value = row.Value };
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
