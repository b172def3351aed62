using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Kv.PowerShell.Local;
using static Deployment.Tests.Given;

namespace Deployment.Tests;

public sealed class CertificatePlanTests : IDisposable
{
    private const string Installed = "/client-port.pfx";

    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("kv-plan-");

    public void Dispose() => _directory.Delete(recursive: true);

    [Theory]
    [InlineData(false, "*", "Restart a, b, c", "")]
    [InlineData(false, "B", "Restart b", "")]
    [InlineData(true, "*", "", "a, b, c")]
    [InlineData(true, "b", "", "b")]
    [InlineData(true, null, "Restart a, b, c", "")]
    [InlineData(false, null, "", "")]
    public void Only_a_switch_of_the_certificate_source_restarts_members(
        bool hasOwn, string? name, string restarts, string renewals)
    {
        var facts = hasOwn ? WithOwn("ready ready ready") : Cluster("ready ready ready");
        var request = new UpdateRequest(Update.Programs, Setup.Changes) { Certificates = Choice(name) };
        var plan = UpdatePlan.For(facts, request);
        Assert.Equal(restarts, Outcome(() => plan));
        Assert.Equal(renewals, plan.Steps.OfType<Step.RenewCertificates>().Single().Machines.Names());
        Assert.All(plan.Staged, next => Assert.Equal(
            name is null ? (null, null) : (Installed, "true"),
            (next.Settings["cert-file"], next.Settings["keep-cluster-key"])));
    }

    [Theory]
    [InlineData("omitted", "^refused b, c: other members have their own certificates")]
    [InlineData("b", "^refused c: other members")]
    [InlineData("x", "^refused -CertificateFile names 'x'")]
    [InlineData("*", "^Install b, c;")]
    [InlineData(null, "^Install b, c;")]
    public void A_new_machine_needs_a_certificate_if_the_members_have_one(string? name, string expected)
    {
        var request = Setup with { Certificates = name == "omitted" ? null : Choice(name) };
        Assert.Matches(expected, Outcome(() => InstallPlan.For(WithOwn("ready new new"), request, "pw")));
    }

    [Fact]
    public void A_new_machine_uses_the_same_store_as_the_members()
    {
        var facts = Edited("ready new", text => text.With("cert-store", "LocalMachine/My").KeepingKey());
        var settings = InstallPlan.For(facts, Setup, "pw").Staged.Single().Settings;
        Assert.Equal(("LocalMachine/My", "true"), (settings["cert-store"], settings["keep-cluster-key"]));
    }

    [Fact]
    public void An_edit_with_a_certificate_keeps_the_key_and_can_be_rolled_back()
    {
        var facts = Edited("ready", text => text.With("cert-file", "/a.crt").With("key-file", "/a.key"));
        var applied = Cluster("ready").Machines[0].Settings;
        facts.Machines[0] = facts.Machines[0] with { IsEdited = true, Applied = applied };
        var next = UpdatePlan.For(facts, new(Update.Programs, Setup.Changes)).Staged.Single();
        Assert.Equal("true", next.Settings["keep-cluster-key"]);
        Assert.True(next.ChangesCertificate);
        Assert.Same(applied, next.PreviousSettings);
    }

    [Theory]
    [InlineData("cert-file: /a.crt", true)]
    [InlineData("auto-tls: true", true)]
    [InlineData("client-transport-security:\n  # ours\n\n  key-file: /a.key\n  cert-file: /a.crt", true)]
    [InlineData("cert-file: /a.crt\nkeep-cluster-key: true", false)]
    [InlineData("client-transport-security:\n  cert-file:\n  auto-tls: false", false)]
    [InlineData("client-transport-security:\npeer-transport-security:\n  cert-file: /a.crt", false)]
    public void A_restore_refuses_an_edit_that_would_lock_it_out(string edit, bool isRefused)
    {
        var facts = Edited("ready", text => new($"{text}{edit}\n")).WithSource(1);
        Assert.Matches(
            isRefused ? "^refused a: .*Apply that edit" : "Restore a",
            Outcome(() => RecoveryPlan.Restore(facts, Recovery)));
    }

    [Fact]
    public void A_member_that_was_started_with_a_certificate_is_not_blamed_on_the_firewall()
    {
        var facts = Edited("unknown", text => text.With("cert-file", "/a.crt"));
        Assert.Contains("Remove cert-file", Outcome(() => UpdatePlan.For(facts, Update)));
    }

    [Theory]
    [InlineData("a.crt", "server.crt server.key")]
    [InlineData("a.key a.der", "server.crt server.key")]
    [InlineData("both.pem", "server.crt server.key")]
    [InlineData("a.PFX a.der a.p7b", "server.pfx")]
    [InlineData("alone.crt", "there is no private key")]
    [InlineData("a.key", "there is no certificate")]
    [InlineData("a.PFX both.pem", "a second private key")]
    [InlineData("a.crt junk", "junk is neither a certificate nor a private key")]
    public void Files_are_sorted_by_their_content(string names, string expected)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var own = new CertificateRequest("CN=a", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddYears(1));
        var (pem, keyPem) = (own.ExportCertificatePem(), key.ExportPkcs8PrivateKeyPem());
        File.WriteAllText(In("a.crt"), pem);
        File.WriteAllText(In("alone.crt"), pem);
        File.WriteAllText(In("a.key"), keyPem);
        File.WriteAllText(In("both.pem"), $"{keyPem}\n{pem}".ReplaceLineEndings("\r\n"), Encoding.Unicode);
        File.WriteAllBytes(In("a.der"), own.RawData);
        File.WriteAllBytes(In("a.p7b"), new X509Certificate2Collection(own).Export(X509ContentType.Pkcs7)!);
        File.WriteAllText(In("a.PFX"), "only kvnode reads this");
        File.WriteAllText(In("junk"), "junk");
        try
        {
            var input = new CertificateInput([.. names.Split(' ').Select(In)], password: null);
            Assert.Equal(expected, string.Join(' ', input.Files.Keys.Order()));
            Assert.NotEmpty(input.Certificates);
            Assert.All(input.Certificates, found => Assert.Equal(own.RawData, found));
        }
        catch (IOException refusal)
        {
            Assert.Contains(expected, refusal.Message);
        }
    }

    private static ClusterFacts WithOwn(string machines) =>
        Edited(machines, text => text.With("cert-file", Installed).KeepingKey());

    private static ClusterFacts Edited(string machines, Func<SettingsText, SettingsText> edit)
    {
        var facts = Cluster(machines);
        return facts with
        {
            Machines = Array.ConvertAll(
                facts.Machines, m => m.HasService ? m with { Settings = edit(m.Settings!) } : m),
        };
    }

    private string In(string name) => Path.Combine(_directory.FullName, name);

    private CertificateChoice Choice(string? name)
    {
        File.WriteAllText(In("own.pfx"), "only kvnode reads this");
        return name is null
            ? CertificateChoice.ClusterKey
            : new(new Dictionary<string, CertificateInput> { [name] = new([In("own.pfx")], password: null) });
    }
}
