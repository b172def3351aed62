using System;

namespace Kv.Common.Net;

/// <summary>What all clients and the server advise when a login with a domain account fails.</summary>
internal static class KerberosAdvice
{
    public const string NoTicket =
        "this process has no valid Kerberos ticket. Check with klist. On Linux, get a ticket with kinit; "
        + "on Windows, use a domain account";

    public static string NoDomainController(string host) =>
        $"no domain controller has responded to the request for a Kerberos ticket for HTTP/{host}";

    /// <summary>Lists the usual causes. The system's libraries do not tell .NET which one applies.</summary>
    public static string NoServiceTicket(string host) =>
        Uri.CheckHostName(host) is UriHostNameType.IPv4 or UriHostNameType.IPv6
            ? $"cannot get a Kerberos ticket for the IP address {host}. Use the member's host name instead"
            : $"cannot get a Kerberos ticket for HTTP/{host}. Check that klist shows a valid ticket, that "
                + $"the domain has the service name HTTP/{host} (setspn -Q) and that of the name's "
                + "target if it is a DNS alias, that a domain controller responds, and that this machine's "
                + "clock is correct";
}
