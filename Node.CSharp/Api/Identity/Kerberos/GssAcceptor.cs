using System.Text;

namespace Kv.Node.Api.Identity.Kerberos;

/// <summary>Verifies tickets on Linux, without contacting a domain controller. .NET's own class uses the same
/// library, but returns neither the groups nor the end of a ticket, and takes no path of a keytab.</summary>
internal static unsafe class GssAcceptor
{
    /// <summary>The library adds this number to the error codes of RFC 4120, section 7.5.9.</summary>
    private const int ProtocolErrors = -1765328384;

    /// <summary>Reads the keytab for each ticket, so a new keytab takes effect at once.</summary>
    /// <param name="replayFile">The file in which the library remembers the tokens of the last
    /// minutes.</param>
    /// <exception cref="KerberosException">The ticket is invalid, or cannot be verified.</exception>
    public static DomainAccount Accept(byte[] token, string keytab, string replayFile)
    {
        var credentials = Acquire(keytab, $"file2:{replayFile}");
        nint context = 0, client = 0;
        try
        {
            fixed (byte* start = token)
            {
                var major = Gss.Accept(
                    out var minor, ref context, credentials, new(start, token.Length), 0, out client, 0,
                    out var reply, 0, out var seconds, 0);
                var replyBytes = Gss.Take(reply);
                return major == Gss.Complete
                    ? AccountOf(client, TimeSpan.FromSeconds(seconds)) with { Reply = replyBytes }
                    : throw Refusal(major, minor);
            }
        }
        finally
        {
            _ = Gss.ReleaseName(out _, ref client);
            _ = Gss.DeleteContext(out _, ref context, 0);
            _ = Gss.ReleaseCredentials(out _, ref credentials);
        }
    }

    /// <exception cref="KerberosException">The library is missing, or cannot use the keytab.</exception>
    public static void Check(string keytab)
    {
        var credentials = Acquire(keytab, "none:");
        _ = Gss.ReleaseCredentials(out _, ref credentials);
    }

    private static nint Acquire(string keytab, string replayCache)
    {
        fixed (byte* keytabKey = "keytab\0"u8, keytabValue = Encoding.UTF8.GetBytes($"FILE:{keytab}\0"))
        fixed (byte* cacheKey = "rcache\0"u8, cacheValue = Encoding.UTF8.GetBytes($"{replayCache}\0"))
        {
            var pairs = stackalloc byte*[] { keytabKey, keytabValue, cacheKey, cacheValue };
            try
            {
                var major = Gss.AcquireCredentials(
                    out var minor, 0, 0, 0, Gss.ForAccepting, new(pairs, 2), out var credentials, 0, 0);
                return major == Gss.Complete
                    ? credentials
                    : throw KerberosException.Unavailable("the keytab is unusable", Describe(major, minor));
            }
            catch (Exception problem) when (problem is DllNotFoundException or EntryPointNotFoundException)
            {
                throw KerberosException.Unavailable(
                    "the member lacks the Kerberos library",
                    $"{Gss.Library} is in the package libgssapi-krb5-2 or krb5-libs");
            }
        }
    }

    private static string NameOf(nint client)
    {
        var major = Gss.DisplayName(out var minor, client, out var text, 0);
        return major == Gss.Complete ? Encoding.UTF8.GetString(Gss.Take(text)) : throw Refusal(major, minor);
    }

    /// <summary>Active Directory puts the name that the client has asked for into a ticket. For example, the
    /// computer admin$ may ask for the name admin. Only the signed data (PAC) has the account's own
    /// name.</summary>
    private static DomainAccount AccountOf(nint client, TimeSpan life)
    {
        var asked = NameOf(client);
        if (ReadSigned(client, "urn:mspac:logon-info"u8) is not { } data)
        {
            // Other KDCs sign no account. But a client of Active Directory can ask for no signed data at all.
            return ReadSigned(client, "urn:mspac:"u8) is not null
                ? new(asked, Groups: null, life)
                : throw new KerberosException(
                    "the ticket lacks the signed data about its account (PAC)", Claims.Quote(asked));
        }

        try
        {
            var (name, groups) = LogonInfo.Read(data);
            return new($"{name}@{asked[(asked.LastIndexOf('@') + 1)..]}", groups, life);
        }
        catch (InvalidDataException problem)
        {
            throw KerberosException.Unavailable("the ticket's account cannot be read", problem.Message);
        }
    }

    /// <summary>Returns null unless the KDC has signed the attribute. A client can add data of its own to a
    /// ticket.</summary>
    private static byte[]? ReadSigned(nint client, ReadOnlySpan<byte> attribute)
    {
        fixed (byte* start = attribute)
        {
            var more = -1;
            var major = Gss.GetAttribute(
                out _, client, new(start, attribute.Length), out var isAuthenticated, out _, out var value, 0,
                ref more);
            var data = major == Gss.Complete ? Gss.Take(value) : null;
            return isAuthenticated != 0 ? data : null;
        }
    }

    private static KerberosException Refusal(uint major, uint minor)
    {
        var detail = Describe(major, minor);
        return (Error)((int)minor - ProtocolErrors) switch
        {
            Error.Expired => new(KerberosException.Expired, detail),
            Error.NotYetValid or Error.Skew => new(KerberosException.WrongClock, detail),
            Error.Repeated => new(KerberosException.Replayed),
            Error.BadIntegrity or Error.OtherService or Error.KeyVersion or Error.NoKey =>
                new(KerberosException.WrongKey, detail),
            // Small numbers are errors of the operating system, such as a full disk.
            _ when minor is > 0 and < 256 =>
                KerberosException.Unavailable("the member cannot use its keytab or replay cache", detail),
            _ => new("the Kerberos token is invalid", detail),
        };
    }

    private static string Describe(uint major, uint minor)
    {
        var (status, type) = minor == 0 ? (major, Gss.MajorCode) : (minor, Gss.MinorCode);
        uint more = 0;
        return Gss.DisplayStatus(out _, status, type, 0, ref more, out var text) == Gss.Complete
            ? Claims.Quote(Encoding.UTF8.GetString(Gss.Take(text)))
            : $"GSSAPI status {major}, {minor}";
    }

    private enum Error
    {
        BadIntegrity = 31,
        Expired = 32,
        NotYetValid = 33,
        Repeated = 34,
        OtherService = 35,
        Skew = 37,
        KeyVersion = 44,
        NoKey = 45,
    }
}
