using System.Text;
using System.Text.RegularExpressions;
using Harness;
using Xunit;

namespace ServerTests;

/// <summary>Records a crash of real processes and replays it with the real command. Checks the explanations of kvnode replay, and
/// that recordings contain no secrets.</summary>
[Trait("Tier", "faults")]
public sealed class ReplayTests
{
    private const string Password = "correct-horse-battery";
    private const string Value = "the-value-of-all-values";

    /// <summary>The start of every password hash. A shorter part could occur in a binary file by chance.</summary>
    private const string BcryptPrefix = "$2a$10$";

    [Fact]
    [Trait("Tier", "interop")]
    public async Task A_killed_leader_is_a_story_that_the_survivors_tell_and_holds_no_secrets()
    {
        using var cluster = await TestCluster.StartAsync(3);
        var leader = await cluster.LeaderAsync();
        var survivors = cluster.Nodes.Where(node => node != leader).ToArray();
        await EtcdCtl.RunAsync(leader.ClientUrl, "user", "add", "root:" + Password);
        await EtcdCtl.RunAsync(leader.ClientUrl, "user", "grant-role", "root", "root");
        await EtcdCtl.RunAsync(leader.ClientUrl, "auth", "enable");
        using var client = new JsonClient(survivors[0].ClientUrl);
        var token = (string)(await client.PostAsync(
            "/v3/auth/authenticate", $$"""{"name":"root","password":"{{Password}}"}""")).Body["token"]!;
        client.UseToken(token);
        await PutAsync(client);
        await ToldAsync(leader.DataDirectory, " starts with kvnode ");
        leader.Kill();
        await PutAsync(client);

        // The nodes are still running. A survivor that was a candidate itself when the leader was elected uses the second
        // wording.
        await ToldAsync(cluster.Directory, $"since the wait for {leader.Name} timed out");
        await ToldAsync(
            survivors[0].DataDirectory,
            $" follows {leader.Name}, the leader of term | abandons its (pre-vote|candidacy): {leader.Name} leads term ");

        await leader.Start().WhenReadyAsync();
        foreach (var node in cluster.Nodes)
        {
            node.Process!.Terminate();
            Assert.Equal(0, await node.Process.WhenExitedAsync());
        }

        var all = await ReplayAsync(cluster.Directory);

        Assert.Equal((0, ""), (all.ExitCode, all.Error));
        Assert.Matches("replayed [0-9]+ steps, all with the same result as on the node\n$", all.Output);
        var starts = all.Output.Split('\n').Where(line => line.Contains(" starts with kvnode ", StringComparison.Ordinal));
        Assert.Equal(4, starts.Count());
        Assert.Equal(3, all.Output.Split('\n').Count(line => line.EndsWith("shutdown requested", StringComparison.Ordinal)));
        AssertNothingSecret(cluster, token);
    }

    [Fact]
    public async Task The_command_says_how_it_is_used_and_what_is_missing()
    {
        var help = await Command.TryAsync(Tools.KvNode, "replay", "--help");
        Assert.Equal(0, help.ExitCode);
        Assert.Contains("Usage: kvnode replay DIR [flags]", help.Output, StringComparison.Ordinal);

        var nothing = await Command.TryAsync(Tools.KvNode, "replay", "/nowhere");
        Assert.Equal(1, nothing.ExitCode);
        Assert.StartsWith("kvnode: no recording found in /nowhere: ", nothing.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_node_that_is_told_not_to_records_nothing()
    {
        using var cluster = await TestCluster.StartAsync(1, "--recorder-bytes", "0");

        Assert.False(Directory.Exists(RecorderOf(cluster.Nodes[0])));
    }

    private static Task<CommandResult> ReplayAsync(string directory) => Command.TryAsync(Tools.KvNode, "replay", directory);

    /// <summary>Waits for the recorders of running nodes, which write with a delay.</summary>
    private static Task ToldAsync(string directory, string story) => Eventually.Holds(
        async () =>
        {
            var replay = await ReplayAsync(directory);
            Assert.Equal((0, ""), (replay.ExitCode, replay.Error));
            return Regex.IsMatch(replay.Output, story);
        },
        $"the replay tells: {story}");

    private static async Task PutAsync(JsonClient client)
    {
        var put = $$"""{"key":"{{JsonClient.Base64("k")}}","value":"{{JsonClient.Base64(Value)}}"}""";
        await Eventually.Holds(
            async () => (await client.PostAsync("/v3/kv/put", put)).Body["header"] is not null, "a put succeeds");
    }

    /// <summary>Checks that the recording does not contain the contents of the log.</summary>
    private static void AssertNothingSecret(TestCluster cluster, string token)
    {
        foreach (var node in cluster.Nodes)
        {
            var log = ContentOf(Path.Combine(node.DataDirectory, "member", "wal"));
            Assert.Contains(Value, log, StringComparison.Ordinal);
            Assert.Contains(BcryptPrefix, log, StringComparison.Ordinal);
            var recorded = ContentOf(RecorderOf(node));
            Assert.Contains(node.Name, recorded, StringComparison.Ordinal);
            foreach (var secret in new[] { Value, Password, token.Split('.')[0], BcryptPrefix, "root" })
            {
                Assert.DoesNotContain(secret, recorded, StringComparison.Ordinal);
            }
        }
    }

    private static string RecorderOf(Node node) => Path.Combine(node.DataDirectory, "member", "recorder");

    private static string ContentOf(string directory) =>
        string.Concat(Directory.GetFiles(directory).Select(path => Encoding.Latin1.GetString(File.ReadAllBytes(path))));
}
