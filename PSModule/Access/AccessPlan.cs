namespace Kv.PowerShell.Access;

/// <summary>One call of a sync. It adds or removes a user, a role, a role of a user, or rights of a
/// role.</summary>
internal sealed record AccessStep(bool Adds, string? User, string? Role)
{
    public AccessRange? Range { get; init; }

    /// <summary>The rights that the step adds or removes.</summary>
    public Rights Changed { get; init; }

    /// <summary>The rights for the range after the step.</summary>
    public Rights Result { get; init; }

    public override string ToString() => this switch
    {
        { Range: { } range } => $"{Changed} on '{range}' for role '{Role}'",
        { User: null } => $"role '{Role}'",
        { Role: null } => $"user '{User}'",
        _ => $"role '{Role}' for user '{User}'",
    };
}

/// <summary>Decides how a cluster gets the users and roles of a file. etcd's API has no transactions for
/// them, so all additions come first: an interrupted sync then takes no access away that the file
/// grants.</summary>
internal sealed class AccessPlan(AccessPolicy current, AccessPolicy wanted, bool deletes)
{
    public List<AccessStep> Steps { get; } =
        [.. Additions(current, wanted), .. deletes ? Removals(current, wanted) : []];

    public bool AddsRoot => Steps.Contains(new(Adds: true, AccessPolicy.Root, Role: null));

    /// <summary>The number of removals that only -Delete would make.</summary>
    public int Kept => deletes ? 0 : Removals(current, wanted).Count();

    /// <summary>Returns why nobody, or not the caller, could manage the cluster afterwards; null if they
    /// can.</summary>
    /// <param name="callers">The users who may be the caller; empty without authentication.</param>
    public string? FindLockout(IEnumerable<string> callers)
    {
        if (!StaysRoot(AccessPolicy.Root))
        {
            return "there would be no user root with the role root. Add 'root: [root]' below 'users:'";
        }

        return callers.FirstOrDefault(caller => !StaysRoot(caller)) is { } loser
            ? $"the user '{loser}' would lose the role root, which this sync needs. Add it to the file, or "
                + "connect as root"
            : null;
    }

    private static IEnumerable<AccessStep> Additions(AccessPolicy current, AccessPolicy wanted)
    {
        foreach (var role in wanted.Roles)
        {
            if (!current.Roles.ContainsKey(role.Key))
            {
                yield return new(Adds: true, User: null, role.Key);
            }

            foreach (var permission in role.Value)
            {
                var held = current.RightsOf(role.Key, permission.Key);
                if ((permission.Value & ~held) is var missing and not Rights.None)
                {
                    yield return new(Adds: true, User: null, role.Key)
                    {
                        Range = permission.Key,
                        Changed = missing,
                        Result = held | missing,
                    };
                }
            }
        }

        foreach (var user in wanted.Users)
        {
            if (!current.Users.ContainsKey(user.Key))
            {
                yield return new(Adds: true, user.Key, Role: null);
            }

            foreach (var role in user.Value.Where(role => !current.Holds(user.Key, role)))
            {
                yield return new(Adds: true, user.Key, role);
            }
        }
    }

    private static IEnumerable<AccessStep> Removals(AccessPolicy current, AccessPolicy wanted)
    {
        foreach (var user in current.Users)
        {
            if (!wanted.Users.ContainsKey(user.Key))
            {
                yield return new(Adds: false, user.Key, Role: null);
                continue;
            }

            foreach (var role in user.Value.Where(role => !wanted.Holds(user.Key, role)))
            {
                yield return new(Adds: false, user.Key, role);
            }
        }

        foreach (var role in current.Roles)
        {
            if (!wanted.Roles.ContainsKey(role.Key))
            {
                yield return new(Adds: false, User: null, role.Key);
                continue;
            }

            foreach (var permission in role.Value)
            {
                var kept = wanted.RightsOf(role.Key, permission.Key);
                if ((permission.Value & ~kept) is var extra and not Rights.None)
                {
                    yield return new(Adds: false, User: null, role.Key)
                    {
                        Range = permission.Key,
                        Changed = extra,
                        Result = kept,
                    };
                }
            }
        }
    }

    private bool StaysRoot(string user) =>
        wanted.Holds(user, AccessPolicy.Root) || (!deletes && current.Holds(user, AccessPolicy.Root));
}
