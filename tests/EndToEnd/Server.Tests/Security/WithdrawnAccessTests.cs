using Harness;
using Xunit;

namespace ServerTests;

public sealed class WithdrawnAccessTests
{
    [Theory]
    [InlineData("user delete anna")]
    [InlineData("role revoke-permission reader app/ --prefix")]
    public async Task A_watch_and_an_observer_end_with_their_permission(string withdrawal)
    {
        using var cluster = await TestCluster.StartAsync(1, "--bcrypt-cost=4");
        using var anna = new JsonClient(cluster.Endpoints);
        var (key, name) = (JsonClient.Base64("app/k"), JsonClient.Base64("app"));
        var create = $$$"""{"create_request":{"key":"{{{key}}}"}}""";
        using var anonymous = await anna.OpenAsync("/v3/watch", create);
        await JsonClient.ResultAsync(anonymous);
        await AsRootAsync(
            "user add root:pw", "user add anna:pw", "role add reader", "role grant-permission reader read app/ --prefix", "user grant-role anna reader",
            "put app/k first", "auth enable");
        await JsonClient.ResultAsync(anonymous);
        Assert.EndsWith("user name is empty", (string?)(await JsonClient.ResultAsync(anonymous))["cancel_reason"], StringComparison.Ordinal);

        anna.UseToken((string?)(await anna.PostAsync("/v3/auth/authenticate", """{"name":"anna","password":"pw"}""")).Body["token"]);
        using var watch = await anna.OpenAsync("/v3/watch", create);
        using var observer = await anna.OpenAsync("/v3/election/observe", $$"""{"name":"{{name}}"}""");
        await Task.WhenAll(JsonClient.ResultAsync(watch), JsonClient.ResultAsync(observer));
        await AsRootAsync("role add unrelated", "put app/k allowed");
        Assert.Equal("allowed", JsonClient.Text((await JsonClient.ResultAsync(watch))["events"]![0]!["kv"]!["value"]));
        Assert.Equal("allowed", JsonClient.Text((await JsonClient.ResultAsync(observer))["kv"]!["value"]));

        await AsRootAsync(withdrawal);
        Assert.EndsWith("permission denied", (string?)(await JsonClient.ResultAsync(watch))["cancel_reason"], StringComparison.Ordinal);
        await AsRootAsync("put app/k secret");
        Assert.Contains("permission denied", await observer.ReadLineAsync().WaitAsync(Eventually.TimeLimit), StringComparison.Ordinal);

        async Task AsRootAsync(params string[] commands)
        {
            foreach (var command in commands)
            {
                await KvCtl.RunAsync(
                    ["--endpoints", cluster.Endpoints, "--user", "root:pw", .. command.Split(' ')]);
            }
        }
    }
}
