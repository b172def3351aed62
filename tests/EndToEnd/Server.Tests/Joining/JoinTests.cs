using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using Harness;
using Xunit;

namespace ServerTests.Joining;

[Trait("Tier", "faults")]
public sealed class JoinTests
{
    [Fact]
    [Trait("Tier", "ci")]
    public async Task A_static_cluster_with_its_own_certificates_adopts_joining_and_reports_the_progress()
    {
        using var hosts = new JoiningHosts(2);
        using var authority = new TestCertificates(hosts.PathOf(""));
        var issued = authority.IssueNode("peer");
        using var http = new HttpClient { BaseAddress = new Uri(ClientUrl(0)) };
        string[] original = ["--initial-cluster", $"n0=https://{hosts.List(0)}", "--audit-log", hosts.PathOf("audit")];
        string[] join = ["--join", hosts.List(0, 1)];

        using var before = Start(0, original);
        await before.WhenReadyAsync();
        using var learner = Start(1, join);
        await learner.WhenLoggedAsync("the leader was not started with --join");
        before.Kill();
        using var after = Start(0, [.. original, .. join]);
        await learner.WhenLoggedAsync("waiting for promotion");
        learner.Kill();
        await after.WhenReadyAsync();

        await Eventually.Holds(() => HasStageAsync("connecting"), "a disconnected learner");
        var id = ulong.Parse((string)(await JoinsAsync()).Single()!["id"]!);
        Assert.Contains("\"isJoining\":true", await http.GetStringAsync(new Uri("/console/api/cluster", UriKind.Relative)), StringComparison.Ordinal);
        using var resumed = Start(1, join);
        await Eventually.Holds(() => HasStageAsync("promotion"), "a learner that has caught up");
        await resumed.WhenReadyAsync();
        await Eventually.Holds(async () => (await JoinsAsync()).Count == 0, "the end of the join");
        await Eventually.Holds(() => Audited().Length == 2, "the audit log");
        Assert.Equal([$"n1 Join/MemberAdd {id:x}", $"n1 Join/MemberPromote {id:x}"], Audited());

        string ClientUrl(int host) => hosts.ClientUrl(host).Replace("https", "http", StringComparison.Ordinal);

        ServerProcess Start(int host, string[] more) => ServerProcess.Start(Tools.KvNode,
        [
            "--name", $"n{host}", "--data-dir", hosts.PathOf($"n{host}"), "--listen-client-urls", ClientUrl(host), "--advertise-client-urls", ClientUrl(host),
            "--listen-peer-urls", $"https://{hosts.List(host)}", "--initial-advertise-peer-urls", $"https://{hosts.List(host)}", Elections.Rare,
            "--peer-cert-file", issued.Certificate, "--peer-key-file", issued.Key, "--peer-trusted-ca-file", authority.AuthorityFile, .. more,
        ]);

        async Task<JsonArray> JoinsAsync() => JsonNode.Parse(await http.GetStringAsync(new Uri("/kv/joins", UriKind.Relative)))!["joins"]!.AsArray();

        async Task<bool> HasStageAsync(string stage) => (await JoinsAsync()).Any(join => (string?)join!["stage"] == stage);

        string[] Audited() =>
        [
            .. File.ReadAllLines(hosts.PathOf("audit")).Select(line => JsonNode.Parse(line)!).Where(line => (string?)line["result"] == "OK")
                .Select(line => $"{line["client"]} {line["rpc"]} {line["member"]}"),
        ];
    }

    [Fact]
    public async Task A_node_whose_client_port_is_taken_exits_before_it_joins()
    {
        using var hosts = await JoiningHosts.CreateAsync(1);
        using var other = new TcpListener(IPAddress.Loopback, new Uri(hosts.ClientUrl(0)).Port);
        other.Start();

        var node = hosts.Start(0, [0]);

        Assert.Equal(1, await node.WhenExitedAsync());
        Assert.Contains($"cannot listen on {hosts.ClientUrl(0)}", node.Log, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Needs", "linux")]
    public async Task A_learner_that_was_added_by_hand_stays_one_even_after_losing_its_data()
    {
        using var hosts = await JoiningHosts.CreateAsync(2);
        hosts.Start(0, [0]);
        await hosts.InitAsync(0);
        await hosts.AsRootAsync(0, "member", "add", "reader", "--learner", "--peer-urls", $"https://{hosts.List(1)}");

        var (first, firstId) = await StartLearnerAsync();
        first.Kill();
        Directory.Delete(hosts.PathOf("n1"), recursive: true);
        var (second, secondId) = await StartLearnerAsync();
        Assert.NotEqual(firstId, secondId);

        await hosts.AsRootAsync(0, "member", "remove", secondId);
        Assert.Equal(0, await second.WhenExitedAsync());
        Assert.Contains($"to join the cluster again as a new member, move {hosts.PathOf("n1")} away", second.Log, StringComparison.Ordinal);

        async Task<(ServerProcess, string)> StartLearnerAsync()
        {
            var learner = hosts.Start(1, [0]);
            await learner.WhenReadyAsync();
            Assert.Equal(HttpStatusCode.ServiceUnavailable, await hosts.ProbeAsync(1, "/readyz"));
            var line = Assert.Single((await hosts.AsRootAsync(0, "member", "list")).Split('\n'), line => line.Contains(hosts.List(1), StringComparison.Ordinal));
            Assert.EndsWith("true", line, StringComparison.Ordinal);
            return (learner, line.Split(',')[0]);
        }
    }
}
