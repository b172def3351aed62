// Tests the YAML configuration file: its contents, its precedence over other sources, and its error messages.
using Kv.Node.Options;
using Xunit;

namespace Kv.Node.Tests.Options;

public sealed class ConfigFileTests : IDisposable
{
    private readonly string _path = Path.GetTempFileName();

    public void Dispose() => File.Delete(_path);

    [Fact]
    public void Keys_are_flag_names_and_empty_values_count_as_unset()
    {
        var warnings = new List<string>();
        var settings = ConfigFile.Parse(
            """
            # comment
            name: 'n1'
            data-dir:
            wal-dir: ""
            heartbeat-interval: 50
            pre-vote: false
            initial-cluster: n1=http://h1:2380,n2=http://h2:2380
            auto-compaction-retention: "10h"
            """,
            "node.yml",
            warnings);

        Assert.Equal(
            [("name", "n1"), ("heartbeat-interval", "50"), ("pre-vote", "false"),
             ("initial-cluster", "n1=http://h1:2380,n2=http://h2:2380"), ("auto-compaction-retention", "10h")],
            settings.Select(setting => (setting.Flag.Name, setting.Text)));
        Assert.Empty(warnings);
    }

    [Fact]
    public void Sections_about_tls_stand_for_flags()
    {
        var settings = ConfigFile.Parse(
            """
            client-transport-security:
              cert-file: /c.pem
              key-file: /c.key
              client-cert-auth: true
              trusted-ca-file: ""
            peer-transport-security:
              trusted-ca-file: /ca.pem
              auto-tls: false
              allowed-cn: [one, two]
              allowed-hostname: three,four
              skip-client-san-verification: true
            """,
            "node.yml",
            []);

        Assert.Equal(
            [("cert-file", "/c.pem"), ("key-file", "/c.key"), ("client-cert-auth", "true"),
             ("peer-trusted-ca-file", "/ca.pem"), ("peer-auto-tls", "false"), ("peer-cert-allowed-cn", "one,two"),
             ("peer-cert-allowed-hostname", "three,four"), ("peer-skip-client-san-verification", "true")],
            settings.Select(setting => (setting.Flag.Name, setting.Text)));
    }

    [Fact]
    public void Json_is_read_too()
    {
        var settings = ConfigFile.Parse("""{"name": "j", "pre-vote": true}""", "node.json", []);

        Assert.Equal(["j", "true"], settings.Select(setting => setting.Text));
    }

    [Theory]
    [InlineData("")]
    [InlineData("# nothing\n")]
    [InlineData("---\n")]
    public void An_empty_file_sets_nothing(string text) => Assert.Empty(ConfigFile.Parse(text, "node.yml", []));

    [Fact]
    public void A_second_document_stops_the_start()
    {
        const string Text = "name: a\n---\nclient-cert-auth: true\n";

        var problem = Assert.Throws<OptionsException>(() => ConfigFile.Parse(Text, "node.yml", []));

        Assert.StartsWith("node.yml(3): only one YAML document", problem.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void An_empty_key_file_stops_the_start_only_if_there_is_a_backup()
    {
        Dictionary<string, string> none = [];
        File.WriteAllText(_path, "backup-to: /backup\nbackup-key-file:\n");
        Action[] starts =
        [
            () => OptionsLoader.Load(["--config-file", _path], none),
            () => OptionsLoader.Load(["--backup-to=/backup", "--backup-key-file="], none),
            () => OptionsLoader.Load(
                ["--backup-to=/backup"], new Dictionary<string, string> { ["KV_BACKUP_KEY_FILE"] = "" }),
        ];

        Assert.All(
            starts,
            start => Assert.Contains(
                "would not be encrypted",
                Assert.Throws<OptionsException>(start).Message,
                StringComparison.Ordinal));
        Assert.Empty(OptionsLoader.Load(["--backup-key-file="], none).Options.Backup.KeyFile);
    }

    [Theory]
    [InlineData("backup_key_file: /k", 1, "backup_key_file", "did you mean backup-key-file?")]
    [InlineData("name: x\ndata_dir: /d", 2, "data_dir", "did you mean data-dir?")]
    [InlineData("pre_vote: false", 1, "pre_vote", "did you mean pre-vote?")]
    [InlineData("trusted-ca-fle: &ca /ca.pem", 1, "trusted-ca-fle", "did you mean trusted-ca-file?")]
    [InlineData("socket_options:\n  reuse-port: true", 1, "socket_options", "did you mean socket-options?")]
    [InlineData("client:\n  client-cert-auth: true", 1, "client", "correct or remove it")]
    [InlineData("client-transport-security:\n  ca: /ca.pem", 2, "ca", "correct or remove it")]
    public void An_unknown_key_stops_the_start(string text, int line, string key, string advice)
    {
        var problem = Assert.Throws<OptionsException>(() => ConfigFile.Parse(text, "node.yml", []));

        Assert.Equal($"node.yml({line}): unrecognized key \"{key}\"; {advice}", problem.Message);
    }

    [Theory]
    [InlineData("trusted_ca_file:")]
    [InlineData("x-tls: &tls {cert-file: /c, key-file: /k}\nclient-transport-security: *tls")]
    [InlineData("x-ca: &ca /ca.pem\ntrusted-ca-file: *ca")]
    [InlineData("max-wals: 5\nlog-output: default\nretry-interval: 1")]
    public void Empty_keys_and_anchors_and_etcds_settings_without_effect_are_accepted(string text) =>
        Assert.Null(Record.Exception(() => ConfigFile.Parse(text, "node.yml", [])));

    [Fact]
    public void A_variable_without_the_suffix_of_its_file_is_accepted_if_that_file_is_set()
    {
        var variables = new Dictionary<string, string> { ["ETCD_BACKUP_KEY"] = "/backup.key" };

        var loaded = OptionsLoader.Load(["--backup-to=/backup", "--backup-key-file=/backup.key"], variables);

        Assert.Equal("/backup.key", loaded.Options.Backup.KeyFile);
    }

    [Theory]
    [InlineData("ETCD_TRUSTED_CA_FLE", "/ca.pem", "ETCD_TRUSTED_CA_FILE")]
    [InlineData("KV_CLIENT_CERT_ATUH", "true", "KV_CLIENT_CERT_AUTH")]
    [InlineData("ETCD_client_cert_auth", "true", "ETCD_CLIENT_CERT_AUTH")]
    [InlineData("ETCD_DATADIR", "/d", "ETCD_DATA_DIR")]
    [InlineData("ETCD_BACKUP_KEY", "/backup.key", "ETCD_BACKUP_KEY_FILE")]
    [InlineData("KV_TRUSTED_CA", "/ca.pem", "KV_TRUSTED_CA_FILE")]
    [InlineData("ETCD_KEY", "/client.key", null)]
    [InlineData("ETCD_HOSTS", "a", null)]
    [InlineData("ETCD_SERVICE_PORT_CLIENT_TLS", "2379", null)]
    [InlineData("ETCD_CACERT", "/ca.pem", null)]
    public void A_variable_that_misspells_a_setting_stops_the_start(string name, string value, string? meant)
    {
        var variables = new Dictionary<string, string> { [name] = value };
        if (meant is null)
        {
            Assert.Equal([$"unrecognized environment variable {name}"], OptionsLoader.Load([], variables).Warnings);
            return;
        }

        Assert.Equal(
            $"unknown environment variable {name}; did you mean {meant}?",
            Assert.Throws<OptionsException>(() => OptionsLoader.Load([], variables)).Message);
        File.WriteAllText(_path, "name: a");
        string[] withFile = ["--config-file", _path];
        var refusal = Assert.Throws<OptionsException>(() => OptionsLoader.Load(withFile, variables));
        Assert.Contains(meant, refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("name: [a]", "node.yml(1): name must be a string or number, not a list")]
    [InlineData("log-outputs: {a: b}", "node.yml(1): log-outputs must be a string or number, not a section")]
    [InlineData("log-outputs: ['a,b']", "node.yml(1): log-outputs must be a list of strings without commas")]
    [InlineData("- name\n", "node.yml(1): expected keys and values")]
    [InlineData("client-transport-security: yes", "node.yml(1): client-transport-security must contain keys and values")]
    [InlineData(
        "peer-transport-security:\n  cert-flie: /c\n",
        "node.yml(2): unrecognized key \"cert-flie\"; did you mean cert-file?")]
    [InlineData(
        "client-transport-security:\n\tauto-tls: false\n",
        "node.yml(2): While scanning a mapping, found invalid tab as indentation")]
    [InlineData(
        "cors: [1\nname: x\n",
        "node.yml(1): a bracket or quote is not closed, or a line inside brackets is not indented")]
    [InlineData("a: *b\n", "node.yml(1): undefined anchor; put a text with a * in quotes")]
    [InlineData(
        "? [a]\n: b\n", "node.yml(1): a key must be a string; put text that begins with { or [ in quotes")]
    public void Values_of_the_wrong_shape_are_refused_in_one_line(string text, string expected)
    {
        var problem = Assert.Throws<OptionsException>(() => ConfigFile.Parse(text, "node.yml", []));

        Assert.Equal(expected, problem.Message);
    }

    [Theory]
    [InlineData("name: x\n y: z\n")]
    [InlineData("name: 'x\n")]
    [InlineData("name: {\n")]
    public void What_is_not_yaml_is_refused_with_its_line(string text)
    {
        var problem = Assert.Throws<OptionsException>(() => ConfigFile.Parse(text, "node.yml", []));

        Assert.StartsWith("node.yml(", problem.Message, StringComparison.Ordinal);
        Assert.DoesNotContain('\n', problem.Message);
    }

    /// <summary>etcd parses these settings as JSON, with sorted and case-insensitive keys.</summary>
    [Fact]
    public void Of_a_key_that_is_given_again_the_last_counts()
    {
        var warnings = new List<string>();
        var settings = ConfigFile.Parse("name: x\nName: z\nname: y\n", "node.yml", warnings);

        Assert.Equal("y", Assert.Single(settings).Text);
        Assert.Equal("name is specified more than once in node.yml: using line 3", Assert.Single(warnings));
    }

    [Fact]
    public void What_a_map_takes_over_counts_where_it_says_nothing_itself()
    {
        var settings = ConfigFile.Parse("x: &a {name: x, wal-dir: /w}\n<<: [*a, *a]\nname: y\n", "node.yml", []);

        Assert.Equal([("name", "y"), ("wal-dir", "/w")], settings.Select(setting => (setting.Flag.Name, setting.Text)));
    }

    [Theory]
    [InlineData("n\0a\0m\0e\0", "UTF-16 without its byte order mark")]
    [InlineData("name: x\nwal-dir: /\u00e4\n", "node.yml: invalid UTF-8 character")]
    [InlineData("\u00ef\u00bb\u00bfname: \u00e4\n", "node.yml: invalid UTF-8 character")]
    public void A_file_in_another_encoding_is_told_of(string text, string expected)
    {
        var problem = Assert.Throws<OptionsException>(() => TextFile.Decode(System.Text.Encoding.Latin1.GetBytes(text), "node.yml"));

        Assert.Contains(expected, problem.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Empty_security_sections_ask_for_nothing()
    {
        var settings = ConfigFile.Parse(
            "client-transport-security:\n  cert-file:\n  client-cert-auth:\npeer-transport-security:\nname: x\n", "node.yml", []);

        Assert.Equal("x", Assert.Single(settings).Text);
    }

    [Fact]
    public void Flags_and_variables_that_the_file_would_override_stop_the_start()
    {
        File.WriteAllText(_path, "name: from-file\n");
        var variables = new Dictionary<string, string> { ["ETCD_DATA_DIR"] = "/d", ["ETCD_HOST"] = "app" };
        string[] harmless = ["--config-file", _path, "--name=from-file", "--max-wals=5"];

        var problem = Assert.Throws<OptionsException>(
            () => OptionsLoader.Load([.. harmless, "--snapshot-count=5"], variables));

        Assert.Equal(
            "--snapshot-count, ETCD_DATA_DIR cannot be used with --config-file: "
            + "put all settings into the file",
            problem.Message);
        var warning = Assert.Single(OptionsLoader.Load(harmless, variables, isCheck: true).Warnings);
        Assert.Contains("would not start: ETCD_DATA_DIR", warning, StringComparison.Ordinal);
    }

    [Fact]
    public void The_file_may_be_named_by_a_variable()
    {
        File.WriteAllText(_path, "name: from-file\n");

        var loaded = OptionsLoader.Load([], new Dictionary<string, string> { ["ETCD_CONFIG_FILE"] = _path });

        Assert.Equal("from-file", loaded.Options.Name);
    }

    [Fact]
    public void Two_different_files_are_refused()
    {
        var problem = Assert.Throws<OptionsException>(() => OptionsLoader.Load(
            ["--config-file=/a.yml"], new Dictionary<string, string> { ["ETCD_CONFIG_FILE"] = "/b.yml" }));

        Assert.Equal("--config-file and ETCD_CONFIG_FILE specify different files (use only one)", problem.Message);
    }

    [Fact]
    public void A_missing_file_is_named()
    {
        var problem = Assert.Throws<OptionsException>(
            () => OptionsLoader.Load(["--config-file", "/nonexistent/kv.yml"], new Dictionary<string, string>()));

        Assert.Contains(Path.GetFullPath("/nonexistent/kv.yml"), problem.Message, StringComparison.Ordinal);
        Assert.DoesNotContain('\n', problem.Message);
    }

    [Fact]
    public void A_bad_value_is_named_with_its_file()
    {
        File.WriteAllText(_path, "log-level: loud\n");

        var problem = Assert.Throws<OptionsException>(
            () => OptionsLoader.Load(["--config-file", _path], new Dictionary<string, string>()));

        Assert.Equal(
            $"invalid value \"loud\" for log-level in {Path.GetFileName(_path)}: expected debug, info, warn, error, panic or fatal",
            problem.Message);
    }
}
