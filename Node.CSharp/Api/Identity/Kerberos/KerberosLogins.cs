using System.Globalization;
using System.Security.Cryptography;
using Kv.Common.Net;
using Kv.Core.Apply;
using Kv.Core.Auth;
using Kv.Core.Mvcc;
using Kv.Node.Api.Auth;
using Kv.Node.Diagnostics;
using Kv.Node.Engine.Pipeline;
using Kv.Node.Engine.Replication;
using Kv.Node.Platform;
using Kv.Node.Platform.Threads;
using Kv.Node.Protocol;

namespace Kv.Node.Api.Identity.Kerberos;

/// <summary>Logins with a domain account. A Kerberos token is valid only once, so a member exchanges it for
/// a <see cref="DomainToken"/>, which all members accept.</summary>
/// <param name="replayFile">The file in which the system's library remembers recent tokens.</param>
internal sealed class KerberosLogins(
    IdentityFile file, ReplicatedStore store, string replayFile, TimeProvider clock, ILogger logger)
    : IDisposable
{
    public static readonly TimeSpan LifeMax = TimeSpan.FromHours(1);

    private const int WaitingMax = 200;
    private const int RefusalsPerSecond = 10;
    private const int SecretLength = 32;

    private readonly IssuedLogins _issued = new(clock);
    private readonly LogRateLimiter _refusals = new(RefusalsPerSecond, clock);

    /// <summary>A thread of its own, so that a flood of tickets delays neither calls nor passwords.</summary>
    private readonly Lazy<BackgroundThreads> _thread = new(() => new("kerberos", WaitingMax));

    /// <summary>The refusal of a member without an identity file.</summary>
    public static KerberosException NotConfigured => new(
        "this member has no logins with a domain account: its --identity-file needs the section kerberos");

    public static KerberosException WithoutTls => new("a login with a domain account needs TLS");

    /// <summary>True if the identity file has the section kerberos, or if the file is invalid.</summary>
    public bool MayBeConfigured => file.Domain is not null || file.Issuers is null;

    public bool IsConfigured => file.Domain is not null;

    /// <summary>True if the password of a login is a ticket. Real passwords are shorter.</summary>
    public static bool IsTicket(string password) =>
        password.Length > Passwords.BytesMax && NegotiateToken.HasScheme(password);

    /// <summary>Returns the token of the login.</summary>
    /// <param name="user">The requested Kv user; empty for that of the first matching rule.</param>
    /// <exception cref="EtcdException">The login failed.</exception>
    public async Task<string> LogInAsync(
        string user, string header, CallOrigin origin, AuthState auth, CallToken token)
    {
        try
        {
            var domain = origin.Metadata.IsTls ? RequireDomain() : throw WithoutTls;
            var ticket = NegotiateToken.Parse(header);
            var account = await _thread.Value.RunAsync(() => Accept(ticket, domain.Rules), token);
            origin.Caller?.Workload = Workload.OfPrincipal(account.Principal);
            var login = new DomainLogin(account.Principal, domain.Match(account, user));
            if (login.FindObstacle(auth) is { } obstacle)
            {
                throw new KerberosException(obstacle);
            }

            var life = account.Life < LifeMax ? account.Life.Value : LifeMax;
            var text = await IssueAsync(login, life, ticket, token);
            origin.Caller?.Name = login.User;
            if (origin.ReplyToTicket is { } reply && ticket.ReplyHeader(account.Reply) is { } value)
            {
                reply(value);
            }

            return text;
        }
        catch (KerberosException refusal)
        {
            throw Refuse(refusal, origin.Metadata.Client);
        }
    }

    /// <summary>Logs a refusal, and returns the error for the caller.</summary>
    public EtcdException Refuse(KerberosException refusal, string client)
    {
        if (_refusals.TryTake(out var suppressed))
        {
            logger.DomainLoginRefused(client, refusal.LogText, suppressed);
        }

        return refusal.ForCaller();
    }

    /// <summary>Returns null if the token is unknown or has expired, or if its rule has been
    /// removed.</summary>
    public async ValueTask<DomainLogin?> FindAsync(string text, CancellationToken token)
    {
        var end = text.LastIndexOf(DomainToken.Separator);
        var (issued, appliedIndex) = (text[..end], store.State.AppliedIndex);
        if (!_issued.Contains(issued))
        {
            // Another member may have issued the token, with an entry that this member has not applied yet.
            if (!ulong.TryParse(text.AsSpan(end + 1), CultureInfo.InvariantCulture, out var index)
                || index <= appliedIndex)
            {
                return null;
            }

            await store.ReadAsync(token);
            if (!_issued.Contains(issued))
            {
                return null;
            }
        }

        return DomainLogin.Of(DomainToken.Parse(issued)!, file.Domain, clock.GetUtcNow());
    }

    /// <summary>True if the rule of a verified token has allow-root.</summary>
    public bool AllowsRoot(string text) =>
        DomainToken.Parse(text) is { } token && file.Domain?.Find(token.User, token.Rule)?.AllowsRoot == true;

    public void OnApplying(AppliedBatch batch)
    {
        foreach (var outcome in batch.Outcomes)
        {
            if (outcome.Reply is TokenReply { Digest.Length: IssuedLogins.DigestBytes } issued)
            {
                _issued.Add(issued.Digest);
            }
        }
    }

    public void Dispose()
    {
        if (_thread.IsValueCreated)
        {
            _thread.Value.Dispose();
        }
    }

    private Domain RequireDomain() => file.Domain ?? throw (file.Issuers is null
        ? KerberosException.Unavailable("the identity file is invalid; see the member's log")
        : NotConfigured);

    private DomainAccount Accept(NegotiateToken ticket, KerberosRules rules) => OperatingSystem.IsWindows()
        ? WindowsAcceptor.Accept(ticket.Kerberos)
        : GssAcceptor.Accept(ticket.Kerberos, rules.Keytab, replayFile);

    private async Task<string> IssueAsync(
        DomainLogin login, TimeSpan life, NegotiateToken ticket, CallToken token)
    {
        // An etcd member would take the digest in the entry for a token of its own.
        if (store.State.Etcd is not null)
        {
            throw new KerberosException(
                "logins with a domain account work once the last etcd member has left");
        }

        store.ThrowIfClientsAreTurnedAway();
        var expiry = (clock.GetUtcNow() + life).ToUnixTimeSeconds();
        var text = new DomainToken(login.User, login.Principal, login.Rule.Name, expiry)
            .Format(RandomNumberGenerator.GetHexString(SecretLength));
        // The entry needs no revision of the users, because each call checks the user again.
        var command = Command.NewTokenIssue(login.User, 0, IssuedLogins.DigestOf(text, ticket.Fingerprint));
        var outcome = await store.ProposeOwnAsync(command, token);
        StoreErrors.ThrowIfAny(outcome.Error);
        return _issued.Contains(text)
            ? string.Create(CultureInfo.InvariantCulture, $"{text}{DomainToken.Separator}{outcome.Index}")
            : throw new KerberosException(KerberosException.Replayed);
    }
}
