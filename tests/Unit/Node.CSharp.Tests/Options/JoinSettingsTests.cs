using System.Net;
using Kv.Node.Options;
using Kv.Node.Platform;
using Kv.Node.Tests.Platform;
using Xunit;

namespace Kv.Node.Tests.Options;

public sealed class JoinSettingsTests
{
    private const string Joins = "--cluster-key-file=kv.key --join=a,b,c ";

    [Theory]
    [InlineData("--host=A", "a https://a:2380 https://*:2380 https://a:2379 https://*:2379")]
    [InlineData("--host=a:443", "a-443 https://a:443 https://*:443 https://a:442 https://*:442")]
    [InlineData("--host=fd00::1", "fd00--1 https://[fd00::1]:2380 https://*:2380 https://[fd00::1]:2379 https://*:2379")]
    [InlineData("--host=[::1]:80 --name=n", "n https://[::1]:80 https://[::1]:80 https://[::1]:79 https://[::1]:79")]
    [InlineData("--host=a --listen-client-urls=http://10.0.0.1:7", "a https://a:2380 https://*:2380 http://a:7 http://10.0.0.1:7")]
    [InlineData("--initial-advertise-peer-urls=https://b:90", "b-90 https://b:90 https://*:90 https://b:89 https://*:89")]
    public void The_host_sets_the_name_and_the_urls(string flags, string expected)
    {
        var options = Load(Joins + flags).Options;

        var urls = new[] { options.InitialAdvertisePeerUrls, options.ListenPeerUrls, options.AdvertiseClientUrls, options.ListenClientUrls };
        Assert.Equal(expected, $"{options.Name} {string.Join(' ', urls.Select(UrlList.Show))}".Replace("[::]", "*").Replace("0.0.0.0", "*"));
    }

    [Fact]
    [Trait("Wine", "unsupported")]
    public void The_default_host_is_this_machine_as_it_is_listed()
    {
        var machine = Dns.GetHostName().ToLowerInvariant();

        Assert.Equal(machine, Load("--cluster-key-file=k --join=192.0.2.77").Options.Name);
        Assert.Equal($"{machine}.example", Load($"--cluster-key-file=k --join=192.0.2.77,{machine}.example").Options.Name);
    }

    [Theory]
    [InlineData("--host=a", "auto", false)]
    [InlineData("--auto-compaction-retention=0 --discovery-service", "0", true)]
    [InlineData("--auto-compaction-mode=revision", "0", false)]
    public void History_is_compacted_and_the_registry_closed_by_default(string flags, string retention, bool isRegistry)
    {
        var options = Load(Joins + flags).Options;

        Assert.Equal((retention, isRegistry), (options.AutoCompaction.Retention, options.DiscoveryService));
    }

    [Theory]
    [InlineData("--host=a", true)]
    [InlineData("--quota-auto-clear=false", false)]
    public void The_space_alarm_clears_itself_by_default(string flags, bool clears) =>
        Assert.Equal(clears, Load(Joins + flags).Options.QuotaAutoClear);

    [Theory]
    [InlineData("localhost", "localhost", "^$")]
    [InlineData("d.test", "a.test,b.test", "^$")]
    [InlineData("localhost", "a.test,b.test", "^refused: .* move it away .* use --join localhost$")]
    [InlineData("localhost", "localhost:3380",
        "^this member keeps its stored host localhost, .*localhost:3380")]
    [InlineData("d.test", "localhost", "^this member keeps its stored host d.test")]
    public void A_list_that_contradicts_the_stored_host_is_reported(
        string stored, string list, string expected)
    {
        using var data = new TemporaryDirectory();
        Directory.CreateDirectory(Path.Combine(data.Root, "member"));
        new StoredHost("n", HostList.ParseOne(stored), "machine").Write(new PhysicalDisk(), data.Root);
        string[] flags = ["--cluster-key-file=k", "--join", list, "--data-dir", data.Root];

        var warnings = "";
        var refusal = Record.Exception(
            () =>
                warnings =
                    string.Concat(OptionsLoader.Load(flags, new Dictionary<string, string>()).Warnings));

        Assert.Matches(expected, refusal is null ? warnings : $"refused: {refusal.Message}");
    }

    [Fact]
    public void A_host_variable_of_another_program_changes_nothing()
    {
        var loaded = OptionsLoader.Load([], new Dictionary<string, string> { ["ETCD_HOST"] = "http://etcd:2379" });

        Assert.Equal("default.kv", loaded.Options.DataDir);
        Assert.Equal(["--host has no effect without --join"], loaded.Warnings);
    }

    [Theory]
    [InlineData("--join=a", "--join needs peer certificates")]
    [InlineData("--join=a --peer-auto-tls", "--join needs peer certificates")]
    [InlineData("--join=a --peer-cert-file=c --peer-key-file=k --peer-client-cert-auth", "--join needs peer certificates")]
    [InlineData(Joins + "--listen-peer-urls=http://0.0.0.0:2380", "--join needs TLS on all peer URLs")]
    [InlineData("--join=https://a:2380", "expected a host with an optional peer port")]
    [InlineData("--join=a:70000", "expected a host with an optional peer port")]
    [InlineData("--join=,", "expected a host with an optional peer port")]
    [InlineData(Joins + "--host=0.0.0.0", "invalid value for --host")]
    [InlineData("--join=127.0.0.1:2380,127.0.0.1:3380", "choose one with --host")]
    public void Unsafe_and_invalid_settings_are_rejected(string flags, string expected) =>
        Assert.Contains(expected, Assert.Throws<OptionsException>(() => Load(flags)).Message, StringComparison.Ordinal);

    private static LoadedOptions Load(string flags) => OptionsLoader.Load(flags.Split(' '), new Dictionary<string, string>());
}
