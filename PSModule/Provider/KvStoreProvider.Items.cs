// Implements the cmdlets that read and change items.

using System.Collections.Generic;
using System.Linq;
using System.Management.Automation;
using System.Threading.Tasks;
using Kv.PowerShell.Client;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Local;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Provider;

/// <content>Items.</content>
public sealed partial class KvStoreProvider
{
    private const string ItemTypeName = "Kv.PowerShell.Model.Item";

    /// <inheritdoc/>
    protected override void GetItem(string path)
    {
        var item = Probe(path);
        if (item.Row is { } row)
        {
            Emit(row, path);
        }
        else if (item.IsFolder)
        {
            EmitFolder(path);
        }
        else
        {
            WriteMissing(path);
        }
    }

    /// <summary>Writes a value, whether or not the key exists.</summary>
    protected override void SetItem(string path, object? value) => Try(path, () =>
    {
        if (ShouldProcess(path, "Set"))
        {
            Emit(Put(path, KvValue.Write(value, false, 0), false), path);
        }
    });

    /// <summary>Stores an empty value.</summary>
    protected override void ClearItem(string path)
    {
        if (ItemExists(path))
        {
            SetItem(path, string.Empty);
        }
        else
        {
            WriteMissing(path);
        }
    }

    /// <summary>Creates a key. With -Force, overwrites an existing one.</summary>
    protected override void NewItem(string path, string? itemTypeName, object? newItemValue) => Try(path, () =>
    {
        if (!string.IsNullOrEmpty(itemTypeName) && itemTypeName!.ToUpperInvariant() is not ("KEY" or "FILE" or "LEAF"))
        {
            throw new KvValueException(
                KvErrorId.FolderNotStored,
                ErrorCategory.InvalidArgument,
                $"Cannot create an item of type '{itemTypeName}': folders are not stored; they exist as long as they contain keys.")
            {
                RecommendedAction = "Create a key in the folder.",
            };
        }

        if (ShouldProcess(path, "New"))
        {
            Emit(Put(path, KvValue.Write(newItemValue ?? string.Empty, false, 0), !Force), path);
        }
    });

    /// <summary>Removes a key and, with recurse, all keys under it at the same revision.</summary>
    protected override void RemoveItem(string path, bool recurse) => Try(path, () =>
    {
        // With filters, PowerShell lists the folder and removes each name. Then it passes the folder
        // itself, but with the drive of the current location, which may lead to another cluster.
        if (path == _firstListedFolder || !ShouldProcess(path, "Remove"))
        {
            return;
        }

        var below = KeyRange.Prefix(KvPath.ToFolder(path));
        var key = new DeleteRangeRequest { Key = KvPath.ToKey(path) };
        var folder = new DeleteRangeRequest { Key = below.Start, RangeEnd = below.End };
        DeleteRangeRequest[] deletes = !recurse ? [key] : IsRoot(path) ? [folder] : [key, folder];
        var answer = Send((client, call) => client.TxnAsync(
            new TxnRequest { Success = [.. deletes.Select(static d => new RequestOp { DeleteRange = d })] }, call));

        // The name of a subfolder has no key.
        var mayBeEmpty = IsRoot(path) || _firstListedFolder is not null;
        if (!mayBeEmpty && answer.Responses.All(static r => r.DeleteRange is not { Deleted: > 0 }))
        {
            WriteMissing(path);
        }
    });

    /// <inheritdoc/>
    protected override void GetChildItems(string path, bool recurse) => GetChildItems(path, recurse, uint.MaxValue);

    /// <inheritdoc/>
    protected override void GetChildItems(string path, bool recurse, uint depth) => Try(path, () =>
    {
        if (recurse)
        {
            EmitAll(path, depth);
            return;
        }

        var isEmpty = true;
        List(path, false, (row, folder) =>
        {
            isEmpty = false;
            if (row is not null)
            {
                Emit(row, KvPath.FromKey(row.Key));
            }
            else
            {
                EmitFolder(PathOfFolder(folder!));
            }
        });
        if (isEmpty && !ItemExists(path))
        {
            WriteMissing(path);
        }
    });

    /// <inheritdoc/>
    protected override void GetChildNames(string path, ReturnContainers returnContainers) => Try(path, () =>
    {
        _firstListedFolder ??= path;
        List(path, true, (row, folder) =>
        {
            var inner = row is null ? PathOfFolder(folder!) : KvPath.FromKey(row.Key);
            WriteItemObject(GetChildName(inner), inner, row is null);
        });
    });

    /// <inheritdoc/>
    protected override void CopyItem(string path, string copyPath, bool recurse) => Try(path, () => Transfer(path, Into(copyPath, path), recurse, false));

    /// <inheritdoc/>
    protected override void MoveItem(string path, string destination) => Try(path, () => Transfer(path, Into(destination, path), true, true));

    /// <summary>Accepts a new name or, as with files, a path in the same folder.</summary>
    protected override void RenameItem(string path, string newName) => Try(path, () =>
    {
        var folder = KvPath.Parent(KvPath.Names(path));
        var names = KvPath.Names(newName);
        var isSibling = names.Length > 1 && (names[0] == "."
            ? names.Length == 2
            : names[0] == PSDriveInfo?.Name + ":"
                && KvPath.Parent([.. RootNames, .. names.Skip(1)]).SequenceEqual(folder));
        if (names.Length != 1 && !isSibling)
        {
            throw new KvValueException(
                KvErrorId.NameInvalid, ErrorCategory.InvalidArgument, $"'{newName}' is a path, not a name. To move a key to another folder, use Move-Item.");
        }

        var target = KvPath.Join([.. folder, names[names.Length - 1]]);
        if (KvPath.ToKey(target).SequenceEqual(KvPath.ToKey(path)))
        {
            return;
        }

        if (!Force && Probe(path).IsFolder && Probe(target).IsFolder)
        {
            throw new KvConflictException($"The folder '{target}' already exists. Nothing was written. Use -Force to add to it.", null);
        }

        Transfer(path, target, true, true);
    });

    private static string PathOfFolder(byte[] start) => KvPath.FromKey([.. start.Take(start.Length - 1)]);

    private KeyValue Put(string path, byte[] value, bool mustBeNew)
    {
        var key = KvPath.ToKey(path);
        var read = new RequestOp { Range = new RangeRequest { Key = key } };
        var request = new TxnRequest
        {
            Compare = mustBeNew ? [new Compare { Target = "CREATE", Key = key, CreateRevision = 0 }] : [],
            Success = [new RequestOp { Put = new PutRequest { Key = key, Value = value } }, read],
            Failure = [read],
        };
        var answer = Send((client, call) => client.TxnAsync(request, call));
        var row = answer.Responses[answer.Responses.Length - 1].Range!.Kvs[0];
        return answer.Succeeded
            ? row
            : throw new KvConflictException(
                $"The key '{KvText.Decode(key)}' already exists. Nothing was written. Use -Force to overwrite it.", new KvKey(row, ValueForm.Text));
    }

    private void Emit(KeyValue row, string path) => Emit(new KvKey(row, ValueForm.Text), path, false);

    private void EmitFolder(string path) => Emit(new KvFolder(KvPath.ToFolder(path)), path, true);

    /// <summary>Adds a common type name to keys and folders, so that the shell shows them in one table, and the name for
    /// Rename-Item and relative paths. In other cmdlets, the Name of a key is the whole key.</summary>
    private void Emit(KvClusterItem item, string path, bool isFolder)
    {
        item.SetOrigin(Connection);
        var shown = new PSObject(item);
        shown.TypeNames.Insert(0, ItemTypeName);
        shown.Properties.Add(new PSNoteProperty("Name", GetChildName(path)), true);
        if (PSDriveInfo is KvDrive drive)
        {
            var drivePath = $"{drive.Name}:/{BelowRoot(path)}";
            var parent = drivePath.Substring(0, drivePath.LastIndexOf('/') + 1);
            shown.Properties.Add(new ItemPath("PSPath", drive, drive.Connection, drivePath), true);
            shown.Properties.Add(new ItemPath("PSParentPath", drive, drive.Connection, parent), true);
        }

        WriteItemObject(shown, path, isFolder);
    }

    private void List(string path, bool keysOnly, System.Action<KeyValue?, byte[]?> emit) => List(path, [], keysOnly, emit);

    private void List(string path, byte[] start, bool keysOnly, System.Action<KeyValue?, byte[]?> emit)
    {
        var listing = new FolderListing(Connection.Client, KvPath.ToFolder(path), start, keysOnly);
        while (Send((_, call) => listing.NextAsync(call)) is { } page)
        {
            page.ForEach(entry => emit(entry.Row, entry.Folder));
        }
    }

    /// <summary>The paths in a folder that match a pattern.</summary>
    private IEnumerable<string> Matching(string folder, string pattern)
    {
        var wildcard = Wildcard(pattern);
        var found = new List<string>();
        try
        {
            KvPath.Beginnings(pattern).ForEach(start => List(folder, start, true, (row, inner) =>
                found.Add(row is null ? PathOfFolder(inner!) : KvPath.FromKey(row.Key))));
        }
        catch (KvException failure)
        {
            ThrowTerminatingError(failure.ToErrorRecord(folder));
        }

        // A key and a folder can have the same name.
        return found.Where(path => wildcard.IsMatch(GetChildName(path))).Distinct();
    }

    /// <summary>Emits everything under a path, read as one range. Each folder is emitted before its first key.</summary>
    private void EmitAll(string path, uint depth)
    {
        var top = KvPath.Names(path).Length;
        string[] last = [];
        Scan(path, false, row =>
        {
            var inner = KvPath.FromKey(row.Key);
            var names = KvPath.Names(inner);
            for (var i = top + 1; i < names.Length && i - top - 1 <= depth; i++)
            {
                if (last.Length <= i || !last.Take(i).SequenceEqual(names.Take(i)))
                {
                    EmitFolder(KvPath.Join(names.Take(i)));
                }
            }

            if (names.Length - top - 1 <= depth)
            {
                Emit(row, inner);
            }

            last = names;
        });
    }

    private void Scan(string path, bool keysOnly, System.Action<KeyValue> take)
    {
        var range = KeyRange.Prefix(KvPath.ToFolder(path));
        var pager = new RangePager(Connection.Client, new RangeRequest { Key = range.Start, RangeEnd = range.End, KeysOnly = keysOnly }, 0);
        while (Send((_, call) => pager.NextAsync(call)) is { } page)
        {
            foreach (var row in page)
            {
                take(row);
            }
        }
    }

    /// <summary>The target path of a copy or move: if the destination is a folder, the item goes into it.</summary>
    private string Into(string destination, string path)
    {
        RequireOneCluster();
        return Probe(destination).IsFolder ? MakePath(destination, GetChildName(path)) : destination;
    }

    /// <summary>PowerShell passes both paths without their drives, and only one of the drives. So this reads
    /// the command's arguments.</summary>
    private void RequireOneCluster()
    {
        var command = Command;
        var paths = (command?.BoundParameters ?? [])
            .Where(static argument => argument.Key is "Path" or "LiteralPath" or "Destination")
            .SelectMany(static argument => LanguagePrimitives.ConvertTo<string[]>(argument.Value) ?? []);
        foreach (var path in command?.BoundParameters.ContainsKey("Destination") == false ? paths.Append(".") : paths)
        {
            SessionState.Path.GetUnresolvedProviderPathFromPSPath(path, out _, out var drive);
            if (((drive as KvDrive)?.Connection ?? KvSession.Current?.Default) is { } other
                && !other.HasSameCluster(Connection))
            {
                throw new KvConnectionException(
                    KvErrorId.ClusterMismatch,
                    ErrorCategory.InvalidArgument,
                    "The source and the destination are in different clusters. To copy keys, pipe them to Set-KvKey -Connection.");
            }
        }
    }

    /// <summary>Copies or moves a key and everything under it, in as few transactions as the server allows.</summary>
    private void Transfer(string path, string target, bool recurse, bool isMove)
    {
        var source = Probe(path);
        var (from, to) = (KvPath.ToFolder(path), KvPath.ToFolder(target));
        List<(byte[] From, byte[] To)> pairs = source.Row is { } own ? [(own.Key, KvPath.ToKey(target))] : [];
        if (recurse && source.IsFolder)
        {
            // The transactions read the values.
            Scan(path, true, row => pairs.Add((row.Key, [.. to, .. row.Key.Skip(from.Length)])));
        }

        if (pairs.Count == 0)
        {
            if (source.IsFolder)
            {
                WriteWarning($"'{path}' is a folder. To copy its contents, add -Recurse.");
            }
            else
            {
                WriteMissing(path);
            }

            return;
        }

        if (!ShouldProcess(path, $"{(isMove ? "Move" : "Copy")} to {target}"))
        {
            return;
        }

        for (var i = 0; i < pairs.Count; i += KeyTransfer.PairsMax)
        {
            var part = pairs.GetRange(i, System.Math.Min(KeyTransfer.PairsMax, pairs.Count - i));
            foreach (var row in Send((client, call) => TransferAsync(new KeyTransfer(client, part, isMove, Force), call)))
            {
                Emit(row, KvPath.FromKey(row.Key));
            }
        }
    }

    private static async Task<KeyValue[]> TransferAsync(KeyTransfer transfer, KvCall call)
    {
        await transfer.ReadAsync(call).ConfigureAwait(false);
        return await transfer.WriteAsync(call).ConfigureAwait(false);
    }
}
