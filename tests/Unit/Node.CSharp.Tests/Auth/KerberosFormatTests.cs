using System.Formats.Asn1;
using System.Text;
using Harness;
using Kv.Common.Net;
using Kv.Node.Api.Identity.Kerberos;
using Kv.Node.Hosting.Commands;
using Kv.Node.Options;
using Xunit;

namespace Kv.Node.Tests.Auth;

public sealed class KerberosFormatTests
{
    private const string WindowsKerberosId = "06092A864882F712010202";

    /// <summary>Samba's encoder wrote this structure. Each of its three lists has groups, and some groups are
    /// disabled or only for denying access.</summary>
    private static readonly byte[] Logon = Convert.FromBase64String(
        """
        ARAIAMzMzMwAAgAAAAAAAAAAAgAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAIAAgABAAC
        AA4ADgAIAAIAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAATAQAAAECAAADAAAADAACAAAAAAAAAAAAAAAAAAAA
        AAAAAAAABgAIABAAAgAIAAoAFAACABgAAgAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAwAAABwAAgAg
        AAIAAQAAACQAAgAEAAAAAAAAAAQAAABhAG4AbgBhAAcAAAAAAAAABwAAAEEAbgBuAGEAIABLAC4AAAADAAAATQQAAAcAAABOBAAA
        EAAAAE8EAAAAAAAABAAAAAAAAAADAAAARABDADEAAAAFAAAAAAAAAAQAAABDAE8AUgBQAAQAAAABBAAAAAAABRUAAAABAAAAAgAA
        AAMAAAADAAAAKAACAAcAAAAsAAIAFAAAADAAAgAHAAAAAQAAAAEBAAAAAAASAQAAAAUAAAABBQAAAAAABRUAAAAHAAAACAAAAAkA
        AABYAgAABQAAAAEFAAAAAAAFFQAAAAcAAAAIAAAACQAAAAAoa+4EAAAAAQQAAAAAAAUVAAAABAAAAAUAAAAGAAAAAQAAANEHAAAH
        AAAg
        """);

    [Fact]
    public void The_groups_of_a_ticket_come_from_all_three_lists_and_must_be_enabled() => Assert.Equal(
        ["S-1-18-1", "S-1-5-21-1-2-3-1101", "S-1-5-21-1-2-3-513", "S-1-5-21-4-5-6-2001",
            "S-1-5-21-7-8-9-4000000000"],
        LogonInfo.Read(Logon).Groups.Order(StringComparer.Ordinal));

    [Fact]
    public void The_signed_data_has_the_logon_name() => Assert.Equal("anna", LogonInfo.Read(Logon).Name);

    [Fact]
    public void Truncated_group_data_is_an_error() => Assert.All(
        Enumerable.Range(0, Logon.Length),
        length => Assert.Throws<InvalidDataException>(() => LogonInfo.Read(Logon[..length])));

    [Fact]
    public void The_reply_has_the_form_of_the_request()
    {
        var request = Request("secret", options: 0);
        var (bare, wrapped) =
            (NegotiateToken.Parse(Header(request)), NegotiateToken.Parse(Header(Spnego(request))));

        Assert.Equal(Header([7, 8]), bare.ReplyHeader([7, 8]));
        Assert.Null(bare.ReplyHeader([]));
        Assert.Equal(
            Header(Convert.FromHexString($"A11A3018A0030A0100A10B{WindowsKerberosId}A20404020708")),
            wrapped.ReplyHeader([7, 8]));
    }

    [Fact]
    public void A_token_has_the_same_fingerprint_however_it_is_wrapped()
    {
        var bare = NegotiateToken.Parse(Header(Request("secret", options: 0)));
        var wrapped = NegotiateToken.Parse(Header([.. Spnego(Request("secret", options: 1)), 0, 0]));

        Assert.Equal(bare.Fingerprint, wrapped.Fingerprint);
        Assert.Equal(Request("secret", options: 1), wrapped.Kerberos);
        Assert.NotEqual(
            bare.Fingerprint, NegotiateToken.Parse(Header(Request("other", options: 0))).Fingerprint);
    }

    [Fact]
    public void Other_methods_are_refused_also_inside_SPNEGO()
    {
        var ntlm = "NTLMSSP\0\u0001\0\0\0"u8.ToArray();
        string[] headers =
            [Header(ntlm), Header(Spnego(ntlm)), "Negotiate ", "Negotiate ?", "Basic YTpi", ""];
        Assert.All(
            headers,
            header =>
                Assert.Contains(
                    "NTLM", Assert.Throws<KerberosException>(() => NegotiateToken.Parse(header)).Message));
    }

    [Fact]
    [Trait("Tier", "extended")]
    public void Damaged_input_causes_only_the_expected_errors()
    {
        var random = new Random(TestSeed.Value);
        for (var round = 0; round < 3_000; round++)
        {
            Expect<KerberosException>(
                Spnego(Request("secret", 0)), bytes => NegotiateToken.Parse(Header(bytes)));
            Expect<InvalidDataException>(Logon, bytes => LogonInfo.Read(bytes));
            Expect<OptionsException>(KeytabOf("HTTP/a@B"), bytes => Keytab.Parse(bytes, "kv.keytab"));
        }

        void Expect<TError>(byte[] valid, Action<byte[]> parse)
        {
            var bytes = valid[..random.Next(valid.Length - 4, valid.Length + 1)];
            bytes[random.Next(bytes.Length)] = (byte)random.Next(256);
            bytes[random.Next(bytes.Length)] = (byte)random.Next(256);
            var error = Record.Exception(() => parse(bytes));
            Assert.True(error is null or TError, $"{Convert.ToHexString(bytes)}: {error}");
        }
    }

    [Fact]
    public void A_keytab_lists_each_principal_once_and_skips_deleted_entries()
    {
        byte[] deleted = [255, 255, 255, 253, 1, 2, 3];
        byte[] keytab =
            [.. KeytabOf("HTTP/a@B", "HTTP/a@B"), .. deleted, .. KeytabOf("A$@B")[2..], 0, 0, 0, 0];
        Assert.Equal(["HTTP/a@B", "A$@B"], Keytab.Parse(keytab, "kv.keytab"));
    }

    [Theory]
    [InlineData("", "is not a keytab")]
    [InlineData("FFFE05000200", "Copy a keytab as a binary file")]
    [InlineData("0502", "has no keys")]
    [InlineData("05020000004000", "is truncated")]
    public void An_unusable_keytab_is_explained(string content, string error) => Assert.Contains(
        error,
        Assert.Throws<OptionsException>(() => Keytab.Parse(Convert.FromHexString(content), "k")).Message);

    [Theory]
    [InlineData("KV1.corp.example", "Ok: .*Only a login shows")]
    [InlineData("kv1 10.0.0.1", "Ok")]
    [InlineData("kv1.corp.example kv", @"Warning: .*but not for HTTP/kv\.")]
    [InlineData("kv1.corp", "Warning: .*but not for HTTP/kv1.corp")]
    [InlineData("10.0.0.1 ::1", "Warning: .*does not use IP addresses")]
    public void The_check_compares_the_service_names_with_the_hosts(string hosts, string expected)
    {
        var result = KerberosCheck.CheckServiceNames(
            ["HTTP/kv1.corp.example@CORP.EXAMPLE"], hosts.Split(' '));
        Assert.Matches($"^{expected}", $"{result.Grade}: {result.Text}");
    }

    [Fact]
    public void A_login_token_keeps_any_names_and_fits_into_the_name_of_a_WebSocket_protocol()
    {
        var text = new DomainToken("a+b c", "Jörg(1)@CORP", @"CORP\Kv Admins", 7).Format("secret");
        var token = DomainToken.Parse($"{text}+12")!;

        Assert.Equal(
            ("a+b c", "Jörg(1)@CORP", @"CORP\Kv Admins", 7),
            (token.User, token.Principal, token.Rule, token.Expiry));
        Assert.Matches("^[A-Za-z0-9%+._~-]+$", text);
    }

    private static string Header(byte[] token) => $"Negotiate {Convert.ToBase64String(token)}";

    private static byte[] Value(int tag, params byte[][] parts)
    {
        var writer = new AsnWriter(AsnEncodingRules.DER);
        writer.WriteOctetString([.. parts.SelectMany(part => part)]);
        return [(byte)tag, .. writer.Encode()[1..]];
    }

    private static byte[] Request(string authenticator, byte options) => Value(
        0x60,
        Convert.FromHexString("06092A864886F7120102020100"),
        Value(0x6E, Value(
            0x30,
            Value(0xA2, Value(3, [0, options])),
            Value(
                0xA4,
                Value(
                    0x30, Value(0xA0, [2, 1, 18]),
                    Value(0xA2, Value(4, Encoding.ASCII.GetBytes(authenticator))))))));

    private static byte[] Spnego(byte[] token) => Value(
        0x60,
        Convert.FromHexString("06062B0601050502"),
        Value(0xA0, Value(
            0x30,
            Value(0xA0, Value(0x30, Convert.FromHexString(WindowsKerberosId))),
            Value(0xA2, Value(4, token)))));

    private static byte[] KeytabOf(params string[] principals)
    {
        return [5, 2,
            .. principals.Select(Entry).SelectMany(entry => (byte[])[0, 0, 0, (byte)entry.Length, .. entry])];

        static byte[] Entry(string principal)
        {
            var names = principal.Split('@')[0].Split('/');
            return [0, (byte)names.Length, .. names.Prepend(principal.Split('@')[1]).SelectMany(Text),
                .. new byte[13]];
        }

        static byte[] Text(string text) => [0, (byte)text.Length, .. Encoding.ASCII.GetBytes(text)];
    }
}
