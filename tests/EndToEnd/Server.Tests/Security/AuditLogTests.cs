using System.Diagnostics;
using System.Runtime.Versioning;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Harness;
using Xunit;

namespace ServerTests;

/// <summary>Tests --audit-log and the lines about calls in the node's own log: every change has its line, and a slow disk never
/// delays a call.</summary>
[UnsupportedOSPlatform("windows")]
public sealed class AuditLogTests : IDisposable
{
    private const string Secret = "s3cret";

    private static readonly JsonSerializerOptions Plain = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    private readonly string _directory = Directory.CreateTempSubdirectory("kv-audit-").FullName;

    private string File => Path.Combine(_directory, "audit.log");

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    [Trait("Tier", "interop")]
    public async Task Each_way_in_leaves_its_line()
    {
        using var cluster = await TestCluster.StartAsync(1, "--audit-log", File, "--enable-v2", "--bcrypt-cost", "4");
        var url = cluster.Nodes[0].ClientUrl;
        using var json = new JsonClient(url);

        // gRPC calls that the node handles itself, and one that ASP.NET Core handles.
        await EtcdCtl.RunAsync(url, "put", "a\nb", Secret);
        await EtcdCtl.RunAsync(url, "get", "unseen");
        await EtcdCtl.RunAsync(url, "compact", "1");
        await EtcdCtl.TryAsync(url, "member", "remove", "1234");
        await EtcdCtl.RunAsync(url, "snapshot", "save", Path.Combine(_directory, "copy.db"));
        var lease = (await EtcdCtl.RunAsync(url, "lease", "grant", "100")).Split(' ')[1];
        await EtcdCtl.RunAsync(url, "lease", "revoke", lease);
        // JSON: a binary key, and both branches of a transaction.
        await json.PostAsync("/v3/kv/put", $$"""{"key":"/wA=","value":"{{JsonClient.Base64(Secret)}}"}""");
        await json.PostAsync("/v3/kv/txn", """
            {"compare":[{"key":"bm8=","target":"VERSION","version":"7"}],"success":[{"request_put":{"key":"bm8="}}],
             "failure":[{"request_put":{"key":"eWVz"}},{"request_txn":{"success":[{"request_delete_range":{"key":"/wA="}}]}}]}
            """);
        // v2.
        await Command.RunAsync("curl", "-sS", "-XPUT", $"{url}/v2/keys/dir/x", "-d", $"value={Secret}");
        // Users, denied calls, and an unknown user.
        await EtcdCtl.RunAsync(url, "user", "add", $"root:{Secret}");
        await EtcdCtl.RunAsync(url, "user", "grant-role", "root", "root");
        await EtcdCtl.RunAsync(url, "user", "add", $"joe:{Secret}");
        await EtcdCtl.RunAsync(url, "auth", "enable");
        await EtcdCtl.TryAsync(url, "--user", $"joe:{Secret}", "get", "refused");
        await EtcdCtl.TryAsync(url, "--user", $"joe:{Secret}no", "get", "refused");
        await EtcdCtl.RunAsync(url, "--user", $"root:{Secret}", "del", "a", "b");

        var lines = await LinesAsync(line => Is(line, "rpc", "etcdserverpb.KV/DeleteRange"));
        Assert.Equal(
            [
                """KV/Put {"key":"a\nb"} OK""",
                """KV/Compact {"compact_revision":1} OK""",
                """Maintenance/Snapshot {} OK""",
                $$"""Lease/LeaseGrant {"lease":"{{lease}}","ttl":100} OK""",
                $$"""Lease/LeaseRevoke {"lease":"{{lease}}"} OK""",
                """KV/Put {"key_base64":"/wA="} OK""",
                """KV/Txn {"succeeded":false,"operations":[{"operation":"put","key":"yes"},{"operation":"delete","key_base64":"/wA=","deleted":1}]} OK""",
                """PUT /v2/keys {"key":"/dir/x"} 201""",
                """Auth/UserAdd {"target_user":"root"} OK""",
                """Auth/UserGrantRole {"target_user":"root","role":"root"} OK""",
                """Auth/UserAdd {"target_user":"joe"} OK""",
                """Auth/AuthEnable {} OK""",
                """Auth/Authenticate {"target_user":"joe"} OK""",
                """Auth/Authenticate {"target_user":"root"} OK""",
                """root KV/DeleteRange {"key":"a","range_end":"b","deleted":1} OK""",
            ],
            lines.Select(Show));
        var refused = await LinesAsync(line => Is(line, "result", "InvalidArgument"), "audit-refused.log");
        Assert.Equal(
            [
                """Cluster/MemberRemove {"member":"1234"} NotFound""",
                """joe KV/Range {"key":"refused"} PermissionDenied""",
                """Auth/Authenticate {"target_user":"joe"} InvalidArgument""",
            ],
            refused.Select(Show));
        Assert.All(lines, line => Assert.StartsWith("127.0.0.1:", (string?)line["client"], StringComparison.Ordinal));
        Assert.All(lines, line => Assert.True((double)line["duration_ms"]! >= 0));
        Assert.Equal(2, (long)lines[0]["revision"]!);
        Assert.DoesNotContain(Secret, await System.IO.File.ReadAllTextAsync(File), StringComparison.Ordinal);
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, System.IO.File.GetUnixFileMode(File));
    }

    [Fact]
    [Trait("Tier", "interop")]
    public async Task Reads_are_told_if_asked_for_and_the_last_line_at_a_stop()
    {
        using var cluster = await TestCluster.StartAsync(1, "--audit-log", File, "--audit-log-reads");
        var url = cluster.Nodes[0].ClientUrl;
        await EtcdCtl.RunAsync(url, "endpoint", "status");
        await EtcdCtl.RunAsync(url, "get", "health");
        await EtcdCtl.RunAsync(url, "get", "a", "--prefix", "--rev", "1");
        using var watching = EtcdCtl.Open(url, "watch", "w");
        try
        {
            var lines = await LinesAsync(line => Is(line, "rpc", "etcdserverpb.Watch/Watch"));
            Assert.Equal(
                ["""KV/Range {"key":"a","range_end":"b","read_revision":1} OK""",
                    """Watch/Watch {"key":"w"} OK"""],
                lines.Select(Show));

            // A graceful shutdown writes the queued lines. The watcher may reconnect before the port is closed, which adds
            // another line.
            await EtcdCtl.RunAsync(url, "put", "last", "1");
            cluster.Nodes[0].Process!.Terminate();
            await cluster.Nodes[0].Process!.WhenExitedAsync();
            Assert.Contains("\"key\":\"last\"", await System.IO.File.ReadAllTextAsync(File), StringComparison.Ordinal);
        }
        finally
        {
            watching.Kill();
        }
    }

    /// <summary>A pipe without a reader behaves like a disk that hangs.</summary>
    [Fact]
    [Trait("Needs", "linux")]
    public async Task A_disk_that_stands_still_holds_no_put_up_and_what_was_left_out_is_counted()
    {
        await Command.RunAsync("mkfifo", File);
        using var cluster = await TestCluster.StartAsync(1, "--audit-log", File);
        await FillAsync(cluster.Nodes[0].ClientUrl, lines: 100);
        using var http = new HttpClient();
        var dropped = (await Scrape.OfAsync(http, cluster.Nodes[0].ClientUrl))["kv_audit_log_dropped_lines_total"];
        Assert.True(dropped > 0, "the queue must not hold more than 8 MiB");

        // When the pipe is read, the lines arrive with the number of dropped ones.
        using var reader = Process.Start(new ProcessStartInfo("cat", File) { RedirectStandardOutput = true })!;
        try
        {
            using var limit = new CancellationTokenSource(Eventually.TimeLimit);
            var told = 0;
            JsonNode line;
            do
            {
                line = JsonNode.Parse((await reader.StandardOutput.ReadLineAsync(limit.Token))!)!;
                told++;
            }
            while (line["dropped_lines"] is null);
            Assert.Equal((dropped, 101 - dropped), ((double)line["dropped_lines"]!, told));
        }
        finally
        {
            reader.Kill();
        }
    }

    [Fact]
    [Trait("Needs", "linux")]
    public async Task A_full_disk_holds_no_put_up_and_is_told()
    {
        using var cluster = await TestCluster.StartAsync(1, "--audit-log", "/dev/full");
        await FillAsync(cluster.Nodes[0].ClientUrl, lines: 3);
        await cluster.Nodes[0].Process!.WhenLoggedAsync("cannot write the audit log /dev/full");
    }

    [Fact]
    [Trait("Needs", "linux")]
    public async Task The_file_is_put_aside_when_it_is_full_and_few_are_kept()
    {
        using var cluster = await TestCluster.StartAsync(
            1, "--audit-log", File, "--audit-log-max-size", "1", "--audit-log-max-backups", "1");
        for (var i = 0; i < 4; i++)
        {
            await FillAsync(cluster.Nodes[0].ClientUrl, lines: 9);
            var round = i;
            await Eventually.Holds(() => Task.FromResult(Files().Length == Math.Min(round + 1, 2)), "the file was put aside");
        }

        // The node may still be removing the oldest file.
        cluster.Nodes[0].Kill();
        Assert.All(Files(), file => Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, System.IO.File.GetUnixFileMode(file)));

        string[] Files() =>
            [.. Directory.GetFiles(_directory).Where(file => Path.GetFileName(file) != "audit-refused.log")];
    }

    /// <summary>In a container, the log is the program's output. Images often have a link at the log's path.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Tier", "interop")]
    public async Task Lines_can_go_to_the_standard_output(bool isLinked)
    {
        var path = "/dev/stdout";
        if (isLinked)
        {
            System.IO.File.CreateSymbolicLink(File, path);
            path = File;
        }

        // Here this is a pipe, and below a socket, as with systemd.
        using var cluster = await TestCluster.StartAsync(1, "--audit-log", path);
        await EtcdCtl.RunAsync(cluster.Nodes[0].ClientUrl, "put", "k", "v");
        await cluster.Nodes[0].Process!.WhenLoggedAsync("\"key\":\"k\"");

        const string OnSocket = """
            import os, socket, sys
            ours, theirs = socket.socketpair()
            if os.fork() == 0:
                theirs.close()
                for line in ours.makefile():
                    print(line, end="", flush=True)
                sys.exit()
            ours.close()
            os.dup2(theirs.fileno(), 1)
            os.execv(sys.argv[1], sys.argv[1:])
            """;
        cluster.Nodes[0].Kill();
        using var node = ServerProcess.Start(Tools.Python, ["-c", OnSocket, Path.GetFullPath(Tools.KvNode), .. cluster.Nodes[0].Flags]);
        await node.WhenReadyAsync();
        await EtcdCtl.RunAsync(cluster.Nodes[0].ClientUrl, "put", "s", "v");
        await node.WhenLoggedAsync("\"key\":\"s\"");
    }

    [Fact]
    public async Task A_file_that_cannot_be_written_ends_the_start()
    {
        using var cluster = TestCluster.Plan(1, "--audit-log", Path.Combine(_directory, "none", "audit.log"));
        var process = cluster.Nodes[0].Start();
        Assert.Equal(1, await process.WhenExitedAsync());
        Assert.Contains("--audit-log ", process.Log, StringComparison.Ordinal);
        var check = await Command.TryAsync(Tools.KvNode, ["check", .. cluster.Nodes[0].Flags]);
        Assert.Equal(1, check.ExitCode);
        Assert.Contains("failed   log: --audit-log ", check.Output, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Tier", "interop")]
    public async Task Slow_calls_and_with_debug_all_calls_name_client_and_key_but_no_value()
    {
        using var cluster = await TestCluster.StartAsync(1, "--log-level", "debug", "--warning-unary-request-duration", "1us");
        await EtcdCtl.RunAsync(cluster.Nodes[0].ClientUrl, "put", "colour", Secret);
        var log = cluster.Nodes[0].Process!;
        foreach (var pattern in new[]
        {
            """WARN .*etcdserverpb\.KV/Put by 127\.0\.0\.1:\d+ took .* request \{"key":"colour"\}, \d+ bytes; response \d+ bytes""",
            """DEBUG .*etcdserverpb\.KV/Put by 127\.0\.0\.1:\d+: OK after .* request \{"key":"colour"\}, """,
        })
        {
            await Eventually.Holds(
                () => Task.FromResult(Regex.IsMatch(log.Log, pattern, RegexOptions.IgnoreCase)),
                pattern);
        }

        Assert.DoesNotContain(Secret, log.Log, StringComparison.Ordinal);
    }

    /// <summary>Makes changes whose log lines have 100 KB each.</summary>
    private static async Task FillAsync(string url, int lines)
    {
        using var json = new JsonClient(url);
        var operations = Enumerable.Range(0, 100).Select(i =>
            $$$"""{"request_put":{"key":"{{{JsonClient.Base64($"{i}/".PadRight(1_000, 'x'))}}}"}}""");
        var txn = $$"""{"success":[{{string.Join(',', operations)}}]}""";
        for (var i = 0; i < lines; i++)
        {
            Assert.True((bool)(await json.PostAsync("/v3/kv/txn", txn)).Body["succeeded"]!);
        }
    }

    private static bool Is(JsonNode line, string field, string value) => (string?)line[field] == value;

    /// <summary>Formats the user, RPC, subject and result of a line.</summary>
    private static string Show(JsonObject line)
    {
        string[] others = ["time", "user", "client", "rpc", "revision", "result", "error", "duration_ms"];
        var subject = line.Where(field => !others.Contains(field.Key))
            .Select(field => $"\"{field.Key}\":{field.Value!.ToJsonString(Plain)}");
        var rpc = ((string)line["rpc"]!).Replace("etcdserverpb.", "", StringComparison.Ordinal);
        return $"{line["user"]} {rpc} {{{string.Join(',', subject)}}} {line["result"]}".TrimStart();
    }

    /// <summary>Reads the lines of all calls as soon as the last one has been written.</summary>
    private async Task<JsonObject[]> LinesAsync(Predicate<JsonObject> isLast, string name = "audit.log")
    {
        JsonObject[] lines = [];
        await Eventually.Holds(
            async () =>
            {
                var texts = await System.IO.File.ReadAllLinesAsync(Path.Combine(_directory, name));
                lines = [.. texts.Select(line => JsonNode.Parse(line)!.AsObject())
                    .Where(line => line["log"] is null)];
                return lines.Length > 0 && isLast(lines[^1]);
            },
            "the last call has its line");
        return lines;
    }
}
