using Kv.Node.Diagnostics;

namespace Kv.Node.Api.Identity.Kerberos;

/// <summary>The Kerberos rules of one version of the identity file, with the SIDs of their groups.</summary>
internal sealed class Domain
{
    private readonly Dictionary<string, GroupSid> _groups;
    private readonly ILogger _logger;
    private string? _keytabProblem;

    /// <param name="previous">The domain of the file's previous version. Its SIDs are kept, because the
    /// domain controller may be down.</param>
    public Domain(
        KerberosRules rules, Domain? previous, Func<string, string?> findSid, TimeProvider clock,
        ILogger logger)
    {
        (Rules, _logger) = (rules, logger);
        _groups = rules.GroupNames.ToDictionary(
            name => name,
            name => previous?._groups.GetValueOrDefault(name) ?? new GroupSid(name, findSid, clock, logger));
    }

    public KerberosRules Rules { get; }

    /// <summary>The number of unusable keytabs and failed lookups, as of the last refresh.</summary>
    public int Problems => (_keytabProblem is null ? 0 : 1) + _groups.Values.Count(group => !group.IsWorking);

    /// <summary>Checks the keytab before it returns. The task completes with the lookups that were
    /// due.</summary>
    public Task RefreshAsync()
    {
        var problem = Rules.Keytab.Length == 0 ? null : Keytab.FindProblem(Rules.Keytab);
        if (problem is not null && problem != _keytabProblem)
        {
            _logger.KerberosProblem(problem);
        }

        _keytabProblem = problem;
        return Task.WhenAll(_groups.Values.Select(group => group.RefreshAsync()));
    }

    /// <summary>Returns the first rule that admits an account.</summary>
    /// <param name="user">The only user whose rules count; empty for all users.</param>
    /// <exception cref="KerberosException">No rule matches, or an earlier rule cannot be checked.</exception>
    public DomainRule Match(DomainAccount account, string user) =>
        Array.Find(Rules.Rules, rule => (user.Length == 0 || rule.User == user) && Admits(rule, account))
        ?? throw new KerberosException(
            $"no rule in the identity file admits {Claims.Quote(account.Principal)}"
            + (user.Length == 0 ? "" : $" as the user {Claims.Quote(user)}"));

    /// <summary>Returns the rule that has admitted a login; null if the rule has been removed.</summary>
    public DomainRule? Find(string user, string name) =>
        Array.Find(Rules.Rules, rule => rule.User == user && rule.HasName(name));

    private bool Admits(DomainRule rule, DomainAccount account)
    {
        if (!rule.IsGroup)
        {
            return rule.HasName(account.Principal);
        }

        const string Unknown = "the account's groups cannot be determined; see the member's log";
        var groups = account.Groups ?? throw KerberosException.Unavailable(
            Unknown,
            $"the ticket of {Claims.Quote(account.Principal)} has no group data of Active Directory");
        var sid = rule.NeedsLookup ? _groups[rule.Name].Current : rule.Name;
        return groups.Contains(
            sid ?? throw KerberosException.Unavailable(Unknown, GroupLookup.Explain(rule.Name)));
    }
}
