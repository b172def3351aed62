using System.Management.Automation;
using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using Harness;
using Kv.Client.Core.Text;
using PSModule.Tests.Hosting;

namespace PSModule.Tests.Access;

/// <summary>A node of Kv or etcd with authentication. Tests change and inspect it through etcd's API, and use
/// the module as root.</summary>
internal sealed class AccessServer(string url) : IDisposable
{
    private static readonly string[] Names =
    [
        "anna", "no", "1.0", "null", "a: b", "#c", "it's \"q\"", "CORP\\é😀", "[x], y", "<<", "t\tab", "*",
    ];

    private static readonly byte[][] Keys =
    [
        [0], [.. "a"u8], [.. "a/"u8], [.. "a/b"u8], [.. "a/c/"u8], [.. "a0"u8], [.. "b*"u8], [.. "b?/"u8],
        [.. "b\nc\n"u8], [.. "true"u8], [.. " ~"u8], [0x62, 0xff], [0xff],
    ];

    private readonly JsonClient _json = new(url);

    public Shell Shell { get; } = new();

    public static (byte[] Key, byte[] End) RandomRange(Random random)
    {
        var (key, other) = (random.GetItems(Keys, 1)[0], random.GetItems(Keys, 1)[0]);
        return random.Next(5) switch
        {
            0 => (key, []),
            1 => (key, [0]),
            2 when KeyBytes.Compare(key, other) < 0 => (key, other),
            _ => (key, KeyBytes.PrefixEnd(key)),
        };
    }

    public async Task EnableAsync()
    {
        await PostAsync("user/add", new { name = "root", password = "p" });
        await PostAsync("role/add", new { name = "root" });
        await PostAsync("user/grant", new { user = "root", role = "root" });
        await PostAsync("enable", new { });
        _json.UseToken(await LogInAsync("root", "p"));
        var root = new PSCredential("root", new NetworkCredential("", "p").SecurePassword);
        Shell.Run("$null = Connect-KvCluster $a -Credential $b", url, root).WithoutErrors();
    }

    /// <summary>Returns null if the login is refused.</summary>
    public async Task<string?> LogInAsync(string name, string password)
    {
        using var json = new JsonClient(url);
        var reply =
            await json.PostAsync("/v3/auth/authenticate", JsonSerializer.Serialize(new { name, password }));
        return (string?)reply.Body["token"];
    }

    /// <summary>Replaces all users and roles but root, and returns the new users.</summary>
    public async Task<string[]> FillAsync(Random random)
    {
        foreach (var name in (await ListAsync("user")).Except(["root"]))
        {
            await PostAsync("user/delete", new { name });
        }

        foreach (var role in (await ListAsync("role")).Except(["root"]))
        {
            await PostAsync("role/delete", new { role });
        }

        string[] roles = [.. random.GetItems(Names, 6).Distinct()];
        foreach (var name in roles)
        {
            await PostAsync("role/add", new { name });
            for (var count = random.Next(5); count > 0; count--)
            {
                var (key, range_end) = RandomRange(random);
                var permType = random.GetItems(["READ", "WRITE", "READWRITE"], 1)[0];
                await PostAsync("role/grant", new { name, perm = new { permType, key, range_end } });
            }
        }

        string[] users = [.. random.GetItems(Names, 5).Distinct()];
        foreach (var user in users)
        {
            await PostAsync("user/add", new { name = user, password = "p" });
            foreach (var role in random.GetItems([.. roles, .. roles, "root"], random.Next(4)))
            {
                await PostAsync("user/grant", new { user, role });
            }
        }

        return users;
    }

    /// <summary>Returns a line for each user, role and right.</summary>
    public async Task<SortedSet<string>> DumpAsync()
    {
        var lines = new SortedSet<string>(StringComparer.Ordinal);
        foreach (var name in await ListAsync("user"))
        {
            var roles = (await PostAsync("user/get", new { name }))["roles"]?.AsArray() ?? [];
            lines.UnionWith([$"user {name}", .. roles.Select(role => $"user {name} has {role}")]);
        }

        foreach (var role in (await ListAsync("role")).Except(["root"]))
        {
            lines.Add($"role {role}");
            foreach (var one in (await PostAsync("role/get", new { role }))["perm"]?.AsArray() ?? [])
            {
                var rights = ((string[])["READ", "WRITE"]).Where($"{one!["permType"] ?? "READ"}".Contains);
                lines.UnionWith(
                    rights.Select(right => $"role {role} may {right} {one["key"]} {one["range_end"]}"));
            }
        }

        return lines;
    }

    /// <summary>Returns whether the server lets a login read and write a range. The write never
    /// runs.</summary>
    public async Task<(bool Reads, bool Writes)> TryAsync(string token, byte[] key, byte[] end)
    {
        using var json = new JsonClient(url);
        json.UseToken(token);
        var range = new { key, range_end = end };
        var read = await json.PostAsync("/v3/kv/range", JsonSerializer.Serialize(range));
        var write = await json.PostAsync(
            "/v3/kv/txn",
            JsonSerializer.Serialize(new { failure = new[] { new { request_delete_range = range } } }));
        return (read.Status == HttpStatusCode.OK, write.Status == HttpStatusCode.OK);
    }

    public void Dispose()
    {
        _json.Dispose();
        Shell.Dispose();
    }

    private async Task<string[]> ListAsync(string kind) =>
        [.. ((await PostAsync($"{kind}/list", new { }))[$"{kind}s"]?.AsArray() ?? [])
            .Select(name => (string)name!)];

    private async Task<JsonNode> PostAsync(string path, object request)
    {
        var reply = await _json.PostAsync($"/v3/auth/{path}", JsonSerializer.Serialize(request));
        Assert.True(reply.Status == HttpStatusCode.OK, $"{path}: {reply.Body}");
        return reply.Body;
    }
}
