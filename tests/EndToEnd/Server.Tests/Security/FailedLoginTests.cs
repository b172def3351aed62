using System.Net;
using System.Net.Http.Headers;
using Harness;
using Xunit;

namespace ServerTests;

public sealed class FailedLoginTests
{
    [Fact]
    public async Task Failed_logins_through_every_API_are_counted_and_logged_and_lock_nobody_out()
    {
        // The debug lines describe each call as the warning about a slow call does.
        using var cluster =
            await TestCluster.StartAsync(1, "--bcrypt-cost=4", "--enable-v2", "--log-level=debug");
        var node = cluster.Nodes[0].Process!;
        string[] endpoints = ["--endpoints", cluster.Endpoints];
        await KvCtl.RunAsync([.. endpoints, "user", "add", "root:correct"]);
        await KvCtl.RunAsync([.. endpoints, "auth", "enable"]);
        using var http = new HttpClient { BaseAddress = new Uri(cluster.Endpoints) };
        using var console = new JsonClient(cluster.Endpoints);

        await console.PostAsync("/v3/auth/authenticate", """{"name":"misplaced-secret","password":"x"}""");
        await node.WhenLoggedAsync("failed: unknown user");
        await KvCtl.TryAsync([.. endpoints, "--user", "root:guess", "get", "key"]);
        await node.WhenLoggedAsync("failed: wrong password for user \"root\"");
        var guess = Convert.ToBase64String("root:guess"u8);
        http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Basic", guess);
        for (var i = 0; i < 4; i++)
        {
            using var refusal = await http.DeleteAsync(new Uri("/v2/members/1", UriKind.Relative));
            Assert.Equal(HttpStatusCode.Unauthorized, refusal.StatusCode);
        }

        await KvCtl.RunAsync([.. endpoints, "--user", "root:correct", "put", "key", "value"]);
        var metrics = await http.GetStringAsync(new Uri("/metrics", UriKind.Relative));
        Assert.Contains("\nkv_login_failures_total 6\n", metrics, StringComparison.Ordinal);
        Assert.Contains("login from 127.0.0.1:", node.Log, StringComparison.Ordinal);
        await node.WhenLoggedAsync("etcdserverpb.KV/Put");
        Assert.DoesNotMatch("misplaced-secret|guess", node.Log);
    }
}
