using Grpc.Core;
using Kv.Node.Protocol;

namespace Kv.Node.Api.Identity.Kerberos;

/// <summary>A login with a domain account has failed. No text contains the ticket.</summary>
/// <param name="message">The reason for the caller.</param>
/// <param name="detail">An addition for the log, which may reveal rules and paths.</param>
internal sealed class KerberosException(string message, string? detail = null) : Exception(message)
{
    public const string Expired = "the Kerberos ticket has expired. Get a new ticket, and check the clocks";

    public const string Replayed = "this Kerberos token has been used before";

    public const string WrongClock =
        "the clocks of the client, this member and the domain controller differ too much for Kerberos";

    public const string WrongKey =
        "this member has no key for the ticket's service name. Check that the name HTTP/HOST belongs to the "
        + "account of the member's keytab or service, and that the keytab has that account's current key";

    /// <summary>True if this member cannot judge the login now, so that clients try again.</summary>
    public bool IsUnavailable { get; private init; }

    public string LogText => detail is null ? Message : $"{Message} ({detail})";

    public static KerberosException Unavailable(string message, string? detail = null) =>
        new(message, detail) { IsUnavailable = true };

    /// <summary>Clients recognize a refusal by the start of etcd's message.</summary>
    public EtcdException ForCaller() => IsUnavailable
        ? new(StatusCode.Unavailable, $"etcdserver: cannot verify domain logins now: {Message}")
        : new(StatusCode.InvalidArgument, $"etcdserver: authentication failed, {Message}");
}
