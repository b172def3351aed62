// Plans the return of keys to an earlier state. An expiring key exists only while a program renews its
// lease, so the earlier state of a key whose lease has ended is that the key is absent.

using Kv.Client.Core.Messages;

namespace Kv.Client.Core;

internal sealed partial class ChangePlanner
{
    private async Task<KeyChange> RestoreAsync(RestoreIntent restore)
    {
        var (range, isNamed) = (restore.Range, restore.Range.RangeEnd is null);
        var read = restore.Rows ?? await new RangePager(client, range with { Revision = restore.Revision })
            .ReadAllAsync(call).ConfigureAwait(false);
        List<KeyValue> earlier = [.. read.Where(IsSelected)];
        if (earlier.Count == 0 && !restore.MayBeEmpty)
        {
            var subject = KeyBytes.Describe(range.Key, range.RangeEnd);
            var message = $"The earlier state has no keys to restore ({subject}), so nothing was changed.";
            throw client.Fail(FailureKind.KeyNotFound, RpcCode.NotFound, message);
        }

        // A program may rewrite its expiring key at any time, also with a new lease, which is no conflict.
        HashSet<string> changesKind = [];
        var compared = await ComparedKeys.ReadAsync(_reader, [range], [], IsCompared).ConfigureAwait(false);
        var differences = Difference.Pairs(compared.Rows, earlier)
            .Where(one => one.Before is null || IsSelected(one.Before))
            .Where(one => !IsExcluded(one.Before) && !IsExcluded(one.After))
            .Where(one => one.ChangesValue || one.Before!.Lease != one.After!.Lease)
            .Where(one => one.After is not null || !(one.HadLease || restore.IsIncomplete))
            .ToList();

        var alive = await LivingLeasesAsync(differences).ConfigureAwait(false);
        foreach (var expired in differences.Where(one => !alive.Contains(one.After?.Lease ?? 0)))
        {
            if (isNamed || expired.Before is { Lease: 0 })
            {
                var message = $"The key '{NameOf(expired.After!)}' cannot be restored, because its lease has "
                    + "ended. Write or remove that key yourself, or choose another time.";
                throw ChangeWriter.Conflict(client, message, expired.Before);
            }
        }

        differences.RemoveAll(one => !alive.Contains(one.After?.Lease ?? 0));
        var moved = differences.Where(one => !one.HadLease || one.After is not { Lease: not 0 });
        changesKind.UnionWith(moved.Select(one => KvText.Decode(one.Key)));
        return new(differences) { Compared = compared, OwnKeysLeftOut = read.Count - earlier.Count };

        bool IsSelected(KeyValue row) => isNamed || !OwnKeys.Contains(row);

        bool IsExcluded(KeyValue? row) => restore.ExcludesSecrets && IsSecret(row);

        bool IsCompared(KeyValue row) => IsSelected(row) && !IsExcluded(row)
            && (isNamed || row.Lease == 0 || changesKind.Contains(NameOf(row)));
    }

    private async Task<KeyChange> UndoAsync(UndoIntent undo)
    {
        var parts = await ChangeList.ReadWholeAsync(client, undo.Revision, call).ConfigureAwait(false);
        var differences = Reverse(parts);

        // The newest change of a folder may be a program's registration, and not the deployment that the
        // caller wants to roll back.
        if (differences.TrueForAll(one => one.Before?.Lease != 0 && one.After?.Lease != 0))
        {
            var message = $"Revision {undo.Revision} has changed only keys with a lease, or Kv's own keys. "
                + "Select an earlier change, or restore the folder to an earlier time.";
            throw ChangeWriter.Conflict(client, message, null);
        }

        if (!undo.IsForced && FindSurprise(undo, parts[0], differences) is { } surprise)
        {
            throw client.Fail(FailureKind.NeedsForce, RpcCode.FailedPrecondition, surprise);
        }

        var stored = await _reader.ReadKeysAsync(differences.Select(one => one.Key)).ConfigureAwait(false);
        var current = stored.ToDictionary(NameOf);
        var alive = await LivingLeasesAsync(differences).ConfigureAwait(false);
        List<Difference> reverted = [];
        foreach (var one in differences)
        {
            current.TryGetValue(KvText.Decode(one.Key), out var now);
            var earlier = alive.Contains(one.After?.Lease ?? 0) ? one.After : null;
            var isRegisteredAgain = one.After is { Lease: not 0 } && now is { Lease: not 0 }
                && now.ModRevision != one.Before?.ModRevision;
            var isAbsentAlready = earlier is null && (one.Before is null || (one.HadLease && now is null));
            if (!isRegisteredAgain && !isAbsentAlready)
            {
                reverted.Add(new(one.Before, earlier));
            }
        }

        var change = new KeyChange(reverted) { Undoes = undo.Revision };
        change.RequireUnchanged(client, stored);
        return change;
    }

    /// <summary>Returns the differences from the last state of each key to its state before the
    /// command.</summary>
    /// <param name="parts">The revisions of the command, oldest first.</param>
    private List<Difference> Reverse(List<ChangeRecord> parts)
    {
        Dictionary<string, Difference> byKey = [];
        foreach (var one in parts.SelectMany(part => part.Events).Where(one => !OwnKeys.Contains(one)))
        {
            var (name, earlier) = (NameOf(one.Kv), one.PrevKv);
            if (byKey.TryGetValue(name, out var known))
            {
                // Another client has written this key between two writes of the command.
                if (known.Before?.ModRevision != one.PrevKv?.ModRevision)
                {
                    throw ChangeWriter.Conflict(client, [one.Kv.Key], null);
                }

                earlier = known.After;
            }

            byKey[name] = new(one.Type == EventType.Put ? one.Kv : null, earlier);
        }

        var changed = byKey.Values.Where(one => one.Before is not null || one.After is not null);
        return [.. changed.OrderBy(one => one.Key, KeyBytes.Order)];
    }

    /// <summary>Returns why an undo may do something else than the user expects; null if there is no
    /// reason.</summary>
    private static string? FindSurprise(UndoIntent undo, ChangeRecord change, List<Difference> differences)
    {
        if (change.Undoes > 0)
        {
            return $"Revision {undo.Revision} is itself the undo of revision {change.Undoes}, so undoing it "
                + "would apply that change again.";
        }

        if (change.IsFragment)
        {
            return $"Revision {undo.Revision} is one of the items that were piped to a drive's command, and "
                + "the revisions of the other items are unknown. So an undo would revert only this item.";
        }

        var outside = differences.Select(one => one.Key).FirstOrDefault(key => !undo.Listed.Contains(key));
        return outside is null
            ? null
            : $"Revision {undo.Revision} has also changed keys that were not listed, such as "
            + $"'{KvText.Decode(outside)}'.";
    }

    /// <summary>Returns those leases of the second states that still exist, and 0 for no lease.</summary>
    private async Task<HashSet<long>> LivingLeasesAsync(List<Difference> differences)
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
}
