using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Kv.Node.Hosting.Commands;
using Kv.Node.Net;
using Kv.Node.Options;
using Kv.Node.Tests.Leases;
using Xunit;

namespace Kv.Node.Tests.Net;

/// <summary>Certificates from a company's intermediate authority: in PFX files, in a store, and next to the
/// cluster key.</summary>
[Trait("Wine", "unsupported")]
public sealed class OwnCertificateTests : IDisposable
{
    private const string Password = " pässword ";
    private const string StoreName = "KvTests";

    private static readonly DateTimeOffset Now = DateTimeOffset.UtcNow;
    private static readonly X509Certificate2 Root = Authority("CN=root", null);
    private static readonly X509Certificate2 Issuing = Authority("CN=issuing", Root);

    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("kv-own-");
    private readonly JumpingClock _clock = new();
    private readonly CapturingLogger _log = new();
    private readonly List<X509Certificate2> _stored = [];

    /// <summary>Unique, because other test runs share the store.</summary>
    private readonly string _host = $"h{Guid.NewGuid():N}.example";

    public OwnCertificateTests() => _clock.Set(Now - _clock.GetUtcNow());

    public void Dispose()
    {
        _directory.Delete(recursive: true);
        _stored.ForEach(one => ChangeStore(store => store.Remove(one)));
    }

    [Theory]
    [InlineData("utf-8", "")]
    [InlineData("utf-8", "\n")]
    [InlineData("utf-16", "\r\n")]
    public void A_PFX_file_has_the_key_and_the_chain(string encoding, string lineEnd)
    {
        var own = Server();
        File.WriteAllText(In("password"), Password + lineEnd, Encoding.GetEncoding(encoding));
        var source = Open(
            "--cert-file", Pfx(Password, Root, own, Issuing), "--cert-password-file", In("password"));
        Assert.Equal(own, source.Current.Server!.TargetCertificate);
        Assert.Equal([Issuing], source.Current.Server.IntermediateCertificates);
    }

    [Theory]
    [InlineData("no password", "has a password: specify it with --cert-password-file")]
    [InlineData("wrong password", "the password of the PFX file is wrong")]
    [InlineData("no key", "has no private key")]
    [InlineData("two keys", "has several private keys")]
    [InlineData("text", "not a readable PFX file")]
    public void An_unusable_PFX_file_is_explained(string fault, string expected)
    {
        File.WriteAllText(In("password"), "wrong");
        File.WriteAllText(In("text.PFX"), "text");
        string[] flags = fault switch
        {
            "no password" => [Pfx(Password, Server())],
            "wrong password" => [Pfx(Password, Server()), "--cert-password-file", In("password")],
            "no key" => [Pfx(null, Issuing)],
            "two keys" => [Pfx(null, Server(), Server())],
            _ => [In("text.PFX")],
        };
        var refusal = Assert.Throws<OptionsException>(() => Open(["--cert-file", .. flags]));
        Assert.Contains(expected, refusal.Message);
    }

    [Fact]
    public void An_encrypted_PEM_key_is_read_with_the_password()
    {
        var own = Server();
        using var key = own.GetECDsaPrivateKey()!;
        var encryption = new PbeParameters(PbeEncryptionAlgorithm.Aes128Cbc, HashAlgorithmName.SHA256, 1);
        var text = own.ExportCertificatePem() + "\n"
            + key.ExportEncryptedPkcs8PrivateKeyPem(Password, encryption);
        File.WriteAllText(In("own.pem"), text);
        File.WriteAllText(In("password"), Password);
        var source = Open(
            "--cert-file", In("own.pem"), "--key-file", In("own.pem"),
            "--cert-password-file", In("password"));
        Assert.Equal(own, source.Current.Server!.TargetCertificate);
    }

    [Theory]
    [InlineData("--cert-store=My", "expected LocalMachine/NAME")]
    [InlineData(@"--cert-store=Cert:\LocalMachine\My --cert-file=a.pfx", "cannot be used together")]
    [InlineData("--cert-store-issuer=x", "needs --cert-store")]
    [InlineData("--keep-cluster-key", "needs --cluster-key-file")]
    [InlineData("--keep-cluster-key --cluster-key-file=k --trusted-ca-file=c", "with --trusted-ca-file")]
    public void Conflicting_settings_are_refused(string flags, string expected) =>
        Assert.Contains(expected, Assert.Throws<OptionsException>(() => Open(flags.Split(' '))).Message);

    [Theory]
    [InlineData("own", "127.0.1.1", "CN=issuing")]
    [InlineData("unknown.example", "10.0.0.1", "CN=issuing")]
    [InlineData("not a name", "10.0.0.1", "CN=issuing")]
    [InlineData("", "10.0.0.1", "CN=issuing")]
    [InlineData("localhost", "127.0.0.1", "CN=Kv client CA")]
    [InlineData("", "::ffff:127.0.0.1", "CN=Kv client CA")]
    public void A_kept_cluster_key_serves_the_names_that_only_it_has(string name, string local, string issuer)
    {
        var material = WithKey("--keep-cluster-key").Current;
        var address = new IPEndPoint(IPAddress.Parse(local), 1);
        var server = material.ServerFor(name == "own" ? _host : name, address);
        Assert.StartsWith(issuer, server!.TargetCertificate.Issuer);
    }

    [Fact]
    public void A_kept_cluster_key_verifies_clients_and_its_renewal_keeps_the_own_certificate()
    {
        Assert.Null(WithKey().Current.Authorities);
        var source = WithKey("--keep-cluster-key");
        var before = source.Current;
        _clock.Pass(TimeSpan.FromDays(31));
        Assert.Equal(ClusterKey.Read(In("kv.key")).ClientAuthorities, source.Current.Authorities);
        Assert.NotEqual(before.KeyServer!.TargetCertificate, source.Current.KeyServer!.TargetCertificate);
        Assert.Equal(before.Server!.TargetCertificate, source.Current.Server!.TargetCertificate);
        Assert.Equal([Issuing], source.Current.Server.IntermediateCertificates);
    }

    [Fact]
    [Trait("Needs", "linux")]
    public void The_newest_valid_certificate_in_the_store_is_used_without_a_restart()
    {
        var first = Store(Server(startDay: -5));
        Store(Server(startDay: -2, endDay: -1));
        Store(Server(startDay: -1, host: "other.example"));
        Store(Server(startDay: -1, usage: CertificateValidator.ClientUsage));
        Store(X509CertificateLoader.LoadCertificate(Server(startDay: -1).RawData));
        var later = Store(Server(startDay: 2));
        var source = Open("--cert-store", $"currentuser/{StoreName}");
        Assert.Equal(first, source.Current.Server!.TargetCertificate);

        var renewed = Store(Server(startDay: -3));
        _clock.Pass(CertificateStore.SearchInterval);
        Assert.Equal(renewed, source.Current.Server!.TargetCertificate);
        _clock.Pass(TimeSpan.FromDays(3));
        Assert.Equal(later, source.Current.Server!.TargetCertificate);

        _stored.ForEach(one => ChangeStore(store => store.Remove(one)));
        _clock.Pass(CertificateStore.SearchInterval);
        Assert.Equal(later, source.Current.Server!.TargetCertificate);
        Assert.Contains(_log.Messages, line => line.Contains("the store has no server certificate"));
    }

    [Fact]
    [Trait("Needs", "linux")]
    public void The_issuer_selects_among_the_certificates_in_the_store()
    {
        var wanted = Store(Server(startDay: -5));
        Store(Server(issuer: Root));
        string[] flags = ["--cert-store", $"CurrentUser/{StoreName}", "--cert-store-issuer"];
        Assert.Equal(wanted, Open([.. flags, "Issuing"]).Current.Server!.TargetCertificate);
        Assert.Contains("from \"x\"", Assert.Throws<OptionsException>(() => Open([.. flags, "x"])).Message);
    }

    [Theory]
    [InlineData("none", "^$")]
    [InlineData("name", "^the certificate is not valid for h.*; its names are other.example$")]
    [InlineData("expired", "^the certificate expired on [^|]*$")]
    [InlineData("early", "^the certificate is not valid before [^|]*$")]
    [InlineData("usage", "^the extended key usage of the certificate lacks server authentication$")]
    [InlineData("no root", "^the chain is incomplete: .* CN=root$")]
    [InlineData("no intermediate", "^the node would not send the intermediate authority CN=issuing")]
    [InlineData("forged", "^the chain is (invalid|incomplete)")]
    public void The_check_names_what_clients_would_reject(string fault, string expected)
    {
        var own = fault switch
        {
            "name" => Server(host: "other.example"),
            "expired" => Server(startDay: -2, endDay: -1),
            "early" => Server(startDay: 1),
            "usage" => Server(usage: CertificateValidator.ClientUsage),
            "forged" => Server(issuer: Authority("CN=issuing", Root)),
            _ => Server(),
        };
        var file = fault == "no intermediate" ? Pfx(null, own) : Pfx(null, own, Issuing);
        var report = CheckCertificateCommand.Report(
            [file, "--host", _host, "--issuers", fault == "no root" ? Pem(Issuing) : Pem(Issuing, Root)]);
        Assert.Matches(expected, string.Join('|', report!.Problems));
    }

    [Fact]
    public void The_check_writes_one_file_with_the_key_and_only_the_chain()
    {
        var own = Server();
        var issuers = Pem(Authority("CN=unrelated", null), Root, Issuing);
        var report = CheckCertificateCommand.Report(
            [Pfx(null, own), "--host", _host, "--issuers", issuers, "--out", In("out.pfx")]);
        Assert.Equal([own.RawData, Issuing.RawData, Root.RawData], report!.Chain);
        var material = Open("--cert-file", In("out.pfx")).Current;
        Assert.Equal(own, material.Server!.TargetCertificate);
        Assert.Equal(["CN=issuing", "CN=root"], material.Issuers.Select(one => one.Subject).Order());
    }

    private static X509Certificate2 Authority(string name, X509Certificate2? issuer)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest(name, key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority());
        return issuer is null
            ? request.CreateSelfSigned(Now.AddYears(-2), Now.AddYears(2))
            : request.Create(issuer, Now.AddYears(-1), Now.AddYears(1), CertificateFactory.NewSerial())
                .CopyWithPrivateKey(key);
    }

    private static void ChangeStore(Action<X509Store> change)
    {
        using var store = new X509Store(StoreName, StoreLocation.CurrentUser, OpenFlags.ReadWrite);
        change(store);
    }

    private X509Certificate2 Server(
        int startDay = -1, int endDay = 90, string? host = null, Oid? usage = null,
        X509Certificate2? issuer = null)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = CertificateFactory.ForUsages(
            CertificateFactory.Subject("node"), key, [host ?? _host],
            [usage ?? CertificateValidator.ServerUsage]);
        var (start, end) = (Now.AddDays(startDay), Now.AddDays(endDay));
        return request.Create(issuer ?? Issuing, start, end, CertificateFactory.NewSerial())
            .CopyWithPrivateKey(key);
    }

    private X509Certificate2 Store(X509Certificate2 certificate)
    {
        _stored.Add(certificate);
        ChangeStore(store => store.Add(certificate));
        return certificate;
    }

    private string In(string name) => Path.Combine(_directory.FullName, name);

    private string Pem(params X509Certificate2[] all)
    {
        File.WriteAllText(In("issuers.pem"), new X509Certificate2Collection(all).ExportCertificatePems());
        return In("issuers.pem");
    }

    /// <summary>Leaves out the keys of the authorities.</summary>
    private string Pfx(string? password, params X509Certificate2[] all)
    {
        X509Certificate2Collection content =
        [
            .. all.Select(one => one.Subject == "CN=node"
                ? one
                : X509CertificateLoader.LoadCertificate(one.RawData)),
        ];
        File.WriteAllBytes(In("own.pfx"), content.Export(X509ContentType.Pfx, password)!);
        return In("own.pfx");
    }

    private TlsSource WithKey(params string[] flags)
    {
        File.WriteAllText(In("kv.key"), ClusterKey.Create(Now).ExportPem());
        return Open(
        [
            "--cluster-key-file", In("kv.key"), "--listen-peer-urls", "https://127.0.0.1:2",
            "--cert-file", Pfx(null, Server(), Issuing), .. flags,
        ]);
    }

    private TlsSource Open(params string[] flags)
    {
        string[] urls =
            ["--listen-client-urls=https://0.0.0.0:1", $"--advertise-client-urls=https://{_host}:1"];
        var options = OptionsLoader.Load([.. urls, .. flags], new Dictionary<string, string>()).Options;
        return TlsSource.OfClients(options, _log, _clock)!;
    }
}
