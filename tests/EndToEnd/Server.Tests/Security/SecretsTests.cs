using Harness;
using Xunit;

namespace ServerTests;

/// <summary>Passwords, tokens and keys must not appear in anything that operators share, at any log level and after any
/// failure.</summary>
public sealed class SecretsTests : IDisposable
{
    private const string Password = "correct-horse";
    private const string Wrong = "battery-staple";

    private readonly string _directory = Directory.CreateTempSubdirectory("kv-secrets-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    [Trait("Tier", "interop")]
    public async Task Open_endpoints_hide_passwords_and_with_authentication_all_settings()
    {
        // The destination is a file, so the backup has a problem that names it.
        var destination = Path.Combine(_directory, "private-destination");
        await File.WriteAllTextAsync(destination, "");
        using var cluster = await TestCluster.StartAsync(
            1, "--backup-to", destination, "--initial-cluster-token=private-token", "--pre-vote", "--discovery-password", Password,
            $"--discovery-proxy=http://anna:{Password}@127.0.0.1:1");
        var node = cluster.Nodes[0];
        using var http = new HttpClient { BaseAddress = new Uri(node.ClientUrl) };
        await node.Process!.WhenLoggedAsync("backup failed");
        Assert.Contains("private-token", await ReadAsync(), StringComparison.Ordinal);
        Assert.DoesNotContain(Password, await ReadAsync() + node.Process.Log, StringComparison.Ordinal);

        await EtcdCtl.RunAsync(node.ClientUrl, "user", "add", $"root:{Password}");
        await EtcdCtl.RunAsync(node.ClientUrl, "user", "grant-role", "root", "root");
        await EtcdCtl.RunAsync(node.ClientUrl, "auth", "enable");

        var shown = await ReadAsync();
        Assert.Contains("--initial-cluster-token=***", shown, StringComparison.Ordinal);
        Assert.DoesNotMatch($"private-|{Password}", shown);

        async Task<string> ReadAsync() => await http.GetStringAsync("/debug/vars") + await http.GetStringAsync("/kv/backup");
    }

    [Fact]
    public async Task No_log_metric_variable_or_error_has_one()
    {
        const string SigningKey = "a-signing-key-of-some-length-0123456789";
        var key = Path.Combine(_directory, "jwt.key");
        await File.WriteAllTextAsync(key, SigningKey);
        foreach (var tokens in new[] { "simple", $"jwt,sign-method=HS256,priv-key={key},ttl=10m" })
        {
            using var cluster = await TestCluster.StartAsync(
                1, "--log-level", "debug", "--metrics", "extensive", "--warning-unary-request-duration", "1us", "--auth-token", tokens);
            var url = cluster.Nodes[0].ClientUrl;
            using var json = new JsonClient(url);
            var answers = new List<string>();
            await PostAsync("user/add", $$"""{"name":"root","password":"{{Password}}"}""");
            await PostAsync("user/grant", """{"user":"root","role":"root"}""");
            await PostAsync("enable", "{}");
            await PostAsync("authenticate", $$"""{"name":"root","password":"{{Wrong}}"}""");
            await PostAsync("authenticate", $$"""{"name":"{{Password}}","password":5}""");
            var token = (string)(await json.PostAsync("/v3/auth/authenticate", $$"""{"name":"root","password":"{{Password}}"}""")).Body["token"]!;
            json.UseToken(token + "x");
            await PostAsync("user/list", "{}");
            json.UseToken(token);
            await PostAsync("user/changepw", $$"""{"name":"nobody","password":"{{Wrong}}"}""");
            await PostAsync("user/get", """{"name":"root"}""");
            using var http = new HttpClient();
            var told = string.Join('\n', answers)
                + cluster.Nodes[0].Process!.Log
                + await http.GetStringAsync(url + "/metrics")
                + await http.GetStringAsync(url + "/debug/vars");

            Assert.Contains("UserList", told, StringComparison.Ordinal);
            foreach (var secret in new[] { Password, Wrong, token, SigningKey, "$2a$", "$2b$" })
            {
                Assert.DoesNotContain(secret, told, StringComparison.Ordinal);
            }

            async Task PostAsync(string path, string request) =>
                answers.Add((await json.PostAsync("/v3/auth/" + path, request)).Body.ToJsonString());
        }
    }
}
