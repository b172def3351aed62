using System.Net;

namespace Kv.Client.Core.Logins;

/// <summary>Decides which endpoints may get a client's secrets.</summary>
internal static class LoginRules
{
    /// <summary>Returns why an endpoint must not get the login with an identity; null if it may.</summary>
    public static string? RefuseIdentity(IdentitySource? identity, string endpoint, bool isTls)
    {
        var login = identity?.IsKerberos == true ? "a login with a domain account" : "an identity token";
        return identity is null || isTls ? null : $"{login} needs TLS, but {endpoint} does not use it";
    }

    /// <summary>Returns whether others on the network can read a password or token for this host.</summary>
    public static bool IsExposed(string host, bool isTls)
    {
        if (isTls || host.Equals("localhost", StringComparison.OrdinalIgnoreCase))
        {
            return false;
        }

        return !IPAddress.TryParse(host, out var address)
            || !(
                IPAddress.IsLoopback(address) || address.Equals(IPAddress.Any)
                    || address.Equals(IPAddress.IPv6Any));
    }
}
