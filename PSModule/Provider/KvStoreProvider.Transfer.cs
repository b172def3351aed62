// Implements Copy-Item, Move-Item and Rename-Item.

using System;
using System.Collections.Generic;
using System.Linq;
using System.Management.Automation;
using System.Management.Automation.Runspaces;
using System.Runtime.CompilerServices;
using Kv.PowerShell.Client;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Provider;

public sealed partial class KvStoreProvider
{
    /// <summary>The revisions at which each command has written. PowerShell passes the items of a command one
    /// by one, and a later item must not overwrite an earlier one.</summary>
    [ThreadStatic]
    private static ConditionalWeakTable<object, SortedSet<long>>? _revisionsByCommand;

    /// <summary>Identifies the running command. Its dynamic parameters are missing if it receives piped items
    /// while the location is on another kind of drive; the statement of the pipeline then stands
    /// in.</summary>
    private object Command => DynamicParameters
        ?? Runspace.DefaultRunspace?.Debugger?.GetCallStack().Select(static frame => frame.Position)
            .LastOrDefault(static statement => statement.Text.Contains("|"))
        ?? new object();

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
        var (from, to, rows) = (item.Folder, target.Folder, SelectedKeys(item, recurse));
        var hasContents = rows.Exists(row => row.Key.Length >= from.Length);
        if (isMove && hasContents && KeyBytes.Begins(to, from))
        {
            throw Invalid($"The folder '{item.Text}' cannot be moved into itself.");
        }

        var revisions = (_revisionsByCommand ??= new()).GetOrCreateValue(Command);
        if (rows.Count > 0 && rows.TrueForAll(row => row.CreateRevision > revisions.Max))
        {
            // The item is newer than the earlier writes, so a loop has started the statement again.
            revisions.Clear();
        }

        var renamings = rows.ConvertAll(row => new Renaming(
            row.Key,
            row.Key.Length < from.Length ? target.Key : KeyBytes.ReplacePrefix(row.Key, from.Length, to)));
        CheckTargets(target, hasContents, renamings, revisions);
        if (renamings.Count == 0)
        {
            return;
        }

        var writes = ShouldProcess(item, $"{(isMove ? "Move" : "Copy")} to {target.Text}");
        var written = Write(item, renamings, isMove, writes);
        foreach (var row in written.Select(static d => d.After).OfType<KeyValue>())
        {
            revisions.Add(row.ModRevision);
            Emit(target.ForKey(row.Key), row);
        }
    }

    /// <summary>Writes the keys, or only checks that the cluster would take them. The drive never splits a
    /// change: after an interruption, the same command would move the rest into the new folder.</summary>
    private List<Difference> Write(ItemPath item, List<Renaming> renamings, bool isMove, bool writes)
    {
        try
        {
            return Send(item, async (client, call) =>
            {
                var writer = client.NewWriter(maySplit: false);
                var transfer = new KeyTransfer(client.Core, isMove, Force);
                if (writes)
                {
                    return await writer.WriteAsync(PlanAsync, call).ConfigureAwait(false);
                }

                await writer.CheckAsync(await PlanAsync().ConfigureAwait(false), call).ConfigureAwait(false);
                return [];

                Task<KeyChange> PlanAsync() => transfer.PlanAsync(renamings, call);
            });
        }
        catch (KvException failure)
        {
            var command = isMove ? "Rename-KvKey" : "Copy-KvKey";
            throw KvConflictException.Explain(
                failure, null, $"To allow several revisions, use {command} with -Prefix and -NonAtomic.");
        }
    }

    /// <summary>Refuses an item that would overwrite a key.</summary>
    private void CheckTargets(ItemPath target, bool recurse, List<Renaming> pairs, SortedSet<long> revisions)
    {
        var sources = new HashSet<string>(pairs.Select(static pair => KvText.Decode(pair.From)));
        var targets = new HashSet<string>(pairs.Select(static pair => KvText.Decode(pair.To)));
        foreach (var row in Keys(target, recurse).Where(row => targets.Contains(KvText.Decode(row.Key))))
        {
            var problem = sources.Contains(KvText.Decode(row.Key)) ? "It is also a source of this command."
                : revisions.Contains(row.ModRevision) ? "It holds an earlier item of this command. "
                    + "Items need different names, and the path of a new folder must end with a slash."
                : null;
            if (problem is not null || !Force)
            {
                throw Exists(Row(target.ForKey(row.Key)) ?? row, problem);
            }
        }
    }
}
