// Implements Copy-Item, Move-Item and Rename-Item.

using System;
using System.Collections.Generic;
using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;
using Kv.PowerShell.Values;

namespace Kv.PowerShell.Provider;

public sealed partial class KvStoreProvider
{
    /// <inheritdoc/>
    protected override object CopyItemDynamicParameters(string path, string destination, bool recurse) =>
        BeginTransfer(path, destination);

    /// <inheritdoc/>
    protected override object MoveItemDynamicParameters(string path, string destination) =>
        BeginTransfer(path, destination);

    /// <inheritdoc/>
    protected override object RenameItemDynamicParameters(string path, string newName) =>
        new TransferParameters(null);

    /// <inheritdoc/>
    protected override void CopyItem(string path, string copyPath, bool recurse) => Change(path, item =>
    {
        if (!recurse && Row(item) is null && Filters.Selects(item.Name))
        {
            throw KvValueException.InvalidArgument($"'{item.Text}' is a folder. To copy it, add -Recurse.");
        }

        Transfer(item, Target(item, ItemPath.Parse(copyPath)), recurse, false);
    });

    /// <inheritdoc/>
    protected override void MoveItem(string path, string destination) =>
        Change(path, item => Transfer(item, Target(item, ItemPath.Parse(destination)), true, true));

    /// <summary>Accepts a new name or, as with files, a path in the same folder.</summary>
    protected override void RenameItem(string path, string newName) => Change(path, item =>
    {
        if (item.IsRoot)
        {
            throw Invalid("The root of a drive cannot be renamed.");
        }

        var folder = item with { Names = KvPath.Parent(item.Names) };
        var target = KvPath.Resolve(KvPath.Names(newName)) is { Length: 1 } name ? folder.Child(name)
            : newName.Contains(":") ? ItemPath.Parse(SessionState.Path.GetUnresolvedProviderPathFromPSPath(newName))
            : null;
        if (target?.Token != item.Token || target.IsRoot
            || !KvPath.Parent(target.Names).SequenceEqual(folder.Names))
        {
            throw Invalid(
                $"'{newName}' is a path, not a name. To move a key to another folder, use Move-Item.");
        }

        if (target.Key.SequenceEqual(item.Key))
        {
            return;
        }

        // A piped item has no drive. The item that it would replace may come later in the pipeline.
        if (PSDriveInfo is KvDrive ? !Force && IsFolder(item) && IsFolder(target) : Exists(target))
        {
            var advice = "To replace it or add to it, use -Force with a path instead of a piped item.";
            throw new KvConflictException($"'{target.Text}' already exists. {advice}", null);
        }

        Transfer(item, target, true, true);
    });

    private static KvConflictException Exists(KeyValue row, string? reason = null) => new(
        $"The key '{KvText.Decode(row.Key)}' already exists. "
        + (reason ?? "This item was not written. Use -Force to overwrite the key."),
        new KvKey(row, ValueForm.Text));

    private static KvValueException Invalid(string message) =>
        new(KvErrorId.NameInvalid, ErrorCategory.InvalidArgument, message);

    /// <summary>An item goes into a destination that is a folder or ends with a slash.</summary>
    private ItemPath Target(ItemPath item, ItemPath destination)
    {
        if (!PathConnection.Resolve(destination.Token).HasSameCluster(PathConnection.Resolve(item.Token)))
        {
            throw new KvConnectionException(
                KvErrorId.ClusterMismatch,
                ErrorCategory.InvalidArgument,
                "The source and the destination are in different clusters. "
                + "To copy keys, pipe them to Set-KvKey -Connection.");
        }

        var isFolder = destination.IsFolderOnly || IsFolder(destination);
        return isFolder && item.Names.Length > 0 ? destination.Child(item.Name) : destination;
    }

    /// <summary>Copies or moves a key and the keys under it, in one revision.</summary>
    private void Transfer(ItemPath item, ItemPath target, bool recurse, bool isMove)
    {
        var (from, to, selects) = (item.Folder, target.Folder, SelectorOf(item));
        var rows = Keys(item, recurse).Where(row => selects(row.Key)).ToList();
        var hasContents = rows.Exists(row => row.Key.Length >= from.Length);
        if (isMove && hasContents && KeyBytes.Begins(to, from))
        {
            throw Invalid($"The folder '{item.Text}' cannot be moved into itself.");
        }

        var renamings = rows.ConvertAll(row => new Renaming(
            row.Key,
            row.Key.Length < from.Length ? target.Key : KeyBytes.ReplacePrefix(row.Key, from.Length, to)));
        var earlier = Command.EarlierItems(PathConnection.Resolve(target.Token).Client, rows, isMove);
        CheckTargets(target, hasContents, renamings, earlier);
        if (renamings.Count == 0)
        {
            return;
        }

        var writes = ShouldProcess(item, $"{(isMove ? "Move" : "Copy")} to {target.Text}");
        var selection = renamings.FindAll(one => one.From.Length < from.Length);
        if (hasContents)
        {
            selection.Add(new(from, to, IsPrefix: true) { Filter = selects });
        }

        var written = Write(item, new(selection, isMove) { MayReplace = Force }, writes);
        foreach (var row in written.Select(static d => d.After).OfType<KeyValue>())
        {
            earlier.Add(row.ModRevision);
            Emit(target.ForKey(row.Key), row);
        }
    }

    /// <summary>Writes the keys, or only checks that the cluster would take them. The drive never splits a
    /// change: after an interruption, the same command would move the rest into the new folder.</summary>
    private List<Difference> Write(ItemPath item, TransferIntent intent, bool writes)
    {
        var allowsLarge = DynamicParameters is TransferParameters { Large.IsPresent: true };
        try
        {
            return Send(item, async (client, call) =>
            {
                var writer = client.NewWriter(maySplit: false, allowsLarge);
                if (writes)
                {
                    return await writer.WriteAsync(intent, call).ConfigureAwait(false);
                }

                var change = await writer.PlanAsync(intent, call).ConfigureAwait(false);
                await writer.CheckAsync(change, call).ConfigureAwait(false);
                return [];
            });
        }
        catch (KvException failure)
        {
            var command = intent.IsMove ? "Rename-KvKey" : "Copy-KvKey";
            throw KvConflictException.Explain(
                failure, null, $"To allow several revisions, use {command} with -Prefix and -NonAtomic.");
        }
    }

    /// <summary>Refuses an item that would overwrite a key.</summary>
    private void CheckTargets(ItemPath target, bool recurse, List<Renaming> pairs, SortedSet<long> earlier)
    {
        var sources = new HashSet<string>(pairs.Select(static pair => KvText.Decode(pair.From)));
        var targets = new HashSet<string>(pairs.Select(static pair => KvText.Decode(pair.To)));
        foreach (var row in Keys(target, recurse).Where(row => targets.Contains(KvText.Decode(row.Key))))
        {
            var problem = sources.Contains(KvText.Decode(row.Key)) ? "It is also a source of this command."
                : earlier.Contains(row.ModRevision) ? "It holds an earlier item of this command, or of the "
                    + "previous pipeline; to replace that one, pass a path instead of a piped item. "
                    + "Items need different names, and the path of a new folder must end with a slash."
                : null;
            if (problem is not null || !Force)
            {
                throw Exists(Row(target.ForKey(row.Key)) ?? row, problem);
            }
        }
    }
}
