using System.Text;
using System.Text.RegularExpressions;
using Harness;
using Xunit;

namespace Kv.Ctl.Tests.Comparison;

/// <summary>Compares kvctl with Debian's etcdctl 3.5 for commands that keep running, write files or need several servers. Each
/// scenario runs with both programs, against kvnode and against etcd. Numbers are not compared.</summary>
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
        using var leader = new RunningCommand(program, url, $"elect held/job one --write-out={format}");
        await leader.WhenPrintedAsync();
        using var observer = new RunningCommand(program, url, $"elect --listen held/job --write-out={format}");
        await observer.WhenPrintedAsync();
        using var holder = new RunningCommand(program, url, $"lock held/lock --write-out={format}");
        await holder.WhenPrintedAsync();
        var printed = await observer.InterruptAsync() + await leader.InterruptAsync() + await holder.InterruptAsync();

        // etcdctl leaves its keys behind if it fails.
        await RunAsync(Tools.NewEtcdCtl, url, "del held/ --prefix");
        return printed;
    });

    [Theory]
    [InlineData("--dest-prefix=copy/", "copy/")]
    [InlineData("--no-dest-prefix", "")]
    [InlineData("--write-out=json", "app/")]
    public Task A_mirror(string flag, string prefix) => CompareAsync("exit 130", async (program, url) =>
    {
        var destination = url == servers.KvUrl ? servers.EtcdUrl : servers.KvUrl;
        await RunAsync(Tools.NewEtcdCtl, url, "put app/m-old 1");
        using var mirror = new RunningCommand(program, url, $"make-mirror --prefix=app/ {flag} {destination}");
        await HoldsAsync($"{prefix}m-old\n1\n");
        await RunAsync(Tools.NewEtcdCtl, url, "put app/m-new 2");
        await HoldsAsync($"{prefix}m-new\n2\n{prefix}m-old\n1\n");
        await RunAsync(Tools.NewEtcdCtl, url, "del app/ --prefix");
        await HoldsAsync("");
        return Counts().Replace(await mirror.InterruptAsync(), "");

        Task HoldsAsync(string keys) => Eventually.Holds(
            async () => await EtcdCtl.RunAsync(destination, "get", $"{prefix}m-", "--prefix") == keys, $"the mirror has '{keys}'");
    });

    [Fact]
    public Task Snapshots() => CompareAsync("exit 0\nSnapshot saved at", async (program, url) =>
    {
        var (file, data) = (Path.Combine(_directory, "saved.db"), Path.Combine(_directory, "restored"));
        var printed = new StringBuilder(await RunAsync(program, url, $"snapshot save {file}"));
        foreach (var format in Formats)
        {
            printed.Append(await RunAsync(program, url, $"snapshot status {file} --write-out={format}"));
        }

        // The messages of these commands come from kvnode, so only the exit codes are equal.
        foreach (var line in new[] { $"restore {file} --data-dir {data}", $"restore {file} --data-dir {data}", $"status {file}.missing" })
        {
            printed.Append((await RunAsync(program, url, $"snapshot {line}")).Split('\n')[0]);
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
            // A long election timeout keeps the leader on a busy machine.
            using var cluster = TestCluster.Plan(2, "--election-timeout=5000");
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

    [Fact]
    public Task The_check_of_memory() => CompareAsync("exit 0\nStart data scale check", async (program, url) =>
        ProgressBar().Replace(await RunAsync(program, url, "check datascale --auto-compact --auto-defrag"), ""));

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

    private static async Task<string> RunAsync(string program, string url, string line)
    {
        using var command = new RunningCommand(program, url, line);
        return await command.ResultAsync();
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
