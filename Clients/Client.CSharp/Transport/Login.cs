using System.Security.Authentication;
using Grpc.Core;
using Kv.Node.Net;
using Kv.Node.Protos;

namespace Kv.Client.Transport;

/// <summary>The headers of calls to a member. With the second set, a member without a leader rejects the call, or ends the
/// stream.</summary>
/// <param name="ClusterId">The only cluster that serves these calls; null for any.</param>
internal sealed record Headers(Metadata Plain, Metadata WithLeader, ulong? ClusterId)
{
    public static Headers Of(string token, ulong? clusterId)
    {
        Metadata plain = token.Length == 0 ? [] : [new("token", token)];
        if (clusterId is { } id)
        {
            plain.Add(ExpectedCluster.Header, ExpectedCluster.Format(id));
        }

        return new(plain, [.. plain, new("hasleader", "true")], clusterId);
    }
}

/// <summary>The login at one member. Tokens expire separately on each member, so members do not share them.</summary>
/// <remarks>A login does not outlive its connection. The next connection may lead to another cluster, or to a
/// restored etcd, which does not reject the token but waits for the log to reach that login.</remarks>
internal sealed class Login(ClientSettings settings, MemberChannel member)
{
    private readonly Lock _gate = new();
    private volatile Task<Headers>? _headers;

    public bool CanRenew => settings.LogsIn;

    /// <summary>Creates the request without the thread pool.</summary>
    /// <exception cref="KvException">The password file cannot be read.</exception>
    public static AuthenticateRequest Request(ClientSettings settings, Endpoint endpoint)
    {
        if (settings.Identity is { IsKerberos: true } account)
        {
            return new() { Name = settings.User, Password = KerberosTicket.Get(account, endpoint.Host) };
        }

        try
        {
            var password = settings.PasswordFile.Length == 0 ? settings.Password : WithoutBlankLines(File.ReadAllText(settings.PasswordFile));
            return new() { Name = settings.User, Password = settings.Identity?.Read() ?? password };
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            throw new KvException($"cannot read PasswordFile: {problem.Message}", StatusCode.Unauthenticated, problem);
        }

        // Spaces at the end of the password's own line are part of it.
        static string WithoutBlankLines(string text) => text.IndexOfAny(['\r', '\n'], text.TrimEnd().Length) is >= 0 and var end ? text[..end] : text;
    }

    /// <exception cref="KvException">There is no token. Locks and watches outlast a <see cref="KvUnavailableException"/>.</exception>
    public static async Task<string> GetTokenAsync(IdentitySource identity, TimeSpan timeout)
    {
        using var limit = new CancellationTokenSource(Background.Clamp(timeout));
        try
        {
            return await identity.GetAsync(limit.Token).ConfigureAwait(false);
        }
        catch (Exception problem) when (problem is IOException or AuthenticationException)
        {
            throw problem is IOException ? new KvUnavailableException(problem.Message, problem) : new KvException(problem.Message, StatusCode.Unauthenticated, problem);
        }
    }

    /// <summary>Keeps the token of a domain account for the other members.</summary>
    public static void Remember(ClientSettings settings, string token)
    {
        if (settings.Identity is { IsKerberos: true } identity)
        {
            (identity.Account, identity.SharedLogin) = (DomainToken.Parse(token), token);
        }
    }

    /// <summary>Returns the headers, after logging in if necessary. Concurrent callers share one login.</summary>
    public Task<Headers> GetAsync()
    {
        if (_headers is { IsCompletedSuccessfully: true } known)
        {
            return known;
        }

        lock (_gate)
        {
            return _headers is { IsFaulted: false, IsCanceled: false } running ? running
                : _headers = OpenAsync().Observed();
        }
    }

    /// <summary>Makes the next call log in.</summary>
    /// <param name="refused">The headers to discard, unless another call has already replaced them; null for any.</param>
    public void Forget(Headers? refused = null)
    {
        ForgetShared(refused);
        lock (_gate)
        {
            if (_headers is { IsCompletedSuccessfully: true } known && (refused is null || known.Result == refused))
            {
                _headers = null;
            }
        }
    }

    private void ForgetShared(Headers? refused)
    {
        if (settings.Identity is { SharedLogin: { } shared } identity
            && shared == refused?.Plain.GetValue("token"))
        {
            identity.SharedLogin = null;
        }
    }

    private async Task<Headers> OpenAsync()
    {
        var headers = Headers.Of(settings.Token, settings.Cluster?.Id);
        var check = headers.ClusterId is { } id ? new ClusterCheck(settings, member, id) : null;
        if (CanRenew)
        {
            await (check?.BeforeLoginAsync(headers) ?? Task.CompletedTask).ConfigureAwait(false);
            headers = settings.Identity?.SharedLogin is { } shared
                ? Headers.Of(shared, headers.ClusterId)
                : await AuthenticateAsync(headers).ConfigureAwait(false);
        }

        try
        {
            await (check?.AfterLoginAsync(headers) ?? Task.CompletedTask).ConfigureAwait(false);
            return headers;
        }
        catch (RpcException problem) when (ClientRules.NeedsLogin(problem.Status.Detail))
        {
            ForgetShared(headers);
            throw;
        }
    }

    private async Task<Headers> AuthenticateAsync(Headers anonymous)
    {
        var token = settings.Identity switch
        {
            null => null,
            // Half of the time remains for the login, or for reporting a silent domain controller.
            { IsKerberos: true } account => await KerberosTicket
                .GetAsync(account, member.Endpoint.Host, settings.SetupTimeout / 2).ConfigureAwait(false),
            var identity => await GetTokenAsync(identity, settings.SetupTimeout).ConfigureAwait(false),
        };
        var request = token is null
            ? Request(settings, member.Endpoint)
            : new() { Name = settings.User, Password = token };
        var headers = settings.IsCommand ? anonymous.Plain : anonymous.WithLeader;
        var options = new CallOptions(headers, DateTime.UtcNow + settings.SetupTimeout, member.Left);
        try
        {
            var response = await member.CallAsync(Rpc.Authenticate, request, options).ConfigureAwait(false);
            Remember(settings, response.Token);
            return Headers.Of(response.Token, anonymous.ClusterId);
        }
        catch (RpcException problem) when (problem.Status.Detail.Contains("authentication is not enabled", StringComparison.Ordinal))
        {
            // Clients get their users before authentication is enabled.
            return anonymous;
        }
        catch (RpcException problem) when (settings.Identity is not null
            && problem.Status.Detail.Contains("invalid user ID or password", StringComparison.Ordinal))
        {
            // A member that knows Kerberos gives its own reason.
            var hint = settings.Identity.IsKerberos ? KerberosAdvice.OldServer : IdentitySource.Refused;
            throw new KvException($"{problem.Status.Detail} ({hint})", problem.StatusCode, problem);
        }
    }
}
