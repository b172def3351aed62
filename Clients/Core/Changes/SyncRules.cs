using Kv.Client.Core.Host;
using Kv.Client.Core.Keys;
using Kv.Client.Core.Messages;
using Kv.Client.Core.Text;
using static Kv.Client.Core.Changes.PlanRules;

namespace Kv.Client.Core.Changes;

/// <summary>Decides which keys a sync or an import reads, and what it changes.</summary>
internal static class SyncRules
{
    public static RangeRequest[] FoldersOf(SyncIntent sync) =>
        sync.Folder is null ? [] : [KeyRanges.OfPrefix(sync.Folder)];

    /// <summary>Returns the keys and lists that the rows name outside the folder. Even an import reads them,
    /// because only the stored value shows that a key is a secret.</summary>
    public static RangeRequest[] NamedBy(IEnumerable<KeyValue> rows, IFileShape? shape, byte[]? folder) =>
    [
        .. WithoutOwnKeys(rows).Select(row => new RangeRequest { Key = row.Key })
            .Concat(shape?.ReplacedRanges() ?? [])
            .Where(range => folder is null || !KeyBytes.Begins(range.Key, folder)),
    ];

    public static KeyChange Decide(SyncIntent sync, ComparedKeys stored)
    {
        var (wanted, shape) = (WithoutOwnKeys(sync.Rows), sync.Shape);
        HashSet<string> names = [.. wanted.Select(NameOf)];
        var compared = stored with { Includes = IsCompared };
        var pairs = Difference.Pairs(compared.Rows, wanted).ToList();
        RequireNoClaims(pairs);
        RequireNoTakeover(pairs, sync.TakesOverExpiring);
        RequireNoContradictingSecret(compared.Rows, shape);
        if (!(sync.Deletes && sync.IncludesLeased))
        {
            RequireNoNullOverExpiring(compared.Rows, shape);
        }

        pairs.RemoveAll(one => one.After is null && !compared.Includes(one.Before!));
        if (!sync.Deletes)
        {
            RequireNoLeftovers(pairs, shape);
        }

        return new(pairs.FindAll(IsDifferent))
        {
            Compared = compared,
            OwnKeysLeftOut = sync.Rows.Count - wanted.Count,
        };

        bool IsCompared(KeyValue row)
        {
            var name = NameOf(row);
            if (names.Contains(name))
            {
                return true;
            }

            var isSelected = sync.Folder is not null || shape?.Replaces(name) == true;
            return isSelected && SyncIntent.MayRemove(row, sync.IncludesLeased);
        }

        // An expiring key differs even with the same value, because the synced key is permanent.
        bool IsDifferent(Difference one) => one.After is null
            ? sync.Deletes && shape?.IsSkipped(NameOf(one.Before!)) != true
            : one.ChangesValue || one.HadLease;
    }

    public static KeyChange Decide(ImportIntent import, ComparedKeys stored)
    {
        var (wanted, shape) = (WithoutOwnKeys(import.Rows), import.Shape);
        HashSet<string> names = [.. wanted.Select(NameOf)];
        var compared = stored with { Includes = row => names.Contains(NameOf(row)) || IsReplaced(row) };
        var pairs = Difference.Pairs(compared.Rows.Where(compared.Includes), wanted).ToList();
        var leftOut = import.Rows.Count - wanted.Count;
        if (import.KeepsExisting)
        {
            HashSet<string?> lists =
                [.. compared.Rows.Where(IsReplaced).Select(ListOf).Where(list => list is not null)];
            var absent = pairs.FindAll(one => one.Before is null && !lists.Contains(ListOf(one.After!)));
            return new(absent) { OwnKeysLeftOut = leftOut };
        }

        RequireNoClaims(pairs);
        RequireNoTakeover(pairs, import.TakesOverExpiring);
        RequireNoContradictingSecret(compared.Rows, shape);
        RequireNoNullOverExpiring(compared.Rows, shape);
        RequireNoLeftovers(pairs, shape);
        return new(pairs) { Compared = compared, OwnKeysLeftOut = leftOut };

        bool IsReplaced(KeyValue row) =>
            row.Lease == 0 && !IsSecret(row) && shape?.Replaces(NameOf(row)) == true;

        string? ListOf(KeyValue row) => shape?.ListOf(NameOf(row));
    }

    private static List<KeyValue> WithoutOwnKeys(IEnumerable<KeyValue> rows) =>
        [.. rows.Where(row => !OwnKeys.Contains(row))];

    /// <summary>Refuses to keep a key that contradicts the files, since only a removal could resolve
    /// that.</summary>
    private static void RequireNoLeftovers(List<Difference> pairs, IFileShape? shape)
    {
        var others = pairs.Where(one => one.After is null).Select(one => one.Before!);
        if (shape is null || others.FirstOrDefault(IsReplaced) is not { } leftover)
        {
            return;
        }

        var key = NameOf(leftover);
        var message = shape.ListOf(key) is { } list
            ? $"The stored key '{key}' is not in the file's list '{list}', so the two lists would be mixed."
            : $"The file sets '{key}' to null, but that key has a stored value.";
        throw new PlanRefusal(FailureKind.NeedsRemoval, RpcCode.FailedPrecondition, message, leftover);

        bool IsReplaced(KeyValue row) => shape.Replaces(NameOf(row)) && !shape.IsSkipped(NameOf(row));
    }

    /// <summary>A file has no leases, so the registration of a program would outlive that program.</summary>
    private static void RequireNoTakeover(List<Difference> pairs, bool isAllowed)
    {
        if (!isAllowed && pairs.Find(one => one.HadLease && one.After is not null).Before is { } expiring)
        {
            var message = $"The key '{NameOf(expiring)}' expires, so it belongs to a running program, and "
                + "this change would make it permanent.";
            throw new PlanRefusal(FailureKind.NeedsTakeover, RpcCode.FailedPrecondition, message, expiring);
        }
    }

    /// <summary>Programs may register below a list, because an export can leave their keys out of it. But no
    /// export writes a null.</summary>
    private static void RequireNoNullOverExpiring(List<KeyValue> stored, IFileShape? shape)
    {
        var expiring = stored.Where(row => row.Lease != 0 && !OwnKeys.Contains(row)).Select(NameOf);
        if (shape is not null && expiring.FirstOrDefault(IsNull) is { } key)
        {
            var message = $"The key '{key}' expires, so it belongs to a running program, but the files set "
                + "it or its section to null. Remove the key first. To keep it, leave its name out of the "
                + "files, and write {} for a section with only expiring keys.";
            throw new PlanRefusal(FailureKind.Invalid, RpcCode.FailedPrecondition, message);
        }

        bool IsNull(string name) => shape.RulesOut(name) && shape.ListOf(name) is null;
    }

    /// <summary>No sync removes a secret, so it cannot make such a statement of the files true.</summary>
    private static void RequireNoContradictingSecret(List<KeyValue> stored, IFileShape? shape)
    {
        if (stored.Find(row => IsSecret(row) && shape?.RulesOut(NameOf(row)) == true) is { } secret)
        {
            var message = $"The key '{NameOf(secret)}' is a secret, which a sync or an import never removes, "
                + "but the files set it to null, or their list has no such item. Remove the secret first. To "
                + "keep it, leave its name out of the files, and write {} for a section or item with only "
                + "secrets.";
            throw new PlanRefusal(FailureKind.Invalid, RpcCode.FailedPrecondition, message);
        }
    }
}
