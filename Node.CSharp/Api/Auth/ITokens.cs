using Kv.Core.Auth;
using Kv.Node.Platform;
using Kv.Node.Protocol;

namespace Kv.Node.Api.Auth;

/// <summary>Issues and verifies the tokens that users get when they log in.</summary>
internal interface ITokens
{
    /// <summary>True if a token contains the auth revision at which it was issued. Any change to users or roles then invalidates
    /// it.</summary>
    bool CarryRevision { get; }

    /// <summary>Issues a token to a user whose password was verified at the given auth revision.</summary>
    /// <exception cref="EtcdException">"Old revision" if users have changed since, or the token cannot be issued.</exception>
    Task<string> IssueAsync(string user, ulong revision, CallToken token);

    /// <summary>Returns the user of a token; null if the token is invalid.</summary>
    ValueTask<Caller?> FindAsync(string text, CancellationToken token);

    /// <summary>Returns when a valid token expires if nobody uses it, in seconds since 1970.</summary>
    long ExpiryOf(string text, DateTimeOffset now);
}
