// Reads keys and folders from the cluster. In the entries of a listing, a folder has no row. Listings leave
// out Kv's own keys, but not the folders that contain them.

using System.Collections.Generic;
using System.Linq;
using System.Threading.Tasks;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;
using Kv.PowerShell.Values;
using Entry = (Kv.PowerShell.Model.ItemPath Item, Kv.Client.Core.Messages.KeyValue? Row);

namespace Kv.PowerShell.Provider;

public sealed partial class KvStoreProvider
{
    private const int PageRows = 100;

    private static RangeRequest Range(byte[] prefix, bool keysOnly, long limit = 0)
    {
        var range = KeyRange.Prefix(prefix);
        return new() { Key = range.Start, RangeEnd = range.End, KeysOnly = keysOnly, Limit = limit };
    }

    private bool Exists(ItemPath item) => Row(item) is not null || IsFolder(item);

    private KeyValue? Row(ItemPath item) => item.MayBeKey ? First(item, false, !item.IsKeyOnly) : null;

    private bool IsFolder(ItemPath item) =>
        item.IsRoot || (!item.IsKeyOnly && First(item, true, item.MayBeKey) is not null);

    /// <summary>Reads the key at a path, or the first key in its folder. If the path can mean both, the user
    /// needs permission for only one of them.</summary>
    private KeyValue? First(ItemPath item, bool inFolder, bool canMeanBoth)
    {
        try
        {
            var request = inFolder ? Range(item.Folder, true, 1) : new RangeRequest { Key = item.Key };
            return Send(item, (client, call) => client.RangeAsync(request, call)).Kvs.FirstOrDefault();
        }
        catch (KvException failure) when (canMeanBoth && failure.ErrorId == KvErrorId.PermissionDenied)
        {
            _ = First(item, !inFolder, false);
            return null;
        }
        catch (KvException failure)
        {
            EndScript(failure.ToErrorRecord(item.Text));
            throw;
        }
    }

    /// <summary>Lists the children whose names have this start, at one revision. Each page begins after the
    /// last subfolder, so a subfolder with a million keys costs no more than one with a hundred.</summary>
    private IEnumerable<Entry> Children(ItemPath folder, byte[] start, bool keysOnly)
    {
        var (request, prefix) = (Range([.. folder.Folder, .. start], keysOnly, PageRows), folder.Folder);
        for (var hasMore = true; hasMore;)
        {
            var page = Read(folder, (client, call) => client.RangeAsync(request, call));
            request.Revision = request.Revision > 0 ? request.Revision : page.Header.Revision;
            if (keysOnly && page.Kvs.Any(static row => row.Lease != 0))
            {
                // The value of an expiring key can be the only sign that it is a claim.
                var withValues = request with { KeysOnly = false };
                page = Read(folder, (client, call) => client.RangeAsync(withValues, call));
            }

            hasMore = page.More && page.Kvs.Length > 0;
            foreach (var row in page.Kvs.Where(row => KeyBytes.Compare(row.Key, request.Key) >= 0))
            {
                var slash = System.Array.IndexOf(row.Key, (byte)'/', prefix.Length);
                byte[] name = slash < 0 ? row.Key : [.. row.Key.Take(slash)];
                request.Key = [.. name, slash < 0 ? (byte)0 : (byte)('/' + 1)];
                if (slash >= 0 || !OwnKeys.Contains(row))
                {
                    yield return (folder.ForKey(name), slash < 0 ? row : null);
                }
            }
        }
    }

    /// <summary>Lists everything under a folder, read as one range. Each folder precedes its first
    /// key.</summary>
    private IEnumerable<Entry> Descendants(ItemPath folder, uint depth)
    {
        var previous = KvPath.Parent(KvPath.FromKey(folder.Folder));
        var top = previous.Length;
        foreach (var row in Scan(folder, false))
        {
            var item = folder.ForKey(row.Key);
            var folders = KvPath.Parent(item.Names);
            var listed = folders.TakeWhile((name, i) => name == previous.ElementAtOrDefault(i)).Count();
            var end = OwnKeys.Contains(row) ? folders.Length : item.Names.Length;
            for (var i = listed; i < end && i - top <= depth; i++)
            {
                var part = item with { Names = [.. item.Names.Take(i + 1)] };
                yield return (part, i < folders.Length ? null : row);
            }

            previous = folders;
        }
    }

    private IEnumerable<KeyValue> Scan(ItemPath folder, bool keysOnly)
    {
        var client = Read(folder, static (client, _) => Task.FromResult(client));
        var pager = new RangePager(client.Core, Range(folder.Folder, keysOnly));
        while (Read(folder, (_, call) => pager.NextAsync(call)) is { } page)
        {
            foreach (var row in page)
            {
                yield return row;
            }
        }
    }

    /// <summary>Lists the key at a path and, with recurse, the keys under it.</summary>
    private IEnumerable<KeyValue> Keys(ItemPath item, bool recurse) =>
        new[] { Row(item) }.OfType<KeyValue>().Concat(recurse && IsFolder(item) ? Scan(item, true) : []);

    /// <summary>PowerShell applies filters neither to piped items nor to the contents of a folder.</summary>
    private Func<byte[], bool> SelectorOf(ItemPath item)
    {
        var (filters, above) = (Filters, item.IsRoot ? item.Names.Length : item.Names.Length - 1);
        return key => filters.Selects([.. KvPath.FromKey(key).Skip(above)]);
    }
}
