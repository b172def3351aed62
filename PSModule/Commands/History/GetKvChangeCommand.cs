using System.Management.Automation;
using System.Runtime.CompilerServices;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;
using Kv.PowerShell.Values;

namespace Kv.PowerShell.Commands;

/// <summary>Lists the changes of a key or a folder, newest first, one object per command.</summary>
[Cmdlet(VerbsCommon.Get, "KvChange")]
[OutputType(typeof(KvChangeSet))]
public sealed class GetKvChangeCommand : KvConnectedCommandBase
{
    /// <summary>The key, or a folder if it ends in '/'. A * at the end selects all keys with this
    /// beginning.</summary>
    [Parameter(Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [NotEmpty]
    [ArgumentCompleter(typeof(KvKeyCompleter))]
    [NameTransformation]
    public string Key { get; set; } = "*";

    /// <summary>Selects all keys that begin with -Key.</summary>
    [Parameter]
    [UnsetTransformation(false)]
    public SwitchParameter Prefix { get; set; }

    private protected override bool IsLookup => true;

    private protected override void ProcessItem() => Try(Key, () =>
    {
        var isTyped = !IsPiped(nameof(Key));
        var range = Prefix ? KeyRange.UserPrefix(Key, isTyped) : KeyRange.KeyOrFolder(Key, isTyped);
        var list = new ChangeList(Used.Client.Core, new() { Key = range.Start, RangeEnd = range.End });
        var (count, total) = (0, new StrongBox<int>());
        while (Send((_, call) => list.NextAsync(call)) is { } changes)
        {
            changes.ForEach(
                change => WriteObject(new KvChangeSet(change, range.ToRequest()) { ListedCount = total }));
            count += changes.Count;
        }

        total.Value = count;

        // A rollback of "app" instead of "app/" would otherwise do nothing, and report nothing.
        if (count == 0 && range.IsSingle)
        {
            throw new KvNotFoundException(
                KvErrorId.KeyNotFound,
                $"The key '{Key}' has no history. For the changes of a folder, write '{Key}/'.");
        }
    });
}
