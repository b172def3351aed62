using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Kv.Node.Diagnostics;
using Kv.Node.Hosting.Commands;
using Kv.Node.Net;
using Kv.Node.Options;
using Kv.Node.Tests.Leases;
using Xunit;

namespace Kv.Node.Tests.Net;

/// <summary>The key's file, its commands and settings, and what happens to certificates as time passes.</summary>
[Trait("Wine", "unsupported")]
public sealed class ClusterKeyTests : IDisposable
{
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("kv-key-");
    private readonly JumpingClock _clock = new();
    private readonly CapturingLogger _log = new();

    public ClusterKeyTests()
    {
        ClusterKeyCommand.Run([KeyFile]);
        _clock.Set(DateTimeOffset.FromUnixTimeSeconds(DateTimeOffset.UtcNow.ToUnixTimeSeconds()) - _clock.GetUtcNow());
    }

    private string KeyFile => In("kv.key");

    public void Dispose() => _directory.Delete(recursive: true);

    [Fact]
    public void Commands_overwrite_no_key_and_no_other_authority()
    {
        var before = _directory.GetFiles().ToDictionary(file => file.Name, file => File.ReadAllText(file.FullName));
        Assert.Throws<IOException>(() => ClusterKeyCommand.Run([KeyFile, "--ca-file", In("other.crt")]));
        Assert.Throws<IOException>(() => ClusterKeyCommand.Run([In("other.key")]));
        Assert.Throws<OptionsException>(() => ClusterKeyCommand.Run(["ca", KeyFile, "--ca-file", KeyFile]));
        Assert.Throws<IOException>(() => ClusterKeyCommand.Run(["client", KeyFile, "--user", "kv", "--out", In("kv.crt"), "--force"]));
        Assert.Throws<IOException>(() => CertificateCommand.Run([In("kv.crt"), "--force"]));
        Assert.Throws<OptionsException>(() => ClusterKeyCommand.Run(["client", KeyFile, "--user", In("anna")]));
        Assert.Equal(before, _directory.GetFiles().ToDictionary(file => file.Name, file => File.ReadAllText(file.FullName)));
    }

    [Fact]
    public void Steps_of_a_rotation_can_be_repeated_but_not_skipped()
    {
        foreach (var (early, step, generations) in new[] { ("swap", "add", "1 2"), ("drop", "swap", "2 1"), ("add", "drop", "2") })
        {
            Assert.Throws<OptionsException>(() => ClusterKeyCommand.Run([early, KeyFile]));
            ClusterKeyCommand.Run([step, KeyFile]);
            var key = ClusterKey.Read(KeyFile);
            Assert.Equal(generations, string.Join(' ', key.Pairs.Select(pair => pair.Generation)));
            Assert.Equal(key.ClientAuthorities.ExportCertificatePems() + "\n", File.ReadAllText(In("ca.crt")));
            Assert.Equal(key.Pairs.MaxBy(pair => pair.Generation)!.Client.Certificate, key.ClientAuthorities[0]);
            ClusterKeyCommand.Run([step, KeyFile]);
            Assert.Equal(key.ExportPem(), File.ReadAllText(KeyFile));
        }
    }

    [Theory]
    [InlineData("utf-8", "", "\r\n")]
    [InlineData("utf-16", "", "\r\n")]
    [InlineData("us-ascii", "# production\n\n  ", " \n  ")]
    [InlineData("us-ascii", "", " ")]
    public void Files_work_as_editors_save_them(string encoding, string header, string lineEnd)
    {
        var issuer = ClusterKey.Read(KeyFile).Pairs[0].Peer.Certificate.Subject;
        File.WriteAllText(KeyFile, header + File.ReadAllText(KeyFile).Trim().ReplaceLineEndings(lineEnd), Encoding.GetEncoding(encoding));
        Assert.Equal(issuer, Peers().Current.Server!.TargetCertificate.Issuer);
    }

    [Fact]
    public void Damaged_files_are_rejected_without_quoting_them()
    {
        var text = File.ReadAllText(KeyFile);
        var blocks = text.Split("-----BEGIN")[1..];
        foreach (var damaged in new[] { "", File.ReadAllText(In("ca.crt")), text[..^40], text + text[..100], Order(2, 3, 0, 1), Order(0, 3, 2, 1), Order(0, 1, 0, 1) })
        {
            var message = Assert.Throws<OptionsException>(() => ClusterKey.Parse(damaged, "kv.key")).Message;
            Assert.StartsWith("kv.key is not a complete cluster key", message, StringComparison.Ordinal);
            Assert.DoesNotMatch("[A-Za-z0-9+/]{30}", message);
        }

        string Order(params int[] places) => string.Concat(places.Select(place => "-----BEGIN" + blocks[place]));
    }

    [Fact]
    public void Certificates_are_renewed_after_30_days_and_clock_jumps_even_without_the_file()
    {
        var peers = Peers();
        var first = peers.Current;
        File.Delete(KeyFile);
        _clock.Pass(TimeSpan.FromDays(29));
        Assert.Same(first, peers.Current);
        foreach (var days in new[] { 1, 400, -400, -20_000, 20_000 })
        {
            _clock.Set(TimeSpan.FromDays(days));
            Assert.All(CertificateTerm.Of(peers.Current).Take(2), term =>
                Assert.Equal((_clock.GetUtcNow().AddDays(90), TimeSpan.FromDays(91)), (term.End, term.Lifetime)));
        }

        var last = peers.Current;
        _clock.Set(TimeSpan.FromDays(10_000));
        Assert.All([peers.Current, peers.Current], material => Assert.Same(last, material));
        Assert.Single(_log.Messages, message => message.Contains("the cluster key expired on", StringComparison.Ordinal));
    }

    [Fact]
    public void Only_a_users_certificate_is_a_login_and_only_a_members_opens_the_peer_port()
    {
        var tls = NodeTls.Open(Load($"--name {new string('n', 100)}"), _log);
        var (clients, peers) = (tls.Clients!.Current, tls.Peers!.Current);
        using var user = User("anna", 1);
        X509Certificate2[] all = [user, clients.Server!.TargetCertificate, peers.Server!.TargetCertificate, peers.Client!.TargetCertificate];

        Assert.Equal([all[0]], Accepted(clients, CertificateValidator.ClientUsage));
        Assert.Equal([all[1]], Accepted(clients, CertificateValidator.ServerUsage));
        Assert.Equal([all[2]], Accepted(peers, CertificateValidator.ServerUsage));
        Assert.Equal([all[3]], Accepted(peers, CertificateValidator.ClientUsage));

        IEnumerable<X509Certificate2> Accepted(TlsMaterial port, Oid usage) =>
            all.Where(certificate => CertificateValidator.FindProblem(certificate, [], usage, port, new TlsOptions()) is null);
    }

    [Theory]
    [InlineData("--trusted-ca-file ca", "also set --cert-file")]
    [InlineData("--peer-cert-file c --peer-key-file k", "--peer-trusted-ca-file")]
    [InlineData("--peer-auto-tls", "--peer-trusted-ca-file")]
    [InlineData("--listen-peer-urls http://127.0.0.1:1", "needs https://")]
    [InlineData("--peer-cert-allowed-hostname a", "would reject them all")]
    [InlineData("--cluster-key-hosts https://a", "expected host names")]
    public void Settings_that_defeat_the_key_are_rejected(string flags, string reason) =>
        Assert.Contains(reason, Assert.Throws<OptionsException>(() => Load(flags)).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData("--config-file", "")]
    [InlineData("--cloud-config", "#cloud-config\netcd:\n")]
    public void A_file_of_settings_finds_the_key_next_to_it(string flag, string header)
    {
        File.WriteAllText(In("settings"), header + "  cluster-key-file: kv.key\n  listen-peer-urls: https://127.0.0.1:1\n");
        Assert.Equal(KeyFile, OptionsLoader.Load([flag, In("settings")], new Dictionary<string, string>()).Options.PeerTls.ClusterKeyFile);
    }

    [Fact]
    public async Task The_most_urgent_client_certificate_is_reported_while_it_is_in_use()
    {
        var clients = TlsSource.OfClients(Load("--name n"), _log, _clock)!;
        var metrics = new NodeMetrics();
        using var monitor = new TlsMonitor(new NodeTls(clients, null), metrics, _clock, _log);
        using var old = User("anna", 100);
        using var renewed = User("anna", 300);
        var connection = clients.Connections.Add(old, () => { });
        _clock.Pass(TimeSpan.FromDays(90));
        using var brief = User("job", 1);
        clients.Connections.Add(brief, () => { }).Dispose();
        clients.Connections.Add(renewed, () => { }).Dispose();
        await AssertReportsAsync(old);
        await AssertReportsAsync(old);
        Assert.Contains("\"anna\"", Assert.Single(_log.Messages), StringComparison.Ordinal);

        connection.Dispose();
        await AssertReportsAsync(brief);
        _clock.Pass(TimeSpan.FromHours(6));
        await AssertReportsAsync(renewed);
        _clock.Pass(TimeSpan.FromDays(1));
        await AssertReportsAsync();

        async Task AssertReportsAsync(params X509Certificate2[] expected)
        {
            await metrics.ExportAsync(Stream.Null, CancellationToken.None);
            Assert.Equal(
                expected.Select(certificate => (double)new DateTimeOffset(certificate.NotAfter).ToUnixTimeSeconds()),
                metrics.CertificateExpiry.GetAllLabelValues().Where(labels => labels[1] == "user")
                    .Select(labels => metrics.CertificateExpiry.WithLabels(labels).Value));
        }
    }

    [Fact]
    public void An_expiring_certificate_is_logged_without_a_scrape()
    {
        var clients = TlsSource.OfClients(Load("--name n"), _log, _clock)!;
        using var certificate = User("anna", 1);
        using var connection = clients.Connections.Add(certificate, () => { });
        var later = new ManualClock();
        later.Advance(certificate.NotAfter - later.GetUtcNow() - TimeSpan.FromHours(1));
        using var monitor = new TlsMonitor(new NodeTls(clients, null), new NodeMetrics(), later, _log);

        later.Advance(TimeSpan.FromMinutes(1));

        Assert.Contains(_log.Messages, line => line.Contains("\"anna\" is valid only until"));
    }

    private string In(string name) => Path.Combine(_directory.FullName, name);

    private NodeOptions Load(string flags) => OptionsLoader.Load(
        ["--cluster-key-file", KeyFile, "--listen-peer-urls", "https://127.0.0.1:1", .. flags.Split(' ')], new Dictionary<string, string>()).Options;

    private TlsSource Peers() => TlsSource.OfPeers(Load("--name n"), _log, _clock)!;

    private X509Certificate2 User(string name, int days)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        return ClusterKey.Read(KeyFile).Pairs[0].Client.Issue(name, key, CertificateValidator.ClientUsage, [], _clock.GetUtcNow(), TimeSpan.FromDays(days));
    }
}
