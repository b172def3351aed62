using System.Text;
using System.Text.Json.Nodes;
using Harness;
using Xunit;

namespace Browser;

/// <summary>One member whose console allows writing, for all tests of a class. Each test uses its own keys.</summary>
public sealed class Store : IAsyncLifetime
{
    /// <summary>The number of keys per transaction.</summary>
    private const int Batch = 1_000;

    private TestCluster _cluster = null!;

    internal string Url => _cluster.Nodes[0].ClientUrl;

    internal JsonClient Api { get; private set; } = null!;

    /// <summary>The URL of a page of the console.</summary>
    internal string Page(string address) => $"{Url}/console/#/{address}";

    public async ValueTask InitializeAsync()
    {
        _cluster = await TestCluster.StartAsync(1, "--console=write", $"--max-txn-ops={Batch}", "--bcrypt-cost=4");
        Api = new JsonClient(Url);
    }

    public ValueTask DisposeAsync()
    {
        Api.Dispose();
        _cluster.Dispose();
        return ValueTask.CompletedTask;
    }

    /// <summary>Calls the API, which must succeed.</summary>
    internal async Task<JsonObject> CallAsync(string path, JsonObject request)
    {
        var (status, body) = await Api.PostAsync(path, request.ToJsonString());
        Assert.True((int)status == 200, body.ToJsonString());
        return body;
    }

    internal Task PutAsync(string key, string value) => PutAsync(Encoding.UTF8.GetBytes(key), Encoding.UTF8.GetBytes(value));

    internal Task PutAsync(byte[] key, byte[] value) => CallAsync("/v3/kv/put", new()
    {
        ["key"] = Convert.ToBase64String(key),
        ["value"] = Convert.ToBase64String(value),
    });

    /// <summary>The current value of a key; null if it does not exist.</summary>
    internal async Task<byte[]?> GetAsync(byte[] key)
    {
        var found = await CallAsync("/v3/kv/range", new() { ["key"] = Convert.ToBase64String(key) });
        return found["kvs"] is JsonArray rows ? Convert.FromBase64String((string?)rows[0]!["value"] ?? "") : null;
    }

    internal async Task<string?> GetAsync(string key) =>
        await GetAsync(Encoding.UTF8.GetBytes(key)) is { } value ? Encoding.UTF8.GetString(value) : null;

    internal Task DeleteAsync(string key) =>
        CallAsync("/v3/kv/deleterange", new() { ["key"] = JsonClient.Base64(key) });

    internal async Task<long> RevisionAsync() =>
        (await Api.PostAsync("/v3/kv/range", """{"key":"AA=="}""")).Header("revision");

    /// <summary>Writes many keys.</summary>
    internal async Task FillAsync(int count, Func<int, string> name)
    {
        foreach (var batch in Enumerable.Range(0, count).Chunk(Batch))
        {
            var puts = batch.Select(i => (JsonNode)new JsonObject
            {
                ["request_put"] = new JsonObject { ["key"] = JsonClient.Base64(name(i)), ["value"] = JsonClient.Base64($"{i}") },
            });
            var request = new JsonObject { ["success"] = new JsonArray([.. puts]) }.ToJsonString();
            // On a busy machine a request may time out. Repeating it is harmless.
            await Eventually.Holds(async () => (await Api.PostAsync("/v3/kv/txn", request)).Status == System.Net.HttpStatusCode.OK, "many puts");
        }
    }
}
