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
        var alive = await LivingLeasesAsync(client, differences, call).ConfigureAwait(false);
        var skipped = differences.RemoveAll(
            one => one.After is null ? one.Before!.Lease != 0 : !alive.Contains(one.After.Lease));
        return (differences, skipped);
    }

    /// <summary>Returns the change that reverts a whole revision, which may have changed more keys than the
    /// caller has listed. A key whose lease has ended does not come back.</summary>
    public static async Task<KeyChange> PlanUndoAsync(ClusterClient client, long revision, Call call)
    {
        var events = await ReadRevisionAsync(client, revision, call).ConfigureAwait(false);
        if (events.Length == 0 || Array.Exists(events, one => one.PrevKv is null && one.Kv.Version != 1))
        {
            var message = $"revision {revision} cannot be undone: it has changed no keys, or the history no "
                + "longer has their earlier state";
            throw client.Fail(FailureKind.Compacted, RpcCode.OutOfRange, message);
        }

        List<Difference> differences =
            [.. events.Select(one => new Difference(one.Type == EventType.Put ? one.Kv : null, one.PrevKv))];

        // The newest change of a folder may be a program's registration, and not the deployment that the
        // caller wants to roll back.
        if (differences.TrueForAll(one => one.Before?.Lease != 0 && one.After?.Lease != 0))
        {
            var message = $"Revision {revision} has changed only keys with a lease, which belong to running "
                + "programs. Select an earlier change, or restore the folder to an earlier time.";
            throw ChangeWriter.Conflict(client, message, null);
        }

        var alive = await LivingLeasesAsync(client, differences, call).ConfigureAwait(false);
        var skipped = differences.RemoveAll(one => !alive.Contains(one.After?.Lease ?? 0));
        return new(differences) { Skipped = skipped };
    }

    /// <summary>Returns those leases of the second states that still exist, and 0 for no lease.</summary>
    private static async Task<HashSet<long>> LivingLeasesAsync(
        ClusterClient client, List<Difference> differences, Call call)
    {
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

        return alive;
    }

    private static async Task<WatchEvent[]> ReadRevisionAsync(ClusterClient client, long revision, Call call)
    {
        var list = new ChangeList(
            client, new() { Key = [0], RangeEnd = [0], MinRevision = revision, MaxRevision = revision });
        try
        {
            var found = await list.NextAsync(call).ConfigureAwait(false);
            return found!.Find(change => change.Revision == revision)?.Events ?? [];
        }
        catch (Exception problem) when (problem.IsRefusal(RpcCode.PermissionDenied))
        {
            var message = $"revision {revision} cannot be undone: it has also changed keys that the user may "
                + "not read, or the history no longer has it";
            throw client.Fail(FailureKind.Refused, RpcCode.PermissionDenied, message);
        }
    }
}
