using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Nodes;
using Harness;
using Microsoft.Playwright;
using Xunit;

namespace Browser;

/// <summary>Three members with TLS and signed tokens. The user anna has two roles that overlap in
/// <c>app/</c>, and may also change <c>web/</c>.</summary>
public sealed class Team : IAsyncLifetime
{
    private const string Password = "secret";

    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("kv-browser-");
    private string _authority = "";

    internal TestCluster Cluster { get; private set; } = null!;

    public async ValueTask InitializeAsync()
    {
        using var authority = new TestCertificates(_directory.FullName);
        var issued = authority.IssueNode("node");
        var secret = Path.Combine(_directory.FullName, "tokens.key");
        await File.WriteAllTextAsync(secret, RandomNumberGenerator.GetHexString(64));
        _authority = authority.AuthorityFile;
        Cluster = TestCluster.PlanSecure(
            3, "--cert-file", issued.Certificate, "--key-file", issued.Key,
            "--peer-cert-file", issued.Certificate, "--peer-key-file", issued.Key,
            "--peer-trusted-ca-file", _authority, "--bcrypt-cost=4",
            $"--auth-token=jwt,sign-method=HS256,priv-key={secret},ttl=1h");
        await Cluster.StartAllAsync();

        using var api = new JsonClient(Cluster.Nodes[0].ClientUrl, _authority);
        await SendAsync(api, "auth/user/add", new { name = "root", password = Password });
        await SendAsync(api, "auth/user/grant", new { user = "root", role = "root" });
        await SendAsync(api, "auth/user/add", new { name = "anna", password = Password });
        foreach (var (role, folder) in new[] { ("web", "web"), ("app", "app"), ("also-app", "app") })
        {
            var (key, end) = (JsonClient.Base64(folder + "/"), JsonClient.Base64(folder + "0"));
            await SendAsync(api, "auth/role/add", new { name = role });
            var perm = new { permType = "READWRITE", key, range_end = end };
            await SendAsync(api, "auth/role/grant", new { name = role, perm });
            await SendAsync(api, "auth/user/grant", new { user = "anna", role });
        }

        await SendAsync(api, "auth/enable", new { });
        await WhenAppliedAsync();
    }

    public ValueTask DisposeAsync()
    {
        Cluster.Dispose();
        _directory.Delete(recursive: true);
        return ValueTask.CompletedTask;
    }

    internal static async Task SignInAsync(IPage page, string user)
    {
        await page.GetByRole(AriaRole.Textbox, new() { Name = "User" }).FillAsync(user);
        await page.GetByLabel("Password").FillAsync(Password);
        await page.Keyboard.PressAsync("Enter");
        await Assertions.Expect(page.GetByRole(AriaRole.Button, new() { Name = "Sign out" }))
            .ToBeVisibleAsync();
    }

    /// <summary>Opens a page of a member's console in a browser of its own, and signs in.</summary>
    internal Task VisitAsync(
        string user, int member, string address, Func<IPage, Task> look, params string[] expected) =>
        Chromium.VisitAsync(
            $"{Cluster.Nodes[member].ClientUrl}/console/#/{address}",
            async page =>
            {
                await SignInAsync(page, user);
                await look(page);
            },
            expected: expected);

    internal JsonClient Connect(int member, string? token)
    {
        var api = new JsonClient(Cluster.Nodes[member].ClientUrl, _authority);
        api.UseToken(token);
        return api;
    }

    /// <summary>Calls the API of the first member as root, which must succeed.</summary>
    internal async Task<JsonObject> CallAsync(string path, object request)
    {
        using var api = await LogInAsync("root");
        return await SendAsync(api, path, request);
    }

    /// <summary>A login is a log entry, so the member has then applied all earlier changes.</summary>
    internal async Task WhenAppliedAsync()
    {
        for (var member = 0; member < Cluster.Nodes.Length; member++)
        {
            (await LogInAsync("root", member)).Dispose();
        }
    }

    internal async Task<JsonClient> LogInAsync(string name, int member = 0)
    {
        var api = new JsonClient(Cluster.Nodes[member].ClientUrl, _authority);
        var login = await SendAsync(api, "auth/authenticate", new { name, password = Password });
        api.UseToken((string?)login["token"]);
        return api;
    }

    internal Task PutAsync(string key, string value, long lease = 0) =>
        CallAsync("kv/put", new { key = JsonClient.Base64(key), value = JsonClient.Base64(value), lease });

    /// <summary>Writes the same value to keys in one revision, and returns that revision.</summary>
    internal async Task<long> ChangeAsync(string user, string comment, string value, params string[] keys)
    {
        using var api = await LogInAsync(user);
        api.UseHeader("kv-comment", Uri.EscapeDataString(comment));
        var success = keys.Select(key =>
            new { request_put = new { key = JsonClient.Base64(key), value = JsonClient.Base64(value) } });
        var response = await SendAsync(api, "kv/txn", new { success });
        return long.Parse((string)response["header"]!["revision"]!);
    }

    internal async Task<string?> ReadAsync(string key) =>
        await GetAsync(key) is { } row ? JsonClient.Text(row["value"]) : null;

    /// <summary>Returns the row of a key; null if the key does not exist.</summary>
    internal async Task<JsonNode?> GetAsync(string key) =>
        (await CallAsync("kv/range", new { key = JsonClient.Base64(key) }))["kvs"]?[0];

    private static async Task<JsonObject> SendAsync(JsonClient api, string path, object request)
    {
        var (status, body) = await api.PostAsync($"/v3/{path}", JsonSerializer.Serialize(request));
        Assert.True((int)status == 200, $"{path}: {body}");
        return body;
    }
}
