using System.Security.Cryptography;
using System.Text;
using Grpc.Core;
using Kv.Common.Net;
using Kv.Core.Apply;
using Kv.Core.Auth;
using Kv.Core.Mvcc;
using Kv.Core.Rules;
using Kv.Node.Api.Identity;
using Kv.Node.Api.Identity.Kerberos;
using Kv.Node.Engine.Membership;
using Kv.Node.Engine.Replication;
using Kv.Node.Platform;
using Kv.Node.Protocol;

namespace Kv.Node.Api.Auth;

/// <summary>Ends a login on all members, with a log entry that contains a digest of its token.</summary>
internal sealed class SignOuts(ReplicatedStore store, RpcGate gate, ITokens tokens, ReleaseGate releases)
{
    /// <summary>The console recognizes this message, and then does not renew a domain login.</summary>
    public static EtcdException Refusal => new(StatusCode.Unauthenticated, "auth: the user has signed out");

    /// <summary>True if the user has signed out with this verified token. The tokens of users who never sign
    /// out, such as applications, are not hashed.</summary>
    public static bool HasEnded(AuthState auth, string user, string text) =>
        auth.HasEndedTokens(user) && auth.IsTokenEnded(user, DigestOf(text));

    /// <summary>Ends the token of a call.</summary>
    /// <exception cref="EtcdException">The token is invalid, or it could not be ended.</exception>
    public async Task EndAsync(CallOrigin origin, CancellationToken gone)
    {
        var token = await gate.HearCallerAsync(gone);
        var caller = await gate.IdentifyAsync(origin, token);
        if (caller.IsNobody || origin.Token is not { } text)
        {
            return;
        }

        var now = TimeProvider.System.GetUtcNow();
        var ended = new EndedToken(caller.Name, DigestOf(text), ExpiryOf(text, now));
        store.ThrowIfClientsAreTurnedAway();
        if (await releases.FindObstacleAsync(ReleaseRules.Previous, token) is { } obstacle)
        {
            throw new EtcdException(
                StatusCode.FailedPrecondition,
                $"auth: ending a login needs kvnode on every member, but {obstacle}");
        }

        var command = Command.NewTokenEnd(ended, now.ToUnixTimeSeconds());
        var outcome = await store.ProposeOwnAsync(command, token);
        if (outcome.Error == StoreError.InvalidAuthManagement)
        {
            throw new EtcdException(StatusCode.ResourceExhausted, "auth: too many recent sign-outs");
        }

        StoreErrors.ThrowIfAny(outcome.Error);
    }

    /// <summary>Omits the last part of a token, a log index or a signature, because members accept several
    /// spellings of that part.</summary>
    private static string DigestOf(string text)
    {
        var end = DomainToken.IsOne(text) ? text.LastIndexOf(DomainToken.Separator) : text.LastIndexOf('.');
        return Convert.ToBase64String(SHA256.HashData(Encoding.UTF8.GetBytes(text, 0, Math.Max(0, end))));
    }

    private long ExpiryOf(string text, DateTimeOffset now)
    {
        if (DomainToken.IsOne(text))
        {
            return (now + KerberosLogins.LifeMax).ToUnixTimeSeconds();
        }

        if (IdentityLogins.IsLogin(text))
        {
            // Such a login contains the platform's token, with which its holder can always log in again.
            throw new EtcdException(
                StatusCode.FailedPrecondition,
                "auth: only its issuer can end the token of a pipeline or pod");
        }

        return tokens.ExpiryOf(text, now);
    }
}
