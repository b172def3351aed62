using Grpc.Core;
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

    public bool CanRenew => settings is { User.Length: > 0, Token.Length: 0 };

    /// <exception cref="KvException">The password file cannot be read.</exception>
    public static AuthenticateRequest Request(ClientSettings settings)
    {
        try
        {
            var password = settings.PasswordFile.Length == 0 ? settings.Password : WithoutBlankLines(File.ReadAllText(settings.PasswordFile));
            return new() { Name = settings.User, Password = password };
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            throw new KvException($"cannot read PasswordFile: {problem.Message}", StatusCode.Unauthenticated, problem);
        }

        // Spaces at the end of the password's own line are part of it.
        static string WithoutBlankLines(string text) => text.IndexOfAny(['\r', '\n'], text.TrimEnd().Length) is >= 0 and var end ? text[..end] : text;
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
                : _headers = CanRenew ? AuthenticateAsync().Observed() : Task.FromResult(Headers.Of(settings.Token));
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

    private async Task<Headers> AuthenticateAsync()
    {
        var options = new CallOptions(settings.IsCommand ? null : Headers.Anonymous.WithLeader, DateTime.UtcNow + settings.SetupTimeout, member.Left);
        try
        {
            return Headers.Of((await member.CallAsync(Rpc.Authenticate, Request(settings), options).ConfigureAwait(false)).Token);
        }
        catch (RpcException problem) when (problem.Status.Detail.Contains("authentication is not enabled", StringComparison.Ordinal))
        {
            // Clients get their users before authentication is enabled.
            return Headers.Anonymous;
        }
    }
}
