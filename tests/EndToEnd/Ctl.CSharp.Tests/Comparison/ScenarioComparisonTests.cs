using System.Text;
using System.Text.RegularExpressions;
using Harness;
using Xunit;

namespace Kv.Ctl.Tests.Comparison;

/// <summary>Compares kvctl with Debian's etcdctl 3.5 for commands that keep running, write files or need several servers. Each
/// scenario runs with both programs, against kvnode and against etcd. Numbers are not compared.</summary>
[Trait("Tier", "interop")]
public sealed partial class ScenarioComparisonTests(Servers servers) : IClassFixture<Servers>, IDisposable
{
    private static readonly string[] Formats = ["simple", "json", "fields", "protobuf", "table"];

    private readonly string _directory = Directory.CreateTempSubdirectory("kvctl-").FullName;

    /// <summary>Returns what the program printed.</summary>
    private delegate Task<string> Scenario(string program, string url);

    public static TheoryData<string> EachFormat => [.. Formats];

    private static string[] Programs => [Tools.NewEtcdCtl, Cli.Program];

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Theory]
    [MemberData(nameof(EachFormat))]
    public Task Elections_and_locks(string format) => CompareAsync(format == "table" ? "exit 4" : "exit 0", async (program, url) =>
    {
        using var leader = Start(program, url, $"elect held/job one --write-out={format}");
        await leader.WhenPrintedAsync();
        using var observer = Start(program, url, $"elect --listen held/job --write-out={format}");
        await observer.WhenPrintedAsync();
        using var holder = Start(program, url, $"lock held/lock --write-out={format}");
        await holder.WhenPrintedAsync();
        var printed = Text(await observer.InterruptAsync()) + Text(await leader.InterruptAsync()) + Text(await holder.InterruptAsync());

        // etcdctl leaves its keys behind if it fails.
        await RunAsync(Tools.NewEtcdCtl, url, "del held/ --prefix");
        return printed;
    });

    [Theory]
    [MemberData(nameof(EachFormat))]
    public Task An_interactive_watch(string format) => CompareAsync(format == "table" ? "exit 4" : "exit 3", async (program, url) =>
    {
        await RunAsync(Tools.NewEtcdCtl, url, "put typed/key value");
        using var watch = Start(program, url, $"watch -i --write-out={format}");
        var revision = await new Cli(url).RevisionAsync();
        await watch.TypeAsync($"watch typed/ --prefix --rev={revision}\n");
        await watch.WhenPrintedAsync();
        await watch.TypeAsync("\nwatch\nnonsense\nprogress\n");
        await watch.WhenPrintedAsync($"progress notify: {revision}\n");
        return Text(await watch.FinishAsync());
    });

    [Theory]
    [MemberData(nameof(EachFormat))]
    public Task A_lease_that_is_kept_alive(string format) => CompareAsync(format == "table" ? "exit 4" : "exit 130", async (program, url) =>
    {
        var lease = (await EtcdCtl.RunAsync(url, "lease", "grant", "600")).Split(' ')[1];
        using var keeper = Start(program, url, $"lease keep-alive {lease} --write-out={format}");
        await keeper.WhenPrintedAsync(format is "protobuf" ? "" : "600");

        // Of leases, etcdctl prints only the header.
        return LeaseMessage().Replace(Text(await keeper.InterruptAsync()), "$1");
    });

    /// <summary>Uses etcdctl 3.4, which has the v2 API.</summary>
    [Theory]
    [InlineData("/program", "exec-watch --after-index 1 --recursive /program -- printenv ETCD_WATCH_MODIFIED_INDEX ETCD_WATCH_ACTION ETCD_WATCH_KEY ETCD_WATCH_VALUE", "set\n/program/k\nv\n")]
    [InlineData("/simple", "watch --forever --recursive --after-index 1 /simple", "[set] /simple/k\nv\n")]
    [InlineData("/extended", "-o extended watch --forever --after-index 1 /extended/k", "\nv\n")]
    [InlineData("/json", "-o json watch --forever --after-index 1 /json/k", "}\n")]
    public async Task A_watch_of_the_v2_API(string directory, string command, string end)
    {
        foreach (var url in new[] { servers.EtcdUrl, servers.KvUrl })
        {
            // The watch starts after index 1, which may be that of the first change.
            await InProcess.RunAsync("", "--peers", url, "set", "/first", "1");
            await InProcess.RunAsync("", "--peers", url, "set", $"{directory}/k", "v");
            Assert.Equal(await WatchAsync(Tools.EtcdCtl, url), await WatchAsync(Cli.Program, url));
        }

        async Task<string> WatchAsync(string program, string url)
        {
            using var watch = new RunningCommand(["ETCDCTL_API=2", program, "--endpoints", url, .. command.Split(' ')]);
            await watch.WhenPrintedAsync(end);
            var printed = Text(await watch.InterruptAsync());
            Assert.EndsWith(end, printed, StringComparison.Ordinal);
            return printed;
        }
    }

    [Theory]
    [InlineData("--dest-prefix=copy/", "copy/")]
    [InlineData("--no-dest-prefix", "")]
    [InlineData("--write-out=json", "app/")]
    [InlineData("--write-out=fields", "app/")]
    [InlineData("--write-out=protobuf", "app/")]
    [InlineData("--write-out=table", "app/")]
    public Task A_mirror(string flag, string prefix) => CompareAsync("exit 130", async (program, url) =>
    {
        var destination = url == servers.KvUrl ? servers.EtcdUrl : servers.KvUrl;
        await RunAsync(Tools.NewEtcdCtl, url, "put app/m-old 1");
        using var mirror = Start(program, url, $"make-mirror --prefix=app/ {flag} {destination}");
        await HoldsAsync($"{prefix}m-old\n1\n");
        await RunAsync(Tools.NewEtcdCtl, url, "put app/m-new 2");
        await HoldsAsync($"{prefix}m-new\n2\n{prefix}m-old\n1\n");
        await RunAsync(Tools.NewEtcdCtl, url, "del app/ --prefix");
        await HoldsAsync("");
        return Counts().Replace(Text(await mirror.InterruptAsync()), "");

        Task HoldsAsync(string keys) => Eventually.Holds(
            async () => await EtcdCtl.RunAsync(destination, "get", $"{prefix}m-", "--prefix") == keys, $"the mirror has '{keys}'");
    });

    [Theory]
    [MemberData(nameof(EachFormat))]
    public Task Snapshots(string format) => CompareAsync("exit 0\nSnapshot saved at", async (program, url) =>
    {
        var (file, data) = (Path.Combine(_directory, "saved.db"), Path.Combine(_directory, "restored"));
        var printed = new StringBuilder(await RunAsync(program, url, $"snapshot save {file} --write-out={format}"));
        printed.Append(await RunAsync(program, url, $"snapshot status {file} --write-out={format}"));

        // The messages of these commands come from kvnode, so only the exit codes are equal.
        foreach (var line in new[] { $"restore {file} --data-dir {data}", $"restore {file} --data-dir {data}", $"status {file}.missing" })
        {
            printed.Append((await RunAsync(program, url, $"snapshot {line} --write-out={format}")).Split('\n')[0]);
        }

        Directory.Delete(data, recursive: true);
        return printed.ToString();
    });

    [Theory]
    [InlineData("simple")]
    [InlineData("json")]
    [InlineData("protobuf")]
    [InlineData("table")]
    public Task An_update_of_a_member(string format) => CompareAsync(format == "table" ? "exit 4" : "exit 0", async (program, url) =>
    {
        var member = (await EtcdCtl.RunAsync(url, "member", "list")).Split(", ");
        return await RunAsync(program, url, $"member update {member[0]} --peer-urls={member[3]} --write-out={format}");
    });

    [Fact]
    public async Task A_transfer_of_leadership()
    {
        foreach (var server in new[] { Tools.Etcd, Tools.KvNode })
        {
            using var cluster = TestCluster.Plan(2);
            Array.ForEach(cluster.Nodes, node => node.Program = server);
            await cluster.StartAllAsync();
            var members = (await EtcdCtl.RunAsync(cluster.Endpoints, "member", "list")).Split('\n').SkipLast(1).Select(line => line.Split(", "));
            var ids = members.ToDictionary(row => row[3], row => row[0]);
            foreach (var format in Formats.Except(["fields"]))
            {
                await CompareAsync(cluster.Endpoints, format == "table" ? "exit 4" : "exit 0", async (program, endpoints) =>
                {
                    var leader = await cluster.LeaderAsync();
                    var target = ids[cluster.Nodes.First(node => node != leader).PeerUrl];
                    return await RunAsync(program, endpoints, $"move-leader {target} --write-out={format}");
                });
            }
        }
    }

    /// <summary>The format does not reach the server, and each check writes 10,000 keys, so etcd gets only one format.</summary>
    [Theory]
    [MemberData(nameof(EachFormat))]
    public async Task The_check_of_memory(string format)
    {
        foreach (var server in format == "simple" ? [servers.EtcdUrl, servers.KvUrl] : new[] { servers.KvUrl })
        {
            await CompareAsync(server, "exit 0\nStart data scale check", async (program, url) =>
                ProgressBar().Replace(await RunAsync(program, url, $"check datascale --auto-compact --auto-defrag --write-out={format}"), ""));
        }
    }

    /// <summary>The check takes a minute, so all four run at once. Their verdicts depend on the machine, and only have to match
    /// their exit codes.</summary>
    [Fact]
    public async Task The_check_of_performance()
    {
        var runs = from url in new[] { servers.EtcdUrl, servers.KvUrl }
                   from program in Programs
                   select RunAsync(program, url, $"check perf --prefix={Path.GetFileName(program)}/");
        Assert.All(await Task.WhenAll(runs), printed => Assert.Matches(PerformanceReport(), ProgressBar().Replace(printed, "")));
    }

    [Theory]
    [MemberData(nameof(EachFormat))]
    public async Task An_interrupted_check_of_performance(string format)
    {
        foreach (var (url, program) in from url in new[] { servers.EtcdUrl, servers.KvUrl } from program in Programs select (url, program))
        {
            var prefix = $"{Path.GetFileName(program)}-{format}/";
            using var check = Start(program, url, $"check perf --prefix={prefix} --write-out={format}");
            await Eventually.Holds(async () => await new Cli(url).RunAsync("get", prefix, "--prefix", "--count-only") != "0\n", "there are keys");
            Assert.Matches(PerformanceReport(), ProgressBar().Replace(Text(await check.InterruptAsync()), ""));
        }
    }

    private async Task CompareAsync(string start, Scenario scenario)
    {
        await CompareAsync(servers.EtcdUrl, start, scenario);
        await CompareAsync(servers.KvUrl, start, scenario);
    }

    /// <param name="start">The beginning of the result. Without it, two programs that fail alike would pass.</param>
    private async Task CompareAsync(string url, string start, Scenario scenario)
    {
        var theirs = Neutral(await scenario(Tools.NewEtcdCtl, url));
        var ours = Neutral(await scenario(Cli.Program, url));
        Assert.True(theirs == ours, $"etcdctl:\n{theirs}\nkvctl:\n{ours}");
        Assert.StartsWith(start, ours, StringComparison.Ordinal);
    }

    private static RunningCommand Start(string program, string url, string line) =>
        new([program, $"--endpoints={url}", .. EtcdCtl.TimeoutFlags, .. line.Split(' ')]);

    private static async Task<string> RunAsync(string program, string url, string line)
    {
        using var command = Start(program, url, line);
        return Text(await command.FinishAsync());
    }

    /// <summary>Shows protobuf messages as text. They start with a header or its first field, and a watch prints text between them.</summary>
    private static string Text((int ExitCode, byte[] Output, string Error) result)
    {
        var parts = Progress().Split(Encoding.Latin1.GetString(result.Output)).Select(Encoding.Latin1.GetBytes)
            .Select(part => part is [0x08 or 0x0a, ..] ? ProtobufText.Show(part) : Encoding.UTF8.GetString(part));
        return $"exit {result.ExitCode}\n{string.Concat(parts)}{result.Error}";
    }

    private string Neutral(string text)
    {
        text = Deprecation().Replace(text, "").Replace("used : -", "used : ", StringComparison.Ordinal);
        text = JsonKey().Replace(text, key => Encoding.UTF8.GetString(Convert.FromBase64String(key.Value)));
        return Number().Replace(servers.Neutral(text), "N");
    }

    /// <summary>Any decimal or hexadecimal number except an exit code.</summary>
    [GeneratedRegex(@"(?<!exit )(?:-?\b[0-9a-f]*[0-9][0-9a-f]*(?:\.[0-9]+)?\b|\b[a-f]{6,8}(?=,| +\|))")]
    private static partial Regex Number();

    [GeneratedRegex("(progress notify: [0-9]+\n)")]
    private static partial Regex Progress();

    [GeneratedRegex(@"1\{([^}]*)\} 2:\d+ 3:600")]
    private static partial Regex LeaseMessage();

    [GeneratedRegex("(?<=\"key\":\")[^\"]+")]
    private static partial Regex JsonKey();

    [GeneratedRegex("^Deprecated: Use `etcdutl .*\n\n", RegexOptions.Multiline)]
    private static partial Regex Deprecation();

    /// <summary>A mirror prints the number of its changes every 30 seconds.</summary>
    [GeneratedRegex("^[0-9]+\n", RegexOptions.Multiline)]
    private static partial Regex Counts();

    /// <summary>etcdctl redraws its bar after a carriage return, and may do so while it prints its report.</summary>
    [GeneratedRegex(@"\r[^\r\nA-Z]*\d+ / \d+ (?:[^\r\nA-Z]|B(?=[om !]))*\n?")]
    private static partial Regex ProgressBar();

    [GeneratedRegex("""
        ^exit (?:0|(?<failed>1))
        (?:PASS: Throughput is|FAIL: Throughput too low:) \d+ writes/s
        (?:PASS: Slowest request took|Slowest request took too long:) \d+\.\d{6}s
        (?:PASS: Stddev is|Stddev too high:) \d+\.\d{6}s
        (?(failed)FAIL|PASS)
        $
        """)]
    private static partial Regex PerformanceReport();
}
