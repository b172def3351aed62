using System;
using System.Collections.Generic;
using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Client;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Errors;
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

    /// <summary>The exact key, or with -Prefix the prefix of the keys.</summary>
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
    [UnsetTransformation(false)]
    public SwitchParameter Prefix { get; set; }

    /// <summary>Overwrites existing keys at the destination.</summary>
    [Parameter]
    [UnsetTransformation(false)]
    public SwitchParameter Force { get; set; }

    /// <summary>Returns the keys at the destination.</summary>
    [Parameter]
    public SwitchParameter PassThru { get; set; }

    private protected override bool FollowsInput => true;

    /// <inheritdoc/>
    protected override void ProcessRecord() => Try(Key, () =>
    {
        if (Prefix)
        {
            TransferAll(KeyRange.UserPrefix(Key, !IsPiped(nameof(Key))));
        }
        else if (!Transfer(KvText.Encode(Key), KvText.Encode(Destination)))
        {
            throw KvValueException.InvalidArgument(
                $"The key '{Key}' is a claim on a lock or election, which only its client may write.");
        }
    });

    private void TransferAll(KeyRange range)
    {
        RequireFolder(range);
        var start = range.Beginning;
        var end = KvText.Encode(NewPrefix(range));
        var sources = Sources(range);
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

    /// <summary>Returns the text that replaces the prefix. A folder stays a folder, with one slash after its
    /// name, whichever of the two arguments has the slash.</summary>
    private string NewPrefix(KeyRange range)
    {
        if (!IsPiped(nameof(Destination)) && KeyRange.EndsInStar(Destination))
        {
            return Destination.Substring(0, Destination.Length - 1);
        }

        var isSourceFolder = range.Beginning.LastOrDefault() == '/';
        if (isSourceFolder && KeyRange.IsFolderName(Destination))
        {
            return Destination + "/";
        }

        var hasExtraSlash = range.FolderName is not null && Destination.Last() == '/';
        return hasExtraSlash ? Destination.Substring(0, Destination.Length - 1) : Destination;
    }

    /// <summary>Reads all keys before the first write, so that copies are not copied again.</summary>
    private byte[][] Sources(KeyRange range)
    {
        var request = new RangeRequest { Key = range.Start, RangeEnd = range.End, KeysOnly = true };
        return [.. Rows(request).Select(static row => row.Key)];
    }

    /// <summary>Returns false if the key was skipped because it is a claim.</summary>
    private bool Transfer(byte[] from, byte[] to)
    {
        var transfer = new KeyTransfer(Used.Client, [(from, to)], _isMove, Force);
        if (!Send((_, call) => transfer.ReadAsync(call)))
        {
            WriteVerbose($"Skipped the claim '{Printable.Line(KvText.Decode(from))}'.");
            return false;
        }

        if (KeyBytes.Compare(from, to) != 0
            && ShouldProcess($"key '{KvText.Decode(from)}'", $"{_action} to '{KvText.Decode(to)}'"))
        {
            var written = Send((_, call) => transfer.WriteAsync(call));
            Array.ForEach(PassThru ? written : [], row => WriteObject(new KvKey(row, ValueForm.Text)));
        }

        return true;
    }
}
