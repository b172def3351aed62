using System.Net;
using Harness;
using Xunit;

namespace ServerTests;

[Trait("Tier", "faults")]
public sealed class EndedLoginTests
{
    private static readonly string Watch =
        $$$"""{"create_request":{"key":"{{{JsonClient.Base64("app/k")}}}"}}""";

    private static readonly string Observe = $$"""{"name":"{{JsonClient.Base64("app")}}"}""";

    [Theory]
    [InlineData("/v3/auth/user/changepw", "invalid auth token")]
    [InlineData("/console/api/signout", "the user has signed out")]
    [Trait("Tier", "ci")]
    public async Task A_watch_and_an_observer_end_with_their_login(string ending, string reason)
    {
        using var cluster = await StartAsync();
        using var anna = await LogInAsync(cluster, "anna");
        using var root = await LogInAsync(cluster, "root");
        using var watch = await anna.OpenAsync("/v3/watch", Watch);
        using var observer = await anna.OpenAsync("/v3/election/observe", Observe);
        using var other = await root.OpenAsync("/v3/watch", Watch);
        await Task.WhenAll(new[] { watch, observer, other }.Select(JsonClient.ResultAsync));

        var ended = await anna.PostAsync(ending, """{"name":"anna","password":"new"}""");
        Assert.Equal(HttpStatusCode.OK, ended.Status);

        // An idle watch reports its position first, from which a client resumes after a new login.
        Assert.Null((await JsonClient.ResultAsync(watch))["events"]);
        var canceled = await JsonClient.ResultAsync(watch);
        Assert.EndsWith(reason, (string?)canceled["cancel_reason"], StringComparison.Ordinal);
        await AsRootAsync(cluster, "put app/k secret");
        var line = await observer.ReadLineAsync().WaitAsync(Eventually.TimeLimit);
        Assert.Contains(reason, line, StringComparison.Ordinal);
        Assert.Equal("secret", await NextValueAsync(other));
    }

    [Fact]
    public async Task A_watch_outlives_a_token_that_has_expired()
    {
        using var cluster = await StartAsync("--auth-token-ttl=5");
        using var anna = await LogInAsync(cluster, "anna");
        using var watch = await anna.OpenAsync("/v3/watch", Watch);
        await JsonClient.ResultAsync(watch);

        // Each use renews a token, so a test cannot poll for its expiry.
        await Task.Delay(TimeSpan.FromSeconds(6));
        var refused = await anna.PostAsync("/v3/kv/range", """{"key":"YQ=="}""");
        Assert.Equal(HttpStatusCode.Unauthorized, refused.Status);
        await AsRootAsync(cluster, "user add bob:pw", "put app/k later");

        Assert.Equal("later", await NextValueAsync(watch));
    }

    private static async Task<TestCluster> StartAsync(params string[] flags)
    {
        var cluster = await TestCluster.StartAsync(1, ["--bcrypt-cost=4", .. flags]);
        await AsRootAsync(
            cluster, "user add root:pw", "user add anna:pw", "user grant-role anna root", "put app/k first",
            "auth enable");
        return cluster;
    }

    private static async Task<JsonClient> LogInAsync(TestCluster cluster, string user)
    {
        var client = new JsonClient(cluster.Endpoints);
        var request = $$"""{"name":"{{user}}","password":"pw"}""";
        var login = await client.PostAsync("/v3/auth/authenticate", request);
        client.UseToken((string?)login.Body["token"]);
        return client;
    }

    private static async Task<string> NextValueAsync(StreamReader watch) =>
        JsonClient.Text((await JsonClient.ResultAsync(watch))["events"]![0]!["kv"]!["value"]);

    private static async Task AsRootAsync(TestCluster cluster, params string[] commands)
    {
        foreach (var command in commands)
        {
            await KvCtl.RunAsync(
                ["--endpoints", cluster.Endpoints, "--user", "root:pw", .. command.Split(' ')]);
        }
    }
}
