// Implements the cmdlets that write and remove items.

using System.Collections.Generic;
using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;
using Kv.PowerShell.Values;

namespace Kv.PowerShell.Provider;

public sealed partial class KvStoreProvider
{
    /// <summary>Writes a value, whether or not the key exists.</summary>
    protected override void SetItem(string path, object? value) => Change(path, item =>
    {
        if (Filters.Selects(item.Name) && ShouldProcess(item, "Set"))
        {
            Emit(item, Put(item, KvValue.Write(value, false, 0), false));
        }
    });

    /// <inheritdoc/>
    protected override object SetItemDynamicParameters(string path, object value) => new ValueParameters();

    /// <summary>Stores an empty value.</summary>
    protected override void ClearItem(string path) => Change(path, item =>
    {
        _ = Row(item) ?? throw NotAKey(item);
        SetItem(path, string.Empty);
    });

    /// <inheritdoc/>
    protected override object ClearItemDynamicParameters(string path) => new ValueParameters();

    /// <summary>Creates a key. With -Force, overwrites an existing one.</summary>
    protected override void NewItem(
        string path, string? itemTypeName, object? newItemValue) => Change(path, item =>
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

        if (ShouldProcess(item, "New"))
        {
            Emit(item, Put(item, KvValue.Write(newItemValue ?? string.Empty, false, 0), !Force));
        }
    });

    /// <summary>Removes a key and, with recurse, the keys under it.</summary>
    protected override void RemoveItem(string path, bool recurse) => Change(path, item =>
    {
        var selects = SelectorOf(item);
        var named = item.MayBeKey && selects(item.Key) ? item.Key : null;
        if (!recurse || item.IsKeyOnly)
        {
            if (named is not null && ShouldProcess(item, "Remove"))
            {
                Send(item, (client, call) => client.DeleteRangeAsync(new() { Key = named }, call));
            }

            return;
        }

        if (item.Folder.Length == 0 && Filters.IsEmpty)
        {
            throw KvValueException.InvalidArgument(
                "The path is the whole store, as it would be with an unset variable, so nothing was removed. "
                + "To remove all keys, add /* to the path, or use Remove-KvKey *.");
        }

        var intent = new RemoveIntent(KeyRanges.OfPrefix(item.Folder))
        {
            NamedKey = named is not null && Row(item) is not null ? named : null,
            Filter = Filters.IsEmpty ? null : selects,
        };
        var writer = PathConnection.Resolve(item.Token).Client.NewWriter(maySplit: true);
        var removal = Send(item, (_, call) => writer.PlanRemovalAsync(intent, call));
        if (removal.Count > 0 && ShouldProcess(item, "Remove"))
        {
            Send(item, (_, call) => writer.RemoveAsync(removal, call));
        }
    });

    /// <inheritdoc/>
    protected override object NewItemDynamicParameters(
        string path, string itemTypeName, object newItemValue) => new();

    private static KvNotFoundException NotAKey(ItemPath item) =>
        new(KvErrorId.KeyNotFound, $"'{item.Text}/' is a folder, not a key.");

    private KeyValue Put(ItemPath item, byte[] value, bool mustBeNew)
    {
        var key = item.MayBeKey ? item.Key : throw NotAKey(item);
        KvValue.RequirePlain(key, value);
        var read = new RequestOp { Range = new RangeRequest { Key = key } };
        var request = !mustBeNew ? TxnRequest.KeepingLease(key, value, read) : new TxnRequest
        {
            Compare = [Compare.CreatedAt(key, 0)],
            Success = [new RequestOp { Put = new PutRequest { Key = key, Value = value } }, read],
            Failure = [read],
        };
        var answer = Send(item, (client, call) => client.TxnAsync(request, call));
        var row = answer.Responses[answer.Responses.Length - 1].Range!.Kvs[0];
        if (answer.Succeeded || !mustBeNew)
        {
            return row;
        }

        var conflict = Exists(row);
        conflict.IsExpected = true;
        throw conflict;
    }
}
