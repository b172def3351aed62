using Kv.Core.Auth;
using Kv.Node.Api.Identity;
using Kv.Node.Protocol;

namespace Kv.Node.Api.Auth;

/// <summary>The login of an open stream. A stream outlives the expiry of its token, as in etcd, so verifying
/// the token again would not show whether the login was ended on purpose.</summary>
internal sealed class StreamLogin
{
    private string? _token;
    private string _user = "";

    /// <summary>Null if the login does not depend on a password.</summary>
    private string? _passwordHash;

    /// <summary>The latest state in which the login had not ended.</summary>
    private AuthState? _checked;

    /// <summary>Remembers the login when its token is accepted for the first time.</summary>
    /// <returns>False if users have changed since the verification, which must then be repeated.</returns>
    public bool TryBegin(Caller caller, string token, AuthState auth)
    {
        if (_token is not null)
        {
            return true;
        }

        if (caller.Revision != auth.Revision)
        {
            return false;
        }

        _passwordHash = IdentityLogins.IsLogin(token) ? null : auth.FindUser(caller.Name)?.PasswordHash;
        (_user, _token) = (caller.Name, token);
        return true;
    }

    /// <summary>Returns the error for a login that has been ended; null if the stream may continue.</summary>
    public EtcdException? FindEnd(AuthState auth)
    {
        if (_token is null || auth == _checked || !auth.IsEnabled)
        {
            return null;
        }

        var user = auth.FindUser(_user);
        if (user is null || (_passwordHash is not null && user.PasswordHash != _passwordHash))
        {
            return EtcdErrors.InvalidAuthToken;
        }

        if (SignOuts.HasEnded(auth, _user, _token))
        {
            return SignOuts.Refusal;
        }

        _checked = auth;
        return null;
    }
}
