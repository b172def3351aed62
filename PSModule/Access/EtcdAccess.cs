namespace Kv.PowerShell.Access;

/// <summary>Finds who may use a range in a cluster of etcd, which has no call for that. A member of Kv
/// answers with the checks of its own reads and writes.</summary>
internal static class EtcdAccess
{
    private static readonly RolePermissions Everything =
        new() { [new(KeyBytes.Open, KeyBytes.Open)] = Rights.ReadWrite };

    public static IEnumerable<AccessEntry> List(AccessPolicy policy, AccessRange range)
    {
        foreach (var user in policy.Users)
        {
            var held = (
                from role in user.Value
                from permission in PermissionsOf(policy, role)
                where KeyBytes.Overlap(range.Key, range.End, permission.Key.Key, permission.Key.End)
                select (role, range: permission.Key, rights: permission.Value)).ToList();
            var readsAll =
                Covers(held.Where(one => one.rights != Rights.Write).Select(one => one.range), range);
            var writesAll =
                Covers(held.Where(one => one.rights != Rights.Read).Select(one => one.range), range);
            foreach (var (role, keys, rights) in held)
            {
                var (reads, writes) = (rights != Rights.Write, rights != Rights.Read);
                yield return new()
                {
                    User = user.Key,
                    Role = role,
                    Reads = reads,
                    Writes = writes,
                    Key = keys.Key,
                    RangeEnd = keys.End,
                    IsPartial = (reads && !readsAll) || (writes && !writesAll),
                };
            }
        }
    }

    private static RolePermissions PermissionsOf(AccessPolicy policy, string role)
    {
        if (role == AccessPolicy.Root)
        {
            return Everything;
        }

        return policy.PermissionsOf(role);
    }

    /// <summary>True if the parts together leave no key of the range out.</summary>
    private static bool Covers(IEnumerable<AccessRange> parts, AccessRange range)
    {
        var (next, goal) = (range.Key, EndOf(range));
        foreach (var part in parts.OrderBy(static part => part, AccessRange.Order))
        {
            if (KeyBytes.Compare(part.Key, next) > 0)
            {
                return false;
            }

            var end = EndOf(part);
            if (KeyBytes.IsOpen(end) || (!KeyBytes.IsOpen(goal) && KeyBytes.Compare(end, goal) >= 0))
            {
                return true;
            }

            next = KeyBytes.Compare(end, next) > 0 ? end : next;
        }

        return false;
    }

    private static byte[] EndOf(AccessRange range) => range.End.Length > 0 ? range.End : [.. range.Key, 0];
}
