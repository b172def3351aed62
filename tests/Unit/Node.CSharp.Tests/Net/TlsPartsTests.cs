// Tests the parts of TLS that need no connection: revocation lists, names of cipher suites, and generated certificates.
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Kv.Node.Net;
using Kv.Node.Options;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Kv.Node.Tests.Net;

public sealed class TlsPartsTests : IDisposable
{
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("kv-tls-");

    public void Dispose() => _directory.Delete(recursive: true);

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(40)]
    [Trait("Wine", "unsupported")]
    public void A_revocation_list_knows_its_serial_numbers(int revoked)
    {
        using var authority = Make("CN=ca");
        var serials = Enumerable.Range(0, revoked).Select(i => new byte[] { 0x7f, (byte)i, 1 }).ToArray();
        var builder = new CertificateRevocationListBuilder();
        foreach (var serial in serials)
        {
            builder.AddEntry(serial);
        }

        var der = builder.Build(authority, 7, DateTimeOffset.UtcNow.AddDays(1), HashAlgorithmName.SHA256);
        foreach (var bytes in new[] { der, System.Text.Encoding.ASCII.GetBytes(PemEncoding.WriteString("X509 CRL", der)) })
        {
            var list = RevocationList.Parse(bytes);
            Assert.Equal(revoked, list.Count);
            Assert.All(serials, serial => Assert.True(list.Has(Issue(authority, serial))));
            Assert.False(list.Has(Issue(authority, [0x7e, 0, 1])));
        }
    }

    [Theory]
    [InlineData("")]
    [InlineData("no list")]
    [InlineData("-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n")]
    public void What_is_no_list_is_refused(string text) =>
        Assert.Throws<FormatException>(() => RevocationList.Parse(System.Text.Encoding.ASCII.GetBytes(text)));

    [Fact]
    public void Cipher_suites_go_by_iana_names_and_unsound_ones_by_none()
    {
        Assert.Equal(2, CipherSuites.Parse("TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256, TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305").Count);
        Assert.Throws<FormatException>(() => CipherSuites.Parse("TLS_RSA_WITH_NULL_SHA"));
        Assert.Throws<FormatException>(() => CipherSuites.Parse("TLS_RSA_WITH_RC4_128_SHA"));
        Assert.Null(CipherSuites.PolicyOf([]));
    }

    /// <summary>The file may contain the certificate authority before or after the certificate, and have Windows line
    /// endings.</summary>
    [Theory]
    [InlineData("PKCS#8", false)]
    [InlineData("SEC 1", true)]
    [InlineData("encrypted", false)]
    [Trait("Wine", "unsupported")]
    public void A_certificate_is_found_by_its_key(string form, bool isOwnFirst)
    {
        using var authority = Make("CN=ca");
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=own", key, HashAlgorithmName.SHA256);
        using var own = request.Create(authority, DateTimeOffset.UtcNow, DateTimeOffset.UtcNow.AddHours(1), [7]);
        string[] certificates = [own.ExportCertificatePem(), authority.ExportCertificatePem()];
        var (certificateFile, keyFile) = (Path.Combine(_directory.FullName, "c.pem"), Path.Combine(_directory.FullName, "k.pem"));
        File.WriteAllText(
            certificateFile, string.Join('\n', isOwnFirst ? certificates : certificates.Reverse()).ReplaceLineEndings("\r\n"), System.Text.Encoding.UTF8);
        File.WriteAllText(keyFile, form switch
        {
            "PKCS#8" => key.ExportPkcs8PrivateKeyPem(),
            "SEC 1" => key.ExportECPrivateKeyPem(),
            _ => key.ExportEncryptedPkcs8PrivateKeyPem("secret", new PbeParameters(PbeEncryptionAlgorithm.Aes128Cbc, HashAlgorithmName.SHA256, 1)),
        });
        var files = new TlsFiles(new TlsOptions { CertFile = certificateFile, KeyFile = keyFile }, "");

        if (form == "encrypted")
        {
            Assert.Contains("the key is encrypted", Assert.Throws<OptionsException>(() => files.Read(out _)).Message, StringComparison.Ordinal);
            return;
        }

        Assert.Equal("CN=own", files.Read(out _).Server!.TargetCertificate.Subject);
    }

    [Fact]
    [Trait("Wine", "unsupported")]
    public void An_own_certificate_is_kept_until_it_is_over()
    {
        var now = DateTimeOffset.UtcNow;
        var (path, key) = Ensure(now);
        using var first = X509Certificate2.CreateFromPemFile(path, key);
        Assert.True(first.MatchesHostname("10.1.2.3"));
        Assert.True(first.MatchesHostname("localhost"));
        Assert.False(first.MatchesHostname("10.1.2.4"));

        Ensure(now.AddMonths(11));
        Assert.Equal(first.Thumbprint, Thumbprint(path));
        Ensure(now.AddMonths(13));
        Assert.NotEqual(first.Thumbprint, Thumbprint(path));
        if (!OperatingSystem.IsWindows())
        {
            Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(key));
        }
    }

    [Theory]
    [InlineData("", true)]
    [InlineData("127.0.0.1", true)]
    [InlineData("192.0.2.1,127.0.0.1", true)]
    [InlineData("localhost", true)]
    [InlineData("192.0.2.1", false)]
    [InlineData("no-such-host.invalid", false)]
    [Trait("Wine", "unsupported")]
    public async Task A_client_calls_from_a_host_its_certificate_is_for(string hosts, bool expected)
    {
        using var certificate = Make("CN=client", hosts.Split(',', StringSplitOptions.RemoveEmptyEntries));
        Assert.Equal(expected, await SanCheck.IsForAddressAsync(certificate, IPAddress.Loopback, CancellationToken.None));
        Assert.Equal(
            expected, await SanCheck.IsForAddressAsync(certificate, IPAddress.Loopback.MapToIPv6(), CancellationToken.None));
    }

    [Fact]
    [Trait("Wine", "unsupported")]
    public async Task A_client_that_is_gone_before_its_host_is_looked_up_causes_no_error()
    {
        using var certificate = Make("CN=client", "no-such-host.invalid");
        await using var connection = new DefaultConnectionContext
        {
            RemoteEndPoint = new IPEndPoint(IPAddress.Loopback, 1),
            ConnectionClosed = new CancellationToken(canceled: true),
        };
        connection.Features.Set<ITlsConnectionFeature>(new TlsConnectionFeature { ClientCertificate = certificate });
        var builder = new ConnectionBuilder(new ServiceCollection().BuildServiceProvider());
        builder.UseSanCheck(NullLogger.Instance);
        builder.Run(_ => throw new InvalidOperationException("the request must be refused"));

        await builder.Build()(connection);
    }

    [Fact]
    [Trait("Wine", "unsupported")]
    public void A_common_name_is_found_in_any_subject()
    {
        using var plain = Make("CN=root");
        using var longer = Make("C=DE, O=\"a, b\", CN=\"the, user\"");
        using var none = Make("O=kv");
        Assert.Equal(["root", "the, user", ""], new[] { plain, longer, none }.Select(CertificateValidator.CommonName));
    }

    private (string Certificate, string Key) Ensure(DateTimeOffset now) =>
        SelfSignedCertificate.Ensure(Path.Combine(_directory.FullName, "fixtures"), ["10.1.2.3", "localhost"], 1, now);

    private static string Thumbprint(string path)
    {
        using var certificate = X509CertificateLoader.LoadCertificateFromFile(path);
        return certificate.Thumbprint;
    }

    private static X509Certificate2 Issue(X509Certificate2 authority, byte[] serial)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        return new CertificateRequest("CN=x", key, HashAlgorithmName.SHA256)
            .Create(authority, DateTimeOffset.UtcNow, DateTimeOffset.UtcNow.AddHours(1), serial);
    }

    private static X509Certificate2 Make(string subject, params string[] hosts)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest(subject, key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, true));
        var names = new SubjectAlternativeNameBuilder();
        foreach (var host in hosts)
        {
            if (IPAddress.TryParse(host, out var address))
            {
                names.AddIpAddress(address);
            }
            else
            {
                names.AddDnsName(host);
            }
        }

        if (hosts.Length > 0)
        {
            request.CertificateExtensions.Add(names.Build());
        }

        return request.CreateSelfSigned(DateTimeOffset.UtcNow.AddHours(-1), DateTimeOffset.UtcNow.AddDays(1));
    }
}
