using System.Formats.Asn1;
using System.Security.Cryptography;
using Kv.Common.Net;

namespace Kv.Node.Api.Identity.Kerberos;

/// <summary>The Kerberos message in a Negotiate header (RFC 4559). The system gets only this message, so
/// the system cannot negotiate NTLM, which an attacker could relay.</summary>
/// <param name="Kerberos">The initial token of the Kerberos mechanism (RFC 4121).</param>
/// <param name="Fingerprint">A hash of the encrypted authenticator. It stays the same if an attacker changes
/// the unprotected parts in order to replay the token.</param>
/// <param name="SpnegoMechanism">The client's id for Kerberos, of which Windows has its own; null if the
/// message was not wrapped in SPNEGO.</param>
internal sealed record NegotiateToken(byte[] Kerberos, byte[] Fingerprint, string? SpnegoMechanism)
{
    /// <summary>Windows limits a token to 48,000 bytes by default, which are 64,000 characters.</summary>
    public const int LengthMax = 68 << 10;

    private const string Prefix = DomainToken.Scheme + " ";
    private const string SpnegoId = "1.3.6.1.5.5.2";
    private const string KerberosId = "1.2.840.113554.1.2.2";

    private const string NotKerberos =
        "the client sent NTLM or another method instead of Kerberos. Use the member's host name and not its "
        + "IP address, check that the domain has the service name HTTP/HOST, and check with klist that the "
        + "client has a ticket";

    private static readonly Asn1Tag InitialToken = new(TagClass.Application, 0, isConstructed: true);
    private static readonly Asn1Tag ApRequest = new(TagClass.Application, 14, isConstructed: true);

    /// <summary>The bytes in front of the request in a Kerberos token.</summary>
    private static ReadOnlySpan<byte> RequestId => [1, 0];

    /// <summary>The ENUMERATED value 0.</summary>
    private static ReadOnlySpan<byte> AcceptCompleted => [0x0a, 1, 0];

    public static bool HasScheme(string text) => text.StartsWith(Prefix, StringComparison.OrdinalIgnoreCase);

    /// <exception cref="KerberosException">The header does not contain a Kerberos request.</exception>
    public static NegotiateToken Parse(string header)
    {
        if (header.Length > LengthMax)
        {
            throw new KerberosException($"the Kerberos token exceeds {LengthMax >> 10} KiB");
        }

        try
        {
            var token = HasScheme(header) ? Convert.FromBase64String(header[Prefix.Length..]) : [];
            var (mechanism, content) = Unwrap(token);
            string? preferred = null;
            if (mechanism == SpnegoId)
            {
                var offer = Field(Reader(content), 0).ReadSequence();
                preferred = Field(offer, 0).ReadSequence().ReadObjectIdentifier();
                // RFC 4178: a NegTokenInit, whose field 2 is the token of the preferred mechanism.
                token = Field(offer, 2).ReadOctetString();
                (mechanism, content) = Unwrap(token);
            }

            if (mechanism != KerberosId || !content.Span.StartsWith(RequestId))
            {
                throw new KerberosException(NotKerberos);
            }

            // RFC 4120: field 4 of an AP-REQ is the authenticator, whose field 2 is the encrypted data.
            var request = Reader(content[RequestId.Length..]).ReadSequence(ApRequest).ReadSequence();
            var authenticator = Field(Field(request, 4).ReadSequence(), 2).ReadOctetString();
            return new(token, SHA256.HashData(authenticator), preferred);
        }
        catch (Exception problem) when (problem is FormatException or AsnContentException)
        {
            throw new KerberosException(NotKerberos);
        }
    }

    /// <summary>Returns the value of WWW-Authenticate that completes the login, in the form of the request;
    /// null if the client expects none.</summary>
    public string? ReplyHeader(byte[] reply)
    {
        if (SpnegoMechanism is null)
        {
            return reply.Length > 0 ? Prefix + Convert.ToBase64String(reply) : null;
        }

        // RFC 4178: a NegTokenResp with the state accept-completed, the mechanism, and its token.
        var writer = new AsnWriter(AsnEncodingRules.DER);
        using (writer.PushSequence(FieldTag(1)))
        using (writer.PushSequence())
        {
            WriteField(0, () => writer.WriteEncodedValue(AcceptCompleted));
            WriteField(1, () => writer.WriteObjectIdentifier(SpnegoMechanism));
            if (reply.Length > 0)
            {
                WriteField(2, () => writer.WriteOctetString(reply));
            }
        }

        return Prefix + Convert.ToBase64String(writer.Encode());

        void WriteField(int number, Action write)
        {
            using var field = writer.PushSequence(FieldTag(number));
            write();
        }
    }

    private static Asn1Tag FieldTag(int number) => new(TagClass.ContextSpecific, number, isConstructed: true);

    private static AsnReader Reader(ReadOnlyMemory<byte> bytes) => new(bytes, AsnEncodingRules.BER);

    /// <summary>Reads the frame of RFC 2743, section 3.1. The content after the id need not be
    /// ASN.1.</summary>
    private static (string Mechanism, ReadOnlyMemory<byte> Content) Unwrap(byte[] token)
    {
        AsnDecoder.ReadSequence(
            token, AsnEncodingRules.BER, out var start, out var length, out _, InitialToken);
        var content = token.AsMemory(start, length);
        var mechanism = AsnDecoder.ReadObjectIdentifier(content.Span, AsnEncodingRules.BER, out var idLength);
        return (mechanism, content[idLength..]);
    }

    private static AsnReader Field(AsnReader sequence, int number)
    {
        var tag = FieldTag(number);
        while (sequence.PeekTag() != tag)
        {
            sequence.ReadEncodedValue();
        }

        return sequence.ReadSequence(tag);
    }
}
