using Kv.Client.Core.Host;
using Kv.Client.Core.Keys;
using Kv.Client.Core.Messages;
using Kv.Client.Core.Text;
using static Kv.Client.Core.Changes.PlanRules;

namespace Kv.Client.Core.Changes;

/// <summary>Decides the undo of commands. Each key must have the value that the command left, whichever
/// revision wrote that value. So commands can be undone one after the other, newest first.</summary>
internal static class UndoRules
{
    /// <summary>Returns the differences that revert one command, if its keys are unchanged.</summary>
    /// <param name="parts">The revisions of the command, oldest first.</param>
    public static List<Difference> Invert(ListedCommand command, List<ChangeRecord> parts, bool isForced)
    {
        var differences = Reverse(parts);

        // The newest change of a folder may be a program's registration, and not the deployment that the
        // caller wants to roll back.
        if (differences.TrueForAll(one => one.Before?.Lease != 0 && one.After?.Lease != 0))
        {
            var message = $"Revision {command.Revision} has changed only keys with a lease, or Kv's own "
                + "keys. Select an earlier change, or restore the folder to an earlier time.";
            throw PlanRefusal.Conflict(message, null);
        }

        if (!isForced && FindSurprise(command, parts[0], differences) is { } surprise)
        {
            throw new PlanRefusal(FailureKind.NeedsForce, RpcCode.FailedPrecondition, surprise);
        }

        return differences;
    }

    /// <param name="inverted">The results of <see cref="Invert"/>, newest first.</param>
    /// <param name="stored">Those of their keys that exist.</param>
    /// <param name="alive">The leases that still exist, and 0 for no lease.</param>
    public static KeyChange Decide(
        UndoIntent undo, IEnumerable<List<Difference>> inverted, List<KeyValue> stored, HashSet<long> alive)
    {
        var current = stored.ToDictionary(NameOf);
        Dictionary<string, Difference> reverted = [];
        foreach (var differences in inverted)
        {
            Revert(differences, current, alive, reverted);
        }

        var written = reverted.Values.Where(one => (one.Before ?? one.After) is not null);
        return new([.. written.OrderBy(one => one.Key, KeyBytes.Order)])
        {
            Undoes = undo.Commands.Max(command => command.Revision),
        };
    }

    /// <summary>Adds the undo of one command to those of the newer commands.</summary>
    /// <param name="reverted">The differences from the stored keys to their state after those undos.</param>
    private static void Revert(
        List<Difference> differences, Dictionary<string, KeyValue> current, HashSet<long> alive,
        Dictionary<string, Difference> reverted)
    {
        List<byte[]> changed = [];
        foreach (var one in differences)
        {
            var name = KvText.Decode(one.Key);
            current.TryGetValue(name, out var stored);
            var now = reverted.TryGetValue(name, out var newer) ? newer.After : stored;
            var earlier = alive.Contains(one.After?.Lease ?? 0) ? one.After : null;
            var isRegisteredAgain = one.After is { Lease: not 0 } && now is { Lease: not 0 }
                && now.ModRevision != one.Before?.ModRevision;
            var isAbsentAlready = earlier is null && (one.Before is null || (one.HadLease && now is null));
            if (isRegisteredAgain || isAbsentAlready)
            {
                continue;
            }

            if (new Difference(one.Before, now).ChangesContent)
            {
                changed.Add(one.Key);
            }

            reverted[name] = new(stored, earlier);
        }

        if (changed.Count > 0)
        {
            current.TryGetValue(KvText.Decode(changed[0]), out var first);
            throw PlanRefusal.Changed(changed, first);
        }
    }

    /// <summary>Returns the differences from the last state of each key to its state before the
    /// command.</summary>
    /// <param name="parts">The revisions of the command, oldest first.</param>
    private static List<Difference> Reverse(List<ChangeRecord> parts)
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
                    throw PlanRefusal.Changed([one.Kv.Key], null);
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
    private static string? FindSurprise(
        ListedCommand undo, ChangeRecord change, List<Difference> differences)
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
}
