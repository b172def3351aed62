using System;
using System.Collections.Generic;
using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Client;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Model;
using Kv.PowerShell.Provider;

namespace Kv.PowerShell.Commands;

/// <summary>Base class of the cmdlets that copy or rename keys, with one transaction for each key.</summary>
public abstract class KeyTransferCommandBase : KvConnectedCommandBase
{
    private readonly string _action;
    private readonly bool _isMove;

    private protected KeyTransferCommandBase(string action, bool isMove)
    {
        _action = action;
        _isMove = isMove;
    }

    /// <summary>The key, or with -Prefix the prefix of the keys. No wildcards.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [ValidateNotNullOrEmpty]
    [ArgumentCompleter(typeof(KvKeyCompleter))]
    [NameTransformation]
    public string Key { get; set; } = string.Empty;

    /// <summary>The new key, or with -Prefix the new prefix.</summary>
    [Parameter(Mandatory = true, Position = 1, ValueFromPipelineByPropertyName = true)]
    [ValidateNotNullOrEmpty]
    [ArgumentCompleter(typeof(KvKeyCompleter))]
    [KeyTransformation]
    public string Destination { get; set; } = string.Empty;

    /// <summary>Selects all keys that begin with -Key. They are processed one by one.</summary>
    [Parameter]
    public SwitchParameter Prefix { get; set; }

    /// <summary>Overwrites existing keys at the destination.</summary>
    [Parameter]
    public SwitchParameter Force { get; set; }

    /// <summary>Returns the keys at the destination.</summary>
    [Parameter]
    public SwitchParameter PassThru { get; set; }

    private protected override bool FollowsInput => true;

    /// <inheritdoc/>
    protected override void ProcessRecord()
    {
        if (!Prefix)
        {
            ForEach([Key], key => Transfer(KvText.Encode(key), KvText.Encode(Destination)));
            return;
        }

        var start = KvText.Encode(Key);
        var end = KvText.Encode(Destination);
        var sources = Sources();
        IEnumerable<byte[]> keys = sources;
        var common = Math.Min(start.Length, end.Length);
        if (start.Take(common).SequenceEqual(end.Take(common)))
        {
            // The new name of one key may be the current name of another. This order processes the other one first.
            keys = end.Length > start.Length ? keys.OrderByDescending(static k => k.Length) : keys.OrderBy(static k => k.Length);
        }

        using var progress = new ProgressBar(this, $"{_action} {Key} to {Destination}", sources.Length);
        ForEach(keys, key =>
        {
            Transfer(key, [.. end, .. key.Skip(start.Length)]);
            progress.Add(1);
        });
    }

    /// <summary>Reads all keys before the first write, so that copies are not copied again.</summary>
    private byte[][] Sources()
    {
        var range = KeyRange.Prefix(Key);
        var keys = new List<byte[]>();
        Try(Key, () => keys.AddRange(
            Rows(new RangeRequest { Key = range.Start, RangeEnd = range.End, KeysOnly = true }).Select(static row => row.Key)));
        return [.. keys];
    }

    private void Transfer(byte[] from, byte[] to)
    {
        var transfer = new KeyTransfer(Used.Client, [(from, to)], _isMove, Force);
        Send(async (_, call) =>
        {
            await transfer.ReadAsync(call).ConfigureAwait(false);
            return true;
        });
        if (ByteOrder.Compare(from, to) == 0
            || !ShouldProcess($"key '{KvText.Decode(from)}'", $"{_action} to '{KvText.Decode(to)}'"))
        {
            return;
        }

        var row = Send((_, call) => transfer.WriteAsync(call))[0];
        if (PassThru)
        {
            WriteObject(new KvKey(row, ValueForm.Text));
        }
    }
}
