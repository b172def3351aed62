// Compares kvnode and etcd with configuration files as users write them: kvnode accepts every file in
// which etcd knows all keys, with the same result.
using System.Text;
using System.Text.Json;
using Harness;
using Xunit;

namespace ServerTests;

[Trait("Tier", "interop")]
public sealed class ConfigFileTests : IDisposable
{
    /// <summary>Settings that both servers print at startup, by a common name.</summary>
    private static readonly string[] Compared =
    [
        "name", "initial-cluster", "initial-cluster-state", "initial-cluster-token", "snapshot-count", "quota-backend-bytes",
        "max-request-bytes", "max-concurrent-streams", "pre-vote", "listen-client-urls", "advertise-client-urls", "listen-peer-urls",
        "initial-advertise-peer-urls",
    ];

    private readonly string _directory = Directory.CreateTempSubdirectory("kv-config-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    public static TheoryData<string, string> Files => new()
    {
        {
            "a template that nobody filled in",
            """
            wal-dir:
            cors:
            discovery:
            discovery-fallback: 'proxy'
            discovery-srv:
            proxy: 'off'
            client-transport-security:
              # Path of a file.
              ca-file:
              cert-file:
              client-cert-auth: false
            peer-transport-security:
            metrics: ""
            auto-compaction-mode: ""
            log-outputs: [stderr]
            cipher-suites: [
              TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256,
              TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384
            ]
            tls-min-version: 'TLS1.2'
            tls-max-version: 'TLS1.3'
            snapshot-count: 5000
            """
        },
        { "numbers of templates", "QUOTA-BACKEND-BYTES: 1\nquota-backend-bytes: 8.589934592e+09\nsnapshot-count: 1e4\nmax-request-bytes: 1_572_864\nmax-concurrent-streams: 0x10\n" },
        { "an old number", "snapshot-count: 010000\ngrpc-keepalive-interval: 7.2e+12\n" },
        { "words for booleans", "snapshot-count: 5\npre-vote: off\nstrict-reconfig-check: yes\nsocket-options:\n  reuse-port: on\n" },
        { "another case", "Snapshot-Count: 77\nSNAPSHOT-COUNT: 78\nLog-Level: DEBUG\nClient-Transport-Security:\n  Auto-TLS: no\n" },
        { "a key given twice", "snapshot-count: 77\nmax-request-bytes: 1000\nsnapshot-count: 78\n" },
        {
            "keys of old releases",
            "snapshot-count: 5\nlog-output: default\nclient-transport-security:\n  ca-file: /none.pem\n"
        },
        { "parts taken over", "x-common: &common\n  snapshot-count: 5\n  max-request-bytes: 9\n<<: *common\nmax-request-bytes: 1000\n---\n" },
        { "blanks and tabs", "snapshot-count:\t77  \n\nmax-request-bytes:    1000 # bytes\t\n..." },
    };

    public static TheoryData<string> Encodings => new() { "utf-8 with a mark", "utf-16 with a mark", "line endings of Windows", "json" };

    [Theory]
    [MemberData(nameof(Files))]
    public Task What_etcd_starts_with(string what, string more)
    {
        Assert.NotEmpty(what);
        return AssertSameAsync(Encoding.UTF8.GetBytes(Base() + more));
    }

    [Theory]
    [MemberData(nameof(Encodings))]
    public Task However_it_is_saved(string form)
    {
        var text = Base() + "snapshot-count: 77\ninitial-cluster-token: töken\n";
        return AssertSameAsync(form switch
        {
            "utf-8 with a mark" => [.. Encoding.UTF8.Preamble, .. Encoding.UTF8.GetBytes(text)],
            "utf-16 with a mark" => [.. Encoding.Unicode.Preamble, .. Encoding.Unicode.GetBytes(text)],
            "line endings of Windows" => Encoding.UTF8.GetBytes(text.ReplaceLineEndings("\r\n")),
            _ => JsonSerializer.SerializeToUtf8Bytes(text.Split('\n', StringSplitOptions.RemoveEmptyEntries)
                .Select(line => line.Split(": ")).ToDictionary(pair => pair[0], pair => int.TryParse(pair[1], out var number) ? (object)number : pair[1])),
        });
    }

    [Fact]
    public async Task What_both_refuse_is_explained()
    {
        var file = In("legacy.yml");
        await File.WriteAllBytesAsync(file, Encoding.Latin1.GetBytes(Base() + "initial-cluster-token: töken\n"));
        using var etcd = ServerProcess.Start(Tools.Etcd, ["--config-file", file]);
        using var node = ServerProcess.Start(Tools.KvNode, ["--config-file", file]);
        Assert.Equal((1, 1), (await etcd.WhenExitedAsync(), await node.WhenExitedAsync()));
        Assert.Equal("kvnode: legacy.yml: invalid UTF-8 character; save the file as UTF-8", node.Log);
    }

    private async Task AssertSameAsync(byte[] content)
    {
        var file = In("node.yml");
        await File.WriteAllBytesAsync(file, content);
        var expected = await ReadAsync(Tools.Etcd, file, "starting an etcd server", "");
        // etcd may have exited before it created the directory.
        if (Directory.Exists(In("data")))
        {
            Directory.Delete(In("data"), recursive: true);
        }

        var actual = await ReadAsync(Tools.KvNode, file, "ready to serve client requests", "effective configuration: ");

        Assert.Equal(expected, actual);
    }

    /// <summary>Returns the settings that a server logs at startup.</summary>
    private static async Task<string> ReadAsync(string program, string file, string sign, string prefix)
    {
        using var server = ServerProcess.Start(program, ["--config-file", file]);
        await Eventually.Holds(() => Task.FromResult(server.HasExited || server.Log.Contains(sign, StringComparison.Ordinal)), sign);
        Assert.False(server.HasExited, server.Log);
        var line = server.Log.Split('\n').First(line => line.Contains(prefix, StringComparison.Ordinal) && line.Contains("\"snapshot-count\":", StringComparison.Ordinal));
        using var json = JsonDocument.Parse(line[(line.IndexOf(prefix + "{", StringComparison.Ordinal) + prefix.Length)..]);
        return string.Join('\n', Compared.Select(name => $"{name}: {Show(json.RootElement.GetProperty(name))}"));
    }

    private static string Show(JsonElement value) => value.ValueKind == JsonValueKind.Array
        ? string.Join(',', value.EnumerateArray().Select(Show))
        : value.ToString();

    private string Base()
    {
        var ports = Ports.Free(2);
        return $"""
            name: a
            data-dir: {In("data")}
            listen-client-urls: HTTP://127.0.0.1:{ports[0]}
            advertise-client-urls: http://127.0.0.1:{ports[0]}
            listen-peer-urls: http://127.0.0.1:{ports[1]}
            initial-advertise-peer-urls: http://127.0.0.1:{ports[1]}
            initial-cluster: a=http://127.0.0.1:{ports[1]},
            quota-backend-bytes: 1073741824
            log-level: debug

            """.ReplaceLineEndings("\n");
    }

    private string In(string name) => Path.Combine(_directory, name);
}
