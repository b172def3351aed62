// Tests limited resources, a start in the background by a script, and a log without a reader.
using System.Net.Sockets;
using System.Text;
using System.Text.Json.Nodes;
using Etcdserverpb;
using Google.Protobuf;
using Harness;
using Xunit;

namespace ServerTests;

[Trait("Tier", "interop")]
public sealed class EnvironmentTests
{
    private const int Crowd = 600;

    private static readonly byte[] Watch = Request("/v3/watch", """{"create_request":{"key":"Yw=="}}""");

    [Fact]
    public async Task Clients_that_take_all_file_descriptors_stop_neither_the_log_nor_snapshots_nor_other_members()
    {
        using var cluster = TestCluster.Plan(3, "--snapshot-count", "20");
        foreach (var node in cluster.Nodes)
        {
            node.Launcher = ["prlimit", "--nofile=400"];
        }

        await cluster.StartAllAsync();
        var leader = await cluster.LeaderAsync();
        var follower = cluster.Nodes.First(node => node != leader);
        using var client = new Client(leader.ClientUrl);
        await PutAsync(client, "k", 1);
        using var leaving = new CancellationTokenSource();
        var served = 0;
        var crowd = Enumerable.Range(0, Crowd)
            .Select(_ => WatchAsync(new Uri(leader.ClientUrl), () => Interlocked.Increment(ref served), leaving.Token))
            .ToArray();
        await leader.Process!.WhenLoggedAsync("not accepting new connections");
        await Eventually.Holds(() => Volatile.Read(ref served) >= 20, "the others are served");

        // Write more than a log segment, so that the follower needs a snapshot.
        follower.Kill();
        for (var i = 0; i < 80; i++)
        {
            if (await Record.ExceptionAsync(() => PutAsync(client, "k", 1_000_000)) is { } failure)
            {
                Assert.Fail(string.Join('\n', [failure.Message, .. cluster.Nodes.Select(node => node.Process?.Log)]));
            }
        }

        await PutAsync(client, "last", 1);
        await follower.Start().WhenReadyAsync();
        Assert.StartsWith("last\n", await EtcdCtl.RunAsync(follower.ClientUrl, "get", "last"), StringComparison.Ordinal);
        await leader.Process!.WhenLoggedAsync("snapshot written");

        await leaving.CancelAsync();
        await Task.WhenAll(crowd);
        Assert.Equal("OK\n", await EtcdCtl.RunAsync(leader.ClientUrl, "put", "after", "the crowd"));
        Assert.True(await client.LeadsAsync(), leader.Process.Log);
        Assert.DoesNotContain(" error ", leader.Process.Log, StringComparison.Ordinal);
        Assert.DoesNotContain(" fatal ", leader.Process.Log, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_log_that_is_not_read_blocks_neither_writes_nor_a_stop_and_is_whole_if_read_later(bool isReadLater)
    {
        // More lines than a pipe can hold.
        const int writes = 500;
        using var cluster = TestCluster.Plan(1, "--log-level", "debug");
        var node = cluster.Nodes[0];
        using var process = Command.Open(Tools.KvNode, new Dictionary<string, string>(), [.. node.Flags]);
        try
        {
            using var client = new Client(node.ClientUrl);
            await client.Kv.PutAsync(Put("first", 1), new Grpc.Core.CallOptions().WithWaitForReady());
            for (var i = 0; i < writes; i++)
            {
                await PutAsync(client, $"{new string('k', 500)}/{i}/", 1);
            }

            var log = isReadLater ? process.StandardError.ReadToEndAsync() : Task.FromResult("");
            await Command.RunAsync("kill", "-TERM", $"{process.Id}");
            await process.WaitForExitAsync().WaitAsync(Eventually.TimeLimit);

            Assert.Equal(0, process.ExitCode);
            if (isReadLater)
            {
                Assert.All(Enumerable.Range(0, writes), i => Assert.Contains($"k/{i}/", log.Result, StringComparison.Ordinal));
                Assert.EndsWith("stopped\n", await log, StringComparison.Ordinal);
            }
        }
        finally
        {
            process.Kill();
        }
    }

    [Fact]
    public async Task An_interrupt_stops_a_node_that_a_script_started_in_the_background()
    {
        using var cluster = TestCluster.Plan(1);
        var node = cluster.Nodes[0];
        // Like "&" in a shell without job control.
        node.Launcher = ["sh", "-c", "trap '' INT; exec \"$0\" \"$@\""];
        await node.Start().WhenReadyAsync();

        await Command.RunAsync("kill", "-INT", $"{node.Process!.Pid}");

        Assert.Equal(0, await node.Process.WhenExitedAsync());
    }

    [Fact]
    [Trait("Tier", "system")]
    public async Task A_node_with_few_threads_serves_many_clients_and_stops_cleanly()
    {
        using var cluster = TestCluster.Plan(1);
        var node = cluster.Nodes[0];
        // The limit counts all threads of a user, and does not apply to root.
        var user = Random.Shared.Next(100_000, 1_000_000);
        await Command.RunAsync("chown", $"{user}", cluster.Directory);
        node.Launcher = ["prlimit", "--nproc=45", "setpriv", $"--reuid={user}", "--inh-caps=+dac_read_search", "--ambient-caps=+dac_read_search"];
        node.Environment["DOTNET_PROCESSOR_COUNT"] = "2";
        await node.Start().WhenReadyAsync();
        using var http = new HttpClient { Timeout = Eventually.TimeLimit };
        await Task.WhenAll(Enumerable.Range(0, 200).Select(async _ =>
        {
            using var put = new StringContent("""{"key":"aw=="}""");
            using var response = await http.PostAsync($"{node.ClientUrl}/v3/kv/put", put);
            response.EnsureSuccessStatusCode();
        }));

        node.Process!.Terminate();

        Assert.Equal(0, await node.Process.WhenExitedAsync());
    }

    /// <summary>With other settings, collections take long enough on a starved machine for a leader to miss its heartbeats.</summary>
    [Fact]
    public async Task The_garbage_collector_is_set_up_for_short_pauses()
    {
        var text = await File.ReadAllTextAsync($"{Tools.Portable}/kvnode.runtimeconfig.json");
        var settings = JsonNode.Parse(text)!["runtimeOptions"]!["configProperties"]!;

        Assert.False((bool)settings["System.GC.Server"]!);
        Assert.Equal(16 << 20, (int)settings["System.GC.Gen0MaxBudget"]!);
    }

    [Theory]
    [InlineData("DOTNET_gcServer", "1")]
    [InlineData("COMPlus_gcServer", "0x1")]
    public async Task A_variable_selects_the_server_collector(string name, string value)
    {
        using var cluster = TestCluster.Plan(1);
        var node = cluster.Nodes[0];
        (node.Environment[name], node.Environment["DOTNET_PROCESSOR_COUNT"]) = (value, "2");
        await node.Start().WhenReadyAsync();

        var threads = await Command.RunAsync("sh", "-c", $"cat /proc/{node.Process!.Pid}/task/*/comm; true");
        Assert.Contains("Server GC", threads, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_portable_build_writes_a_small_dump_and_a_report_for_the_watchdog()
    {
        using var cluster = TestCluster.Plan(1);
        var node = cluster.Nodes[0];
        node.Program = Path.Combine(Tools.Portable, "kvnode");
        var dump = Path.Combine(node.DataDirectory, "dump");
        node.Environment["DOTNET_DbgEnableMiniDump"] = "1";
        node.Environment["DOTNET_DbgMiniDumpType"] = "1";
        node.Environment["DOTNET_DbgMiniDumpName"] = dump;
        node.Environment["DOTNET_EnableCrashReport"] = "1";
        await node.Start().WhenReadyAsync();

        // This is how systemd's watchdog stops a node.
        await Command.RunAsync("kill", "-ABRT", $"{node.Process!.Pid}");

        await Eventually.Holds(
            () => node.Process.Log.Contains("Dump successfully written", StringComparison.Ordinal),
            "the dump is written");
        Assert.True(File.Exists(dump));
        await Eventually.Holds(
            async () => (await Command.RunAsync("cat", $"{dump}.crashreport.json"))
                .Contains("\"method_name\": \"Kv.Node.", StringComparison.Ordinal),
            "the report names the methods");
    }

    /// <summary>On a starved machine, a thread with a lower priority stands still for seconds, and a collection waits for it.</summary>
    [Fact]
    public async Task All_threads_have_the_same_priority()
    {
        using var cluster = TestCluster.Plan(1);
        var node = cluster.Nodes[0];
        await node.Start().WhenReadyAsync();

        var threads = await Command.RunAsync("ps", "-L", "-o", "ni=,comm=", "-p", $"{node.Process!.Pid}");

        Assert.Contains("recorder", threads, StringComparison.Ordinal);
        Assert.Single(threads.TrimEnd().Split('\n').DistinctBy(thread => thread.TrimStart().Split(' ')[0]));
    }

    private static PutRequest Put(string key, int valueBytes) =>
        new() { Key = ByteString.CopyFromUtf8(key), Value = ByteString.CopyFrom(new byte[valueBytes]) };

    private static async Task PutAsync(Client client, string key, int valueBytes) =>
        await client.Kv.PutAsync(Put(key, valueBytes), deadline: DateTime.UtcNow + Eventually.TimeLimit);

    /// <summary>Starts a watch over JSON, and keeps it until the token is cancelled.</summary>
    private static async Task WatchAsync(Uri url, Action onServed, CancellationToken leaving)
    {
        try
        {
            using var client = new TcpClient();
            await client.ConnectAsync(url.Host, url.Port, leaving);
            await client.GetStream().WriteAsync(Watch, leaving);
            var answer = new byte[4096];
            while (await client.GetStream().ReadAsync(answer, leaving) > 0)
            {
                onServed();
            }
        }
        catch (Exception e) when (e is OperationCanceledException or SocketException or IOException)
        {
            // The client disconnected while it was waiting.
        }
    }

    private static byte[] Request(string path, string body) =>
        Encoding.ASCII.GetBytes($"POST {path} HTTP/1.1\r\nHost: x\r\nContent-Length: {body.Length}\r\n\r\n{body}");
}
