using Kv.Node.Api.Identity;
using Kv.Node.Diagnostics;
using Kv.Node.Protocol;

namespace Kv.Node.Api.Auth;

/// <summary>Checks the password of a login through any API. Failures are slowed down, counted and
/// logged.</summary>
internal sealed class PasswordLogins(
    Passwords passwords, NodeMetrics metrics, ILogger logger, TimeProvider clock)
{
    private const int LinesPerSecond = 5;

    private readonly LoginThrottle _throttle = new(clock);
    private readonly LogRateLimiter _lines = new(LinesPerSecond, clock);

    /// <summary>Returns true if the password is correct.</summary>
    /// <param name="hash">The user's bcrypt hash; null for an unknown user.</param>
    /// <param name="client">The client's address and port.</param>
    /// <exception cref="EtcdException">Too many logins are waiting.</exception>
    public Task<bool> VerifyAsync(
        string user, string password, string? hash, string client, CancellationToken token)
    {
        return _throttle.AttemptAsync(user, client, CheckAsync, token);

        async Task<bool> CheckAsync()
        {
            if (await passwords.VerifyAsync(password, hash, token) && hash is not null)
            {
                return true;
            }

            metrics.LoginFailures.Inc();
            if (_lines.TryTake(out var suppressed))
            {
                // An unknown name is often a password that was typed into the wrong field.
                var cause = hash is null ? "unknown user" : $"wrong password for user {Claims.Quote(user)}";
                logger.LoginFailed(client, cause, suppressed);
            }

            return false;
        }
    }
}
