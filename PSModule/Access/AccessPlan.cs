namespace Kv.PowerShell.Access;

/// <summary>What a role can have besides its rights for keys.</summary>
internal enum Ability
{
    /// <summary>Its rights also apply to secrets, as those of a new role do.</summary>
    Secrets,
    Audit,
}

/// <summary>One call of a sync. It adds or removes a user, a role, a role of a user, or rights of a
/// role.</summary>
internal sealed record AccessStep(bool Adds, string? User, string? Role)
{
    public AccessRange? Range { get; init; }

    public Ability? Ability { get; init; }

    /// <summary>True if the step changes what a role may do.</summary>
    public bool IsAboutRights => Range is not null || Ability is not null;

    /// <summary>The rights that the step adds or removes.</summary>
    public Rights Changed { get; init; }

    /// <summary>The rights for the range after the step.</summary>
    public Rights Result { get; init; }

    public override string ToString() => this switch
    {
        { Range: { } range } => $"{Changed} on '{range}' for role '{Role}'",
        { Ability: Access.Ability.Secrets } => $"secrets for role '{Role}'",
        { Ability: Access.Ability.Audit } => $"audit for role '{Role}'",
        { User: null } => $"role '{Role}'",
        { Role: null } => $"user '{User}'",
        _ => $"role '{Role}' for user '{User}'",
    };
}

/// <summary>Who runs a sync.</summary>
/// <param name="Name">Null if neither the cluster nor the login shows it.</param>
/// <param name="IsChecked">False while authentication is disabled.</param>
internal sealed record AccessCaller(string? Name, bool IsChecked, bool IsOnEtcd);

/// <summary>Decides how a cluster gets the users and roles of a file. etcd's API has no transactions for
/// them, so the order of the steps matters: at no time does a user have access that neither the earlier state
/// nor the file grants. Apart from that, additions come first, so that an interruption rarely takes access
/// away.</summary>
internal sealed class AccessPlan(AccessPolicy current, AccessPolicy wanted, bool deletes)
{
    private enum Phase
    {
        NewRolesWithExclusions,
        ExclusionsOfSecrets,
        HarmlessAdditions,
        RemovalsOfHolders,

        /// <summary>Would have reached a user who loses the role.</summary>
        RemainingPermissions,
        RemovalsOfPermissions,

        /// <summary>Would have got a permission that the role loses.</summary>
        RemainingHolders,

        /// <summary>Would have applied to a holder or a permission that the role loses.</summary>
        InclusionsOfSecrets,
    }

    public List<AccessStep> Steps { get; } = Order(
        [
            .. Additions(current, wanted), .. ChangesOfSecrets(current, wanted),
            .. deletes ? Removals(current, wanted) : [],
        ],
        current);

    public bool AddsRoot => Steps.Contains(new(Adds: true, AccessPolicy.Root, Role: null));

    /// <summary>The number of removals that only -Delete would make.</summary>
    public int Kept => deletes ? 0 : Removals(current, wanted).Count();

    /// <summary>Returns the plan of the same sync for another state of the cluster.</summary>
    public AccessPlan From(AccessPolicy other) => new(other, wanted, deletes);

    /// <summary>Returns why nobody, or not the caller, could manage the cluster afterwards; null if they
    /// can.</summary>
    public string? FindLockout(AccessCaller caller)
    {
        // Unlike Kv, etcd enables authentication even if nobody knows the password of root.
        if (caller.IsOnEtcd && AddsRoot)
        {
            return "root would have no password. On etcd, first create root with New-KvUser";
        }

        if (!StaysRoot(AccessPolicy.Root))
        {
            return "there would be no user root with the role root. Add 'root: [root]' below 'users:'";
        }

        // A caller without a known name may be any user with the role root. An auditor has nothing to lose.
        var callers = current.Users.Keys
            .Where(user => current.Holds(user, AccessPolicy.Root) && user == (caller.Name ?? user));
        return caller.IsChecked && callers.FirstOrDefault(user => !StaysRoot(user)) is { } loser
            ? $"the user '{loser}' would lose the role root, which this sync needs. Add it to the file, or "
                + "connect as root"
            : null;
    }

    /// <summary>Returns the grants that the file withdraws from the users and roles that it lists, if the
    /// sync may not remove them.</summary>
    public IEnumerable<AccessStep> FindKeptWithdrawals() => Removals(current, wanted).Where(
        step => !deletes && step is ({ User: not null, Role: not null } or { IsAboutRights: true }));

    private static List<AccessStep> Order(List<AccessStep> steps, AccessPolicy current)
    {
        var removals = steps.FindAll(static step => !step.Adds && step.Ability != Ability.Secrets);
        HashSet<string> losingHolders = [];
        foreach (var step in removals.Where(static step => step.User is not null))
        {
            losingHolders.UnionWith(step.Role is null ? current.Users[step.User!] : [step.Role]);
        }

        HashSet<string> losingPermissions =
            [.. removals.Where(static step => step.IsAboutRights).Select(static step => step.Role!)];
        HashSet<string> withExclusions =
            [.. from step in steps where step.Ability == Ability.Secrets select step.Role!];
        return [.. steps.OrderBy(PhaseOf)];

        Phase PhaseOf(AccessStep step) => step switch
        {
            { Ability: Ability.Secrets, Adds: false } => Phase.ExclusionsOfSecrets,
            { Ability: Ability.Secrets } => Phase.InclusionsOfSecrets,
            { User: null, IsAboutRights: false } when withExclusions.Contains(step.Role!) =>
                Phase.NewRolesWithExclusions,
            { Adds: false, User: not null } => Phase.RemovalsOfHolders,
            { Adds: false } => Phase.RemovalsOfPermissions,
            { IsAboutRights: true } when losingHolders.Contains(step.Role!) => Phase.RemainingPermissions,
            { User: not null, Role: { } role } when losingPermissions.Contains(role) =>
                Phase.RemainingHolders,
            _ => Phase.HarmlessAdditions,
        };
    }

    /// <summary>A file states an exclusion in so many words, so that needs no -Delete.</summary>
    private static IEnumerable<AccessStep> ChangesOfSecrets(AccessPolicy current, AccessPolicy wanted) =>
        from role in wanted.Roles
        let excludes = role.Value.ExcludesSecrets
        where excludes != current.PermissionsOf(role.Key).ExcludesSecrets
        select new AccessStep(Adds: !excludes, User: null, role.Key) { Ability = Ability.Secrets };

    private static IEnumerable<AccessStep> Additions(AccessPolicy current, AccessPolicy wanted)
    {
        foreach (var role in wanted.Roles)
        {
            if (!current.Roles.ContainsKey(role.Key))
            {
                yield return new(Adds: true, User: null, role.Key);
            }

            if (role.Value.Audits && !current.PermissionsOf(role.Key).Audits)
            {
                yield return new(Adds: true, User: null, role.Key) { Ability = Ability.Audit };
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

            if (role.Value.Audits && !wanted.PermissionsOf(role.Key).Audits)
            {
                yield return new(Adds: false, User: null, role.Key) { Ability = Ability.Audit };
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
