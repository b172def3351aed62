using System.Security.Authentication;
using Grpc.Core;
using Kv.Node.Net;
using Kv.Node.Protos;

namespace Kv.Client.Transport;

/// <summary>The headers of calls to a member. With the second set, a member without a leader rejects the call, or ends the
/// stream.</summary>
internal sealed record Headers(Metadata Plain, Metadata WithLeader)
{
    public static readonly Headers Anonymous = new([], [new("hasleader", "true")]);

    public static Headers Of(string token) => token.Length == 0 ? Anonymous : new([new("token", token)], [new("token", token), .. Anonymous.WithLeader]);
}

/// <summary>The login at one member. Tokens expire separately on each member, so members do not share them.</summary>
internal sealed class Login(ClientSettings settings, MemberChannel member)
{
    public const string Outdated = "the connection of the login was closed";

    private readonly Lock _gate = new();
    private volatile Task<Headers>? _headers;
    private volatile string? _token;
    private volatile bool _isClusterChecked;

    public bool CanRenew => settings is { User.Length: > 0, Token.Length: 0 };

    /// <summary>Creates the request without the thread pool.</summary>
    /// <exception cref="KvException">The password file cannot be read.</exception>
    public static AuthenticateRequest Request(ClientSettings settings)
    {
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
        lock (_gate)
        {
            if (_headers is { IsCompletedSuccessfully: true } known && (refused is null || known.Result == refused))
            {
                _headers = null;
            }
        }
    }

    /// <summary>A login does not outlive its connection. The next one may lead to another cluster, or to a
    /// restored etcd, which does not reject the token but waits for the log to reach that login.</summary>
    public void NoteNewConnection()
    {
        _token = null;
        _isClusterChecked = false;
        Forget();
    }

    /// <summary>Returns whether a header of the request comes from an earlier login.</summary>
    public bool IsOutdated(string header, HttpRequestMessage request) => header switch
    {
        "token" => CanRenew && request.Headers.NonValidated[header].ToString() != _token,
        ClusterCheck.Header => !_isClusterChecked,
        _ => false,
    };

    private async Task<Headers> OpenAsync()
    {
        var headers = CanRenew ? await AuthenticateAsync().ConfigureAwait(false) : Headers.Of(settings.Token);
        _token = headers.Plain.GetValue("token");
        if (settings.ClusterId is not null)
        {
            headers = await ClusterCheck.RunAsync(settings, member, headers).ConfigureAwait(false);
            _isClusterChecked = true;
        }

        return headers;
    }

    private async Task<Headers> AuthenticateAsync()
    {
        var token = settings.Identity is { } identity
            ? await GetTokenAsync(identity, settings.SetupTimeout).ConfigureAwait(false)
            : null;
        var request = token is null ? Request(settings) : new() { Name = settings.User, Password = token };
        var options = new CallOptions(settings.IsCommand ? null : Headers.Anonymous.WithLeader, DateTime.UtcNow + settings.SetupTimeout, member.Left);
        try
        {
            return Headers.Of((await member.CallAsync(Rpc.Authenticate, request, options).ConfigureAwait(false)).Token);
        }
        catch (RpcException problem) when (problem.Status.Detail.Contains("authentication is not enabled", StringComparison.Ordinal))
        {
            // Clients get their users before authentication is enabled.
            return Headers.Anonymous;
        }
        catch (RpcException problem) when (settings.Identity is not null && problem.Status.Detail.Contains("authentication failed", StringComparison.Ordinal))
        {
            throw new KvException($"{problem.Status.Detail} ({IdentitySource.Refused})", problem.StatusCode, problem);
        }
    }
}
