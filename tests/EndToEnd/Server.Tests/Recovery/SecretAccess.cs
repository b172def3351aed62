using System.Net;
using System.Text.Json.Nodes;
using Harness;
using Xunit;

namespace ServerTests.Recovery;

/// <summary>Writes and reads secrets through the JSON API.</summary>
internal static class SecretAccess
{
    /// <returns>The revision of the write.</returns>
    public static async Task<long> PutAsync(string url, string key, string text)
    {
        using var client = new JsonClient(url);
        return await PutAsync(client, key, text);
    }

    /// <returns>The revision of the write.</returns>
    public static async Task<long> PutAsync(JsonClient client, string key, string text)
    {
        var (name, value) = (JsonClient.Base64(key), JsonClient.Base64(text));
        var secret = $$"""{"key":"{{name}}","value":"{{value}}","type":"text"}""";
        var stored = await CallAsync(client, "secrets/store", $$"""{"secrets":[{{secret}}]}""");
        var put = await CallAsync(
            client, "kv/put", $$"""{"key":"{{name}}","value":"{{stored["references"]![0]}}"}""");
        return long.Parse((string)put["header"]!["revision"]!);
    }

    /// <summary>Returns the origin and the readers of a secret.</summary>
    public static async Task<JsonNode> DescribeAsync(string url, string key)
    {
        using var client = new JsonClient(url);
        var reply = await CallAsync(client, "secrets/list", $$"""{"key":"{{JsonClient.Base64(key)}}"}""");
        return reply["secrets"]![0]!;
    }

    /// <summary>Returns null for a secret that has lost its value.</summary>
    public static async Task<string?> ReadAsync(string url, string key)
    {
        using var client = new JsonClient(url);
        var reply = await CallAsync(client, "secrets/read", $$"""{"keys":["{{JsonClient.Base64(key)}}"]}""");
        var secret = reply["secrets"]![0]!;
        return (bool?)secret["is_lost"] == true ? null : JsonClient.Text(secret["value"]);
    }

    private static async Task<JsonObject> CallAsync(JsonClient client, string path, string body)
    {
        var reply = await client.PostAsync("/v3/" + path, body);
        Assert.True(reply.Status == HttpStatusCode.OK, $"{path}: {reply.Body.ToJsonString()}");
        return reply.Body;
    }
}
