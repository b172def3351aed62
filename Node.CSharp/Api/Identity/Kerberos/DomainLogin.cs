using Kv.Common.Net;
using Kv.Core.Auth;

namespace Kv.Node.Api.Identity.Kerberos;

/// <summary>A domain account, and the rule of the current identity file that admits the account.</summary>
internal sealed record DomainLogin(string Principal, DomainRule Rule) : IVerifiedLogin
{
    public string User => Rule.User;

    public Workload Workload => Workload.OfPrincipal(Principal);

    /// <summary>Returns null if the token has expired, or if its rule has been removed.</summary>
    public static DomainLogin? Of(DomainToken token, Domain? domain, DateTimeOffset now) =>
        now.ToUnixTimeSeconds() < token.Expiry && domain?.Find(token.User, token.Rule) is { } rule
            ? new(token.Principal, rule)
            : null;

    public string? FindObstacle(AuthState auth) => auth.FindUser(User) switch
    {
        null =>
            $"the rule for {Claims.Quote(Principal)} names the user {Claims.Quote(User)}, who does not exist",
        var user when user.Roles.Contains(Names.RootRole) && !Rule.AllowsRoot =>
            $"the user {Claims.Quote(User)} has the root role, but its rule lacks allow-root: true",
        _ => null,
    };
}
