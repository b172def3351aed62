using System.Net.Security;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using System.Security.Principal;

namespace Kv.Node.Api.Identity.Kerberos;

/// <summary>Verifies tickets on Windows, with the key of the account that runs the node.</summary>
[SupportedOSPlatform("windows")]
internal static unsafe partial class WindowsAcceptor
{
    /// <summary>NameDnsDomain, the format CORP.EXAMPLE\anna.</summary>
    private const int WithDnsDomain = 12;

    private const int NameLengthMax = 1024;

    /// <exception cref="KerberosException">The ticket is invalid, or cannot be verified.</exception>
    public static DomainAccount Accept(byte[] token)
    {
        var options = new NegotiateAuthenticationServerOptions { Package = "Kerberos" };
        using var context = new NegotiateAuthentication(options);
        var reply = context.GetOutgoingBlob(token, out var status);
        if (status != NegotiateAuthenticationStatusCode.Completed)
        {
            // .NET reports a wrong clock, a replay and a wrong key with the same few codes.
            throw new KerberosException(
                "Windows did not accept the Kerberos token. Check that the service name HTTP/HOST belongs to "
                + "the account that runs the member, that the ticket has not expired, and the clocks",
                status.ToString());
        }

        if (context.RemoteIdentity is not WindowsIdentity { IsAnonymous: false, IsGuest: false } identity)
        {
            throw new KerberosException("the ticket is not that of a domain account");
        }

        var groups = identity.Groups?.Select(group => group.Value)
            .ToHashSet(StringComparer.OrdinalIgnoreCase);
        return new(WindowsIdentity.RunImpersonated(identity.AccessToken, Principal), groups, Life: null)
        {
            Reply = reply ?? [],
        };
    }

    /// <summary>The identity's own name has the short name of the domain, and not the realm.</summary>
    private static string Principal()
    {
        var buffer = stackalloc char[NameLengthMax];
        var length = NameLengthMax;
        return GetUserNameEx(WithDnsDomain, buffer, ref length) != 0
            && new string(buffer, 0, length).Split('\\') is [var realm, var name]
            ? $"{name}@{realm.ToUpperInvariant()}"
            : throw KerberosException.Unavailable(
                "Windows does not report the account's name", Marshal.GetLastPInvokeErrorMessage());
    }

    [LibraryImport("secur32", EntryPoint = "GetUserNameExW", SetLastError = true)]
    private static partial byte GetUserNameEx(int format, char* buffer, ref int length);
}
