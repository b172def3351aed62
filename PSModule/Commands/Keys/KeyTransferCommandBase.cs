using System;
using System.Collections.Generic;
using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;
using Kv.PowerShell.Values;

namespace Kv.PowerShell.Commands;

/// <summary>Base class of the cmdlets that copy or rename keys. All keys of a pipeline change in one
/// revision, at its end.</summary>
public abstract class KeyTransferCommandBase : ChangeCommandBase
{
    private readonly List<(KvConnection Connection, Renaming Renaming, bool IsApproved)> _items = [];
    private KvConnection? _writing;
    private bool _hasFailed;

    /// <summary>The exact key, or with -Prefix the prefix of the keys.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [AllowNull, AllowEmptyString]
    [NotEmpty]
    [ArgumentCompleter(typeof(KvKeyCompleter))]
    [NameTransformation]
    public string Key { get; set; } = string.Empty;

    /// <summary>The new key, or with -Prefix the new prefix.</summary>
    [Parameter(Mandatory = true, Position = 1, ValueFromPipelineByPropertyName = true)]
    [AllowNull, AllowEmptyString]
    [NotEmpty]
    [ArgumentCompleter(typeof(KvKeyCompleter))]
    [KeyTransformation]
    public string Destination { get; set; } = string.Empty;

    /// <summary>Selects all keys that begin with -Key.</summary>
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

    private protected override bool FollowsInput => _writing is null;

    private protected abstract bool IsMove { get; }

    private string Verb => IsMove ? "Rename" : "Copy";

    private protected override void ProcessItem()
    {
        if (LeavesOut(PipedItem))
        {
            return;
        }

        var count = _items.Count;
        Try(Key, Add);
        _hasFailed |= _items.Count == count;

        // A watch has no end.
        if (PipedItem is KvChange)
        {
            EndCommand();
        }
    }

    private protected override void EndCommand()
    {
        // The other items must not be written without one that has failed.
        foreach (var cluster in _items.Where(_ => !_hasFailed).GroupBy(static item => item.Connection))
        {
            Use(_writing = cluster.Key);
            var approved = cluster.Where(static item => item.IsApproved).ToList();
            var renamings = (approved.Count > 0 ? approved : [.. cluster])
                .ConvertAll(static item => item.Renaming);
            Try(Key, () => Transfer(renamings, writes: approved.Count > 0));
        }

        (_writing, _hasFailed) = (null, false);
        _items.Clear();
    }

    private void Add()
    {
        var (renaming, source) =
            (new Renaming(KvText.Encode(Key), KvText.Encode(Destination)), $"key '{Key}'");
        if (Prefix)
        {
            var range = KeyRange.UserPrefix(Key, !IsPiped(nameof(Key)));
            this.RequireFolder(range);
            (renaming, source) =
                (new(range.Beginning, KvText.Encode(NewPrefix(range)), true), range.Description);
        }

        _items.Add((Used, renaming, ShouldProcess(source, $"{Verb} to '{KvText.Decode(renaming.To)}'")));
    }

    private void Transfer(List<Renaming> renamings, bool writes)
    {
        var intent = new TransferIntent(renamings, IsMove) { MayReplace = Force, MaySplit = NonAtomic };
        if (!writes)
        {
            Check(PlanChange(intent));
            return;
        }

        var writer = NewWriter();
        var written = Run(writer, call => writer.WriteAsync(intent, call));
        foreach (var row in written.Select(static one => one.After).OfType<KeyValue>().Where(_ => PassThru))
        {
            WriteObject(new KvKey(row, ValueForm.Text));
        }
    }

    /// <summary>Returns the text that replaces the prefix. A folder stays a folder, with one slash after its
    /// name, whichever of the two arguments has the slash.</summary>
    private string NewPrefix(KeyRange range)
    {
        var destination = Destination;
        if (!IsPiped(nameof(Destination)))
        {
            destination = KvText.Decode(KeyRange.UserPrefix(Destination).Beginning);
            if (Selection.Parse(Destination).HasStar)
            {
                return destination;
            }
        }

        var isSourceFolder = range.Beginning.LastOrDefault() == '/';
        if (isSourceFolder && Selection.IsFolderName(destination))
        {
            return destination + "/";
        }

        var hasExtraSlash = range.FolderName is not null && destination.Last() == '/';
        return hasExtraSlash ? destination.Substring(0, destination.Length - 1) : destination;
    }
}
