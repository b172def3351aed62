using Kv.Client.Core.Messages;

namespace Kv.Client.Core;

/// <summary>Plans the return of keys to an earlier state.</summary>
internal static class KeyRestore
{
    /// <summary>Compares the current keys with earlier ones. Keys with a lease exist only while a client
    /// renews it, so a key whose lease has ended does not come back, and a key that a client has created
    /// since then stays.</summary>
    /// <returns>The differences, and the number of keys that were skipped for their leases.</returns>
    public static async Task<(List<Difference> Differences, int Skipped)> CompareAsync(
        ClusterClient client, RangeRequest range, IEnumerable<KeyValue> earlier, Call call)
    {
        var current = await new KeyReader(client, call).ReadAsync(range).ConfigureAwait(false);
        var differences = Difference.Pairs(current, earlier)
            .Where(one => one.ChangesValue || one.Before!.Lease != one.After!.Lease).ToList();
        HashSet<long> alive = [0];
        // A list of all leases would need permission for all their keys.
        foreach (var id in differences.Select(one => one.After?.Lease ?? 0).Where(id => id != 0).Distinct())
        {
            var lease = await client.SendAsync(new LeaseCheckRequest { Id = id }, call).ConfigureAwait(false);
            if (lease.Ttl >= 0)
            {
                alive.Add(id);
            }
        }

        var skipped = differences.RemoveAll(
            one => one.After is null ? one.Before!.Lease != 0 : !alive.Contains(one.After.Lease));
        return (differences, skipped);
    }

    /// <summary>Returns the change that reverts a revision. The revision may have changed more keys than the
    /// caller has listed, so this reads the widest folder around them that the user may read.</summary>
    /// <param name="listed">The key or range in which the caller has found the revision.</param>
    public static async Task<KeyChange> PlanUndoAsync(
        ClusterClient client, long revision, RangeRequest listed, Call call)
    {
        var events = await ReadWidestAsync(client, revision, listed, call).ConfigureAwait(false);
        if (events.Length == 0 || Array.Exists(events, one => one.PrevKv is null && one.Kv.Version != 1))
        {
            var message = $"revision {revision} cannot be undone: it has changed no keys, or the history no "
                + "longer has their earlier state";
            throw client.Fail(FailureKind.Compacted, RpcCode.OutOfRange, message);
        }

        return new(
            [.. events.Select(one => new Difference(one.Type == EventType.Put ? one.Kv : null, one.PrevKv))]);
    }

    private static async Task<WatchEvent[]> ReadWidestAsync(
        ClusterClient client, long revision, RangeRequest listed, Call call)
    {
        var folders = Enumerable.Range(0, listed.Key.Length)
            .Where(at => at == 0 || listed.Key[at - 1] == '/');
        foreach (var length in folders)
        {
            try
            {
                return await ReadAsync(KeyBytes.PrefixRange([.. listed.Key.Take(length)]))
                    .ConfigureAwait(false);
            }
            catch (Exception problem) when (problem.IsRefusal(RpcCode.PermissionDenied))
            {
                // The next folder is narrower.
            }
        }

        return await ReadAsync(listed).ConfigureAwait(false);

        async Task<WatchEvent[]> ReadAsync(RangeRequest range)
        {
            var list = new ChangeList(client, new()
            {
                Key = range.Key,
                RangeEnd = range.RangeEnd,
                MinRevision = revision,
                MaxRevision = revision,
            });
            var found = await list.NextAsync(call).ConfigureAwait(false);
            return found!.Find(change => change.Revision == revision)?.Events ?? [];
        }
    }
}
