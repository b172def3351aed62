using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Harness;
using Xunit;

namespace ServerTests;

/// <summary>Statically bootstrapped nodes with a cluster key, used through etcdctl, kvctl, curl and openssl.</summary>
[Trait("Tier", "interop")]
public sealed class ClusterKeyTests : IAsyncLifetime
{
    private const string Expiry = "kv_certificate_expiry_timestamp_seconds";

    private readonly string _directory = Directory.CreateTempSubdirectory("kv-key-").FullName;

    public async ValueTask InitializeAsync() => await RunAsync(Tools.KvNode, "cluster-key @kv.key");

    public ValueTask DisposeAsync()
    {
        Directory.Delete(_directory, recursive: true);
        return ValueTask.CompletedTask;
    }

    [Fact]
    [Trait("Tier", "ci")]
    public async Task Users_log_in_by_password_or_certificate_and_stay_out_of_the_peer_port()
    {
        using var cluster = TestCluster.PlanSecure(1, Words("--cluster-key-file @kv.key --cluster-key-hosts *.kv.example --bcrypt-cost 4"));
        var node = cluster.Nodes[0];
        await cluster.StartAllAsync();
        await RunAsync(Tools.KvNode, "cluster-key client @kv.key --user root --out @root.crt --days 10");
        using var issuerSite = new TcpListener(IPAddress.Loopback, 0);
        issuerSite.Start();
        await RunAsync(Tools.KvNode, "certificate @other.crt --authority");
        await SignAsync("foreign", "other.crt", "other.key", $"authorityInfoAccess=caIssuers;URI:http://{issuerSite.LocalEndpoint}/ca");
        Assert.Equal("600\n600\n", await RunAsync("stat", "-c %a @kv.key @root.key"));
        await CtlAsync(node, "user add root:secret");
        await CtlAsync(node, "auth enable");

        await CtlAsync(node, "--user root:secret put k v");
        const string Root = "--cacert @ca.crt --cert @root.crt --key @root.key";
        Assert.Equal("k\nv\n", await CtlAsync(node, $"{Root} get k"));
        Assert.Equal("k\nv\n", await KvCtl.RunAsync(Words($"--endpoints {node.ClientUrl} {Root} get k")));
        var anonymous = await Assert.ThrowsAsync<InvalidOperationException>(() => CtlAsync(node, "get k"));
        Assert.Contains("user name is empty", anonymous.Message, StringComparison.Ordinal);
        Assert.False(await OpensAsync(node.ClientUrl, "--cacert @ca.crt --cert @foreign.crt --key @foreign.key"));
        Assert.False(issuerSite.Pending());
        Assert.False(await OpensAsync(node.ClientUrl, $"--cacert @ca.crt {await SignThroughIntermediateAsync("kv.key", "kv.key")}"));
        Assert.False(await OpensAsync(node.PeerUrl, $"--insecure {Root}"));
        Assert.False(await OpensAsync(node.PeerUrl, "--insecure"));

        var address = new Uri(node.ClientUrl).Authority;
        foreach (var (host, isValid) in new[] { ("localhost", true), ("a.kv.example", true), ("other.example", false) })
        {
            var handshake = await Command.TryAsync(
                "openssl", Words($"s_client -connect {address} -CAfile @ca.crt -x509_strict -verify_return_error -verify_hostname {host}"));
            Assert.Equal(isValid, handshake.ExitCode == 0);
        }

        Assert.Equal(EndOf("root.crt"), (await ScrapeAsync(node))[$$"""{{Expiry}}{port="client",kind="user",name=""}"""]);
        await RunAsync(Tools.KvNode, $"snapshot save @a.db --endpoints {address} --cluster-key-file @kv.key");
        await RunAsync(Tools.KvNode, $"snapshot save @b.db --endpoints {node.ClientUrl} {Root}");
    }

    [Fact]
    public async Task A_rotation_cuts_off_the_member_and_the_client_with_the_old_key()
    {
        using var cluster = TestCluster.PlanSecure(3, Words("--cluster-key-file @mounted.key"));
        var (kept, lost) = (cluster.Nodes[..2], cluster.Nodes[2]);
        await RunAsync("chmod", "640 @kv.key");
        await RunAsync("ln", "-s ..data/kv.key @mounted.key");
        await MountAsync("first");
        await Task.WhenAll(kept.Select(node => node.Start().WhenReadyAsync()));
        await lost.Start(Words("--cluster-key-file @first/kv.key")).WhenReadyAsync();
        await RunAsync(Tools.KvNode, "cluster-key client @kv.key --user old --out @old.crt");
        const string Old = "--cacert @ca.crt --cert @old.crt --key @old.key";
        using var watch = ServerProcess.Start(
            "curl", Words($$$"""-sN --noproxy * {{{Old}}} {{{kept[0].ClientUrl}}}/v3/watch -d {"create_request":{"key":"aw=="}}"""));
        await watch.WhenLoggedAsync("created");
        var stored = await KvCtl.TryWithInputAsync(
            "hunter2", Words($"--endpoints {kept[0].ClientUrl} --cacert @ca.crt secret put password"));
        Assert.Equal("", stored.Error);

        foreach (var (step, pairs) in new[] { ("add", 2), ("swap", 2), ("drop", 1) })
        {
            Assert.False(watch.HasExited);
            var signing = (await RunAsync(Tools.KvNode, $"cluster-key {step} @kv.key")).Split(' ', ':')[1];
            await MountAsync(step);
            foreach (var node in kept)
            {
                await node.Process!.WhenLoggedAsync($"peer port with the cluster key (pairs {signing}{(pairs == 1 ? ')' : ',')}");
                var scrape = await ScrapeAsync(node);
                Assert.Equal(1, scrape.Sum("kv_cluster_key_signing", signing));
                Assert.Equal(pairs, scrape.Samples.Count(sample => sample.StartsWith("kv_cluster_key_signing", StringComparison.Ordinal)));
            }
        }

        await watch.WhenExitedAsync();
        Assert.False(await OpensAsync(kept[0].ClientUrl, Old));
        await Task.WhenAll(kept.Select(node => node.Process!.WhenLoggedAsync("connections of the peer port whose authority")));
        await Eventually.Holds(
            async () => (await Command.TryAsync(Tools.EtcdCtl, Words($"--endpoints {kept[0].ClientUrl} --cacert @ca.crt put k secret"))).ExitCode == 0,
            "the members have reconnected");
        Assert.Equal("k\nsecret\n", await CtlAsync(kept[1], "get k"));
        var reading = Words($"--endpoints {kept[1].ClientUrl} --cacert @ca.crt secret get password");
        Assert.Equal("hunter2", await KvCtl.RunAsync(reading));
        Assert.Equal("", await CtlAsync(lost, "--cacert @first/ca.crt get k --consistency s"));
        Assert.Equal("640\n", await RunAsync("stat", "-c %a @kv.key"));
        Assert.DoesNotContain("readable by all", kept[0].Process!.Log, StringComparison.Ordinal);

        // Updates the key as Kubernetes updates a secret.
        Task MountAsync(string folder) => Command.RunAsync(
            "sh", "-ec", """cd "$0"; mkdir $1; cp -p kv.key ca.crt $1; ln -s $1 next; mv -T next ..data""", _directory, folder);
    }

    [Fact]
    public async Task Own_certificates_override_the_key_for_one_port_and_report_their_expiry()
    {
        await RunAsync(Tools.KvNode, "certificate @own-ca.crt --authority");
        await RunAsync(Tools.KvNode, "certificate @own.crt --signed-by @own-ca.crt --host 127.0.0.1 --days 5");
        await RunAsync("chmod", "644 @kv.key");
        await File.AppendAllTextAsync(In("own.crt"), await File.ReadAllTextAsync(In("own-ca.crt")));
        using var cluster = TestCluster.PlanSecure(1, Words("--cluster-key-file @kv.key --cert-file @own.crt --key-file @own.key"));
        var node = cluster.Nodes[0];

        var check = await Command.RunAsync(Tools.KvNode, ["check", .. node.Flags]);
        Assert.Matches("one expires soon.*the server certificate \"own\" of the client port", check);
        Assert.Contains("readable by all users", check, StringComparison.Ordinal);
        Assert.False(Directory.Exists(node.DataDirectory));

        await cluster.StartAllAsync();
        var scrape = await ScrapeAsync(node, "own-ca.crt");
        Assert.Equal(EndOf("own.crt"), scrape.Sum(Expiry, "\"client\",kind=\"server\""));
        Assert.Equal(EndOf("own-ca.crt"), scrape.Sum(Expiry, "\"client\",kind=\"authority\""));
        Assert.Equal(EndOf("ca.crt"), scrape.Sum(Expiry, "\"peer\",kind=\"authority\""));
        Assert.Equal(TimeSpan.FromDays(91).TotalSeconds, scrape.Sum("kv_certificate_lifetime_seconds", "outgoing"));
    }

    [Fact]
    public async Task Own_authorities_may_have_intermediates()
    {
        await RunAsync(Tools.KvNode, "certificate @own-ca.crt --authority");
        using var cluster = TestCluster.PlanSecure(1, Words("--cluster-key-file @kv.key --auto-tls --trusted-ca-file @own-ca.crt"));
        await cluster.StartAllAsync();
        Assert.True(await OpensAsync(cluster.Endpoints, $"--insecure {await SignThroughIntermediateAsync("own-ca.crt", "own-ca.key")}"));
    }

    [Theory]
    [InlineData("-tls1_2")]
    [InlineData("-tls1_3")]
    public async Task No_session_outlasts_its_certificate_or_hides_the_renewed_one(string version)
    {
        using var authority = X509Certificate2.CreateFromPemFile(In("kv.key"));
        using var signer = authority.GetECDsaPrivateKey()!;
        Revoke(serial: 99);
        using var cluster = TestCluster.PlanSecure(1, Words("--cluster-key-file @kv.key --client-crl-file @revoked.crl"));
        await cluster.StartAllAsync();

        await IssueAsync(serial: 1, DateTimeOffset.UtcNow.AddDays(1));
        Assert.Contains("200 OK", await GetAsync("-sess_out"), StringComparison.Ordinal);
        // Without a ticket, OpenSSL saves no session.
        var resume = File.Exists(In("session")) ? "-sess_in" : "-sess_out";
        Revoke(serial: 1);
        Assert.DoesNotContain("200 OK", await GetAsync(resume), StringComparison.Ordinal);
        await IssueAsync(serial: 2, DateTimeOffset.UtcNow.AddDays(1));
        Assert.Contains("200 OK", await GetAsync(resume), StringComparison.Ordinal);

        // On a busy machine, the certificate may expire too early.
        var (seconds, end) = (1, DateTimeOffset.UtcNow);
        await Eventually.Holds(
            async () =>
            {
                await IssueAsync(serial: 3, end = DateTimeOffset.UtcNow.AddSeconds(seconds *= 2));
                return (await GetAsync("-sess_out")).Contains("200 OK", StringComparison.Ordinal);
            },
            "a brief certificate is accepted");
        await Eventually.Holds(() => DateTimeOffset.UtcNow > end.AddSeconds(1), "the certificate expires");
        Assert.DoesNotContain("200 OK", await GetAsync(resume), StringComparison.Ordinal);

        async Task IssueAsync(byte serial, DateTimeOffset until)
        {
            using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
            using var user = new CertificateRequest("CN=anna", key, HashAlgorithmName.SHA256).Create(authority, authority.NotBefore, until, [serial]);
            await File.WriteAllTextAsync(In("anna.pem"), $"{user.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}");
        }

        async Task<string> GetAsync(string session) => (await Command.TryAsync(
            "sh",
            ["-c", @"printf 'GET /version HTTP/1.0\r\n\r\n' | openssl ""$@"" ", "sh",
                .. Words($"s_client -connect {new Uri(cluster.Endpoints).Authority} {version} -ign_eof -cert @anna.pem {session} @session")])).Output;

        void Revoke(byte serial)
        {
            var list = new CertificateRevocationListBuilder();
            list.AddEntry([serial]);
            File.WriteAllText(In("next.crl"), PemEncoding.WriteString("X509 CRL", list.Build(
                authority.SubjectName, X509SignatureGenerator.CreateForECDsa(signer), 1, DateTimeOffset.UtcNow.AddDays(1), HashAlgorithmName.SHA256,
                X509AuthorityKeyIdentifierExtension.CreateFromCertificate(authority, includeKeyIdentifier: true, includeIssuerAndSerial: false))));
            File.Move(In("next.crl"), In("revoked.crl"), overwrite: true);
        }
    }

    [Fact]
    public async Task Kvctl_with_an_authority_leaves_the_systems_roots_to_child_commands_and_mirrors()
    {
        using var cluster = TestCluster.PlanSecure(1, Words("--cluster-key-file @kv.key"));
        await cluster.StartAllAsync();
        var kvctl = $"-u SSL_CERT_DIR SSL_CERT_FILE={In("ca.crt")} {string.Join(' ', KvCtl.Words)} --endpoints {cluster.Endpoints} --cacert @ca.crt";

        var variables = (await RunAsync("env", $"{kvctl} lock job env")).Split('\n');
        Assert.Equal([$"SSL_CERT_FILE={In("ca.crt")}"], variables.Where(line => line.StartsWith("SSL_CERT_", StringComparison.Ordinal)));

        await CtlAsync(cluster.Nodes[0], "put a v");
        using var mirror = ServerProcess.Start("env", Words($"{kvctl} make-mirror --prefix a --dest-prefix b {cluster.Endpoints}"));
        await Eventually.Holds(async () => await CtlAsync(cluster.Nodes[0], "get b") == "b\nv\n", "the key is mirrored");
    }

    [Fact]
    public async Task Kvctl_completes_chains_from_the_systems_store_without_trusting_it()
    {
        using TestCertificates root = new(_directory, "root"), middle = new(_directory, "middle", root);
        using var leaf = middle.IssueNode("leaf").Load();
        await File.WriteAllTextAsync(In("leaf.pem"), leaf.ExportCertificatePem());
        await File.AppendAllTextAsync(middle.AuthorityFile, await File.ReadAllTextAsync(root.AuthorityFile));
        using var cluster = TestCluster.PlanSecure(1, TestCertificates.Flags(In("leaf.pem"), In("leaf.key"), root.AuthorityFile));
        await cluster.Nodes[0].Start().WhenReadyAsync();
        var put = $"SSL_CERT_FILE={middle.AuthorityFile} {Tools.KvCtl} --endpoints {cluster.Endpoints} --cert @leaf.pem --key @leaf.key put a v";

        Assert.Equal(
            "OK\n",
            await RunAsync("env", $"{put} {string.Join(' ', EtcdCtl.TimeoutFlags)} --cacert @root.pem"));
        Assert.Equal("", (await Command.TryAsync("env", Words($"{put} --cacert @ca.crt"))).Output);
    }

    /// <summary>Returns curl's flags for the certificate.</summary>
    private async Task<string> SignThroughIntermediateAsync(string authority, string key)
    {
        await SignAsync("middle", authority, key, "keyUsage=keyCertSign");
        await SignAsync("leaf", "middle.crt", "middle.key", "extendedKeyUsage=clientAuth");
        await File.AppendAllTextAsync(In("leaf.crt"), await File.ReadAllTextAsync(In("middle.crt")));
        return "--cert @leaf.crt --key @leaf.key";
    }

    private Task<string> SignAsync(string name, string authority, string key, string extension) => RunAsync(
        "openssl",
        $"req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -subj /CN={name} -out @{name}.crt -keyout @{name}.key "
        + $"-CA @{authority} -CAkey @{key} -addext {extension}");

    private string In(string name) => Path.Combine(_directory, name);

    /// <summary>Splits a command line, in which @ marks the test's files.</summary>
    private string[] Words(string line) => [.. line.Split(' ').Select(word => word.StartsWith('@') ? In(word[1..]) : word)];

    private Task<string> RunAsync(string program, string line) => Command.RunAsync(program, Words(line));

    private Task<string> CtlAsync(Node node, string line) => EtcdCtl.RunAsync(node.ClientUrl, Words($"--cacert @ca.crt {line}"));

    private async Task<bool> OpensAsync(string url, string flags) =>
        (await Command.TryAsync("curl", Words($"--noproxy * {flags} {url}/version"))).ExitCode == 0;

    private long EndOf(string file)
    {
        using var certificate = X509Certificate2.CreateFromPem(File.ReadAllText(In(file)));
        return new DateTimeOffset(certificate.NotAfter).ToUnixTimeSeconds();
    }

    private async Task<Scrape> ScrapeAsync(Node node, string authorities = "ca.crt")
    {
        var policy = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        policy.CustomTrustStore.ImportFromPemFile(In(authorities));
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false, SslOptions = { CertificateChainPolicy = policy } });
        return await Scrape.OfAsync(http, node.ClientUrl);
    }
}
