namespace Kv.Node.Api.Identity.Kerberos;

/// <summary>A rule that lets a principal, or the members of a group, act as a Kv user.</summary>
/// <param name="Name">The principal, the group's SID, or the group's name as DOMAIN\NAME.</param>
internal sealed record DomainRule(string User, string Name, bool IsGroup, bool AllowsRoot)
{
    /// <summary>True if the system must translate the group's name into a SID.</summary>
    public bool NeedsLookup => IsGroup && Name.Contains('\\');

    /// <summary>Ignores case, as Active Directory does.</summary>
    public bool HasName(string name) => Name.Equals(name, StringComparison.OrdinalIgnoreCase);
}

/// <summary>The section kerberos of the identity file.</summary>
/// <param name="Keytab">The path of the keytab; empty on Windows, which uses the service's account.</param>
/// <param name="Rules">In the order of the file.</param>
internal sealed record KerberosRules(string Keytab, DomainRule[] Rules)
{
    public IEnumerable<string> GroupNames =>
        Rules.Where(rule => rule.NeedsLookup).Select(rule => rule.Name).Distinct();
}

/// <summary>The owner of a verified ticket.</summary>
/// <param name="Groups">The SIDs of all groups, including nested ones; null if the ticket has no group
/// data.</param>
/// <param name="Life">The time until the ticket ends; null if the system does not report it.</param>
internal sealed record DomainAccount(string Principal, IReadOnlySet<string>? Groups, TimeSpan? Life)
{
    /// <summary>The token that authenticates this member to the client; empty if the client has not
    /// requested one.</summary>
    public byte[] Reply { get; init; } = [];
}
