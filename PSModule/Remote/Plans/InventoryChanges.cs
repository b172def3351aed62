using System;
using System.Collections.Generic;
using System.Linq;
using Kv.Common.Recovery;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;
using static System.FormattableString;

namespace Kv.PowerShell.Remote;

/// <summary>Describes how users, roles, locks and tasks change if one state replaces another.</summary>
internal static class InventoryChanges
{
    private const int NamedMax = 10;
    private const int LengthMax = 250;
    private const string RootRole = "root";

    /// <summary>Returns one line for each kind of change. Skips the lists that an inventory lacks.</summary>
    public static string[] Between(Inventory current, Inventory restored)
    {
        List<string?> lines = [];
        if (current.Users is { } users && restored.Users is { } restoredUsers)
        {
            lines.AddRange(OfUsers(users, restoredUsers));
        }

        if (current.Roles is { } roles && restored.Roles is { } restoredRoles)
        {
            lines.AddRange(OfRoles(roles, restoredRoles));
        }

        if (current.Locks is { } locks && restored.Locks is { } restoredLocks)
        {
            var lost = Without(locks, restoredLocks, claim => (claim.Id, claim.IsHolder))
                .Where(claim => claim.IsHolder);
            lines.Add(Line("Locks that return", Claims(Without(restoredLocks, locks, claim => claim.Id))));
            lines.Add(Line("Locks that their holders lose", lost.Select(Describe)));
        }

        if (current.Tasks is { } tasks && restored.Tasks is { } restoredTasks)
        {
            var forgotten = Without(tasks, restoredTasks, task => task);
            lines.Add(
                Line("Tasks that can run again, because their last run is lost", forgotten.Select(Describe)));
        }
        else
        {
            lines.Add(TasksIn(restored.Tasks is null ? current : restored));
        }

        return [.. lines.OfType<string>()];
    }

    /// <summary>Names all locks of a state that cannot be compared; null if it has none.</summary>
    public static string? LocksIn(Inventory restored) =>
        Line("Locks in the restored data", Claims(restored.Locks ?? []));

    /// <summary>Names all tasks of a state that cannot be compared; null if it has none.</summary>
    public static string? TasksIn(Inventory state) => Line(
        "Tasks that can run again if they have run since the restored data",
        (state.Tasks ?? []).Select(task => $"'{task.Name}'"));

    /// <summary>Joins the first items, each on one line and with a limited length.</summary>
    public static string Bounded(IReadOnlyCollection<string> items, string separator) =>
        string.Join(separator, items.Take(NamedMax).Select(item => Printable.Line(Cut(item))))
        + (items.Count > NamedMax ? Invariant($"{separator}and {items.Count - NamedMax} more") : null);

    private static string?[] OfUsers(InventoryUser[] current, InventoryUser[] restored)
    {
        var kept = current.Join(restored, user => user.Name, user => user.Name, (now, then) => (now, then))
            .ToList();
        var changed = kept.Where(user => user.now.PasswordId != user.then.PasswordId);
        return
        [
            Line("Users that return", Users(Without(restored, current, user => user.Name))),
            Line("Users that disappear", Users(Without(current, restored, user => user.Name))),
            Line("Users whose password changes", Users(changed.Select(user => user.then))),
            Line("Users that regain a role", Grants(kept.Select(user => (user.then, user.now)))),
            Line("Users that lose a role", Grants(kept)),
        ];
    }

    private static string?[] OfRoles(InventoryRole[] current, InventoryRole[] restored)
    {
        var kept = current.Where(In(restored, role => role.Name));
        return
        [
            Line("Roles that return", Without(restored, current, role => role.Name).Select(Describe)),
            Line("Roles that disappear", Without(current, restored, role => role.Name).Select(Describe)),
            Line("Permissions that return", Permissions(restored, except: current)),
            Line("Permissions that disappear", Permissions(kept, except: restored)),
        ];
    }

    /// <summary>Administrators come first, so that a long list does not hide them.</summary>
    private static IEnumerable<string> Users(IEnumerable<InventoryUser> users) =>
        from user in users
        orderby !user.Roles.Contains(RootRole)
        let roles = string.Join(
            ", ", user.Roles.OrderBy(role => role != RootRole).Select(role => $"'{role}'"))
        select $"'{user.Name}'" + user.Roles.Length switch
        {
            0 => null,
            1 => $" (role {roles})",
            _ => $" (roles {roles})",
        };

    private static IEnumerable<string> Grants(
        IEnumerable<(InventoryUser With, InventoryUser Without)> users) =>
        from user in users
        from role in user.With.Roles.Except(user.Without.Roles)
        orderby role != RootRole
        select $"'{user.With.Name}' (role '{role}')";

    private static IEnumerable<string> Permissions(IEnumerable<InventoryRole> roles, InventoryRole[] except)
    {
        return Without(All(roles), All(except), one => (one.Role, one.Access, one.From, one.To))
            .Select(one => $"{one} for role '{one.Role}'");

        static IEnumerable<KvPermission> All(IEnumerable<InventoryRole> roles) =>
            from role in roles
            from one in role.Permissions
            select new KvPermission(
                role.Name, new() { Type = one.PermType, Key = one.Key, RangeEnd = one.RangeEnd });
    }

    /// <summary>The longest claims come first, because they block other clients the longest.</summary>
    private static IEnumerable<string> Claims(IEnumerable<InventoryClaim> claims) =>
        from claim in claims
        orderby claim.Ttl descending, !claim.IsHolder
        select Describe(claim, $"time to live {TimeSpan.FromSeconds(claim.Ttl):c}, ");

    private static string Describe(InventoryTask task) =>
        $"'{task.Name}' ({TaskTimes.Show(TaskTimes.FromMilliseconds(task.Occurrence))})";

    private static string Describe(InventoryRole role) => $"'{role.Name}'";

    private static string Describe(InventoryClaim claim) => Describe(claim, null);

    private static string Describe(InventoryClaim claim, string? time) =>
        $"'{KvText.Decode(claim.Name)}' ({time}{(claim.IsHolder ? "held" : "awaited")} by {claim.Client})";

    private static Func<T, bool> In<T, TKey>(IEnumerable<T> items, Func<T, TKey> key)
    {
        HashSet<TKey> keys = [.. items.Select(key)];
        return item => keys.Contains(key(item));
    }

    private static IEnumerable<T> Without<T, TKey>(
        IEnumerable<T> items, IEnumerable<T> others, Func<T, TKey> key)
    {
        var isOther = In(others, key);
        return items.Where(item => !isOther(item));
    }

    private static string? Line(string title, IEnumerable<string> items) =>
        items.ToList() is { Count: > 0 } all ? $"{title}: {Bounded(all, "; ")}." : null;

    private static string Cut(string text) => text.Length <= LengthMax
        ? text
        : text.Substring(0, LengthMax - (char.IsLowSurrogate(text[LengthMax]) ? 1 : 0)) + "...";
}
