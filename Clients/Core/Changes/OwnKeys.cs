using Kv.Client.Core.Calls;
using Kv.Client.Core.Keys;
using Kv.Client.Core.Locks;
using Kv.Client.Core.Messages;

namespace Kv.Client.Core.Changes;

/// <summary>Recognizes the keys that Kv stores for its own use: the claims of locks and elections, and the
/// records of tasks. A command for many keys never selects them.</summary>
internal static class OwnKeys
{
    /// <param name="row">A key with its value, which can be the only sign of a claim.</param>
    public static bool Contains(KeyValue row) => LockQueue.IsClaim(row) || TaskKeys.IsOwn(row.Key);

    /// <summary>The event of a deletion has neither the value nor the lease.</summary>
    public static bool Contains(WatchEvent change) =>
        Contains(change.Type == EventType.Put ? change.Kv : change.PrevKv ?? change.Kv);

    /// <summary>Reads the next page. Even a page without values gets those of its expiring keys, so that
    /// all claims are recognized.</summary>
    public static async Task<KeyValue[]?> ReadPageAsync(ClusterClient client, RangePager pager, Call call)
    {
        if (await pager.NextAsync(call).ConfigureAwait(false) is not { } page)
        {
            return null;
        }

        var doubtful = Array.FindAll(page, row => row is { Lease: not 0, Value.Length: 0 } && !Contains(row));
        var complete = await new KeyReader(client, call, pager.Revision)
            .ReadKeysAsync(doubtful.Select(row => row.Key)).ConfigureAwait(false);
        foreach (var (bare, whole) in Difference.Pairs(doubtful, complete))
        {
            bare!.Value = whole!.Value;
        }

        return page;
    }
}
