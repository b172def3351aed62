using System.Net;
using System.Text.Json.Nodes;

namespace Harness;

/// <summary>Calls the service Changes of one member as JSON.</summary>
internal sealed class ChangeClient(string url, string? authorityFile = null) : IDisposable
{
    private readonly HttpClient _http = new(TestCertificates.Trusting(authorityFile))
    {
        BaseAddress = new Uri(url),
        Timeout = Eventually.TimeLimit,
    };

    public static string KeyOf(string prefix, int number) => $"{prefix}{number:d6}";

    /// <summary>Returns a request with a new id that gives many keys the same value. It may be
    /// large.</summary>
    public static string Puts(string prefix, int count, string value)
    {
        var encoded = JsonClient.Base64(value);
        var puts = Enumerable.Range(0, count).Select(i => JsonClient.Base64(KeyOf(prefix, i)))
            .Select(key => $$$"""{"request_put":{"key":"{{{key}}}","value":"{{{encoded}}}"}}""");
        var id = Convert.ToBase64String(Guid.NewGuid().ToByteArray());
        return $$$"""{"id":"{{{id}}}","allow_large":true,"txn":{"success":[{{{string.Join(',', puts)}}}]}}""";
    }

    /// <summary>Logs in; all later calls use this user.</summary>
    public async Task LogInAsync(string name, string password)
    {
        var login = new JsonObject { ["name"] = name, ["password"] = password };
        var reply = await PostAsync("/v3/auth/authenticate", login.ToJsonString(), comment: null, default);
        _http.DefaultRequestHeaders.Remove("Authorization");
        _http.DefaultRequestHeaders.TryAddWithoutValidation("Authorization", (string)reply.Body["token"]!);
    }

    public Task<JsonReply> TryApplyAsync(
        string change, string? comment = null, CancellationToken token = default) =>
        PostAsync("/v3/changes/apply", change, comment, token);

    /// <summary>Repeats a change until its outcome is known, and returns its revision.</summary>
    public async Task<long> ApplyAsync(string change, string? comment = null)
    {
        JsonReply reply = null!;
        await Eventually.Holds(
            async () => (reply = await TryApplyAsync(change, comment)).Status is HttpStatusCode.OK,
            "the change is applied");
        return reply.Header("revision");
    }

    /// <summary>Returns the revisions of a key, newest first.</summary>
    public async Task<ListedChange[]> ListAsync(string key)
    {
        var request = $$"""{"key":"{{JsonClient.Base64(key)}}"}""";
        var reply = await PostAsync("/v3/changes/list", request, comment: null, default);
        if (reply.Status != HttpStatusCode.OK)
        {
            throw new InvalidOperationException(reply.Body.ToJsonString());
        }

        return [.. (reply.Body["changes"]?.AsArray() ?? []).Select(change => ListedChange.Of(change!))];
    }

    public void Dispose() => _http.Dispose();

    private async Task<JsonReply> PostAsync(
        string path, string json, string? comment, CancellationToken token)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, path);
        request.Content = new StringContent(json);
        if (comment is not null)
        {
            request.Headers.Add("Kv-Comment", Uri.EscapeDataString(comment));
        }

        using var response = await _http.SendAsync(request, token);
        var body = await response.Content.ReadAsStringAsync(token);
        return new(response.StatusCode, JsonNode.Parse(body)!.AsObject());
    }
}

/// <summary>A revision and its record.</summary>
internal sealed record ListedChange(long Revision, long Time, string User, string Principal, string Comment)
{
    public static ListedChange Of(JsonNode change) => new(
        long.Parse((string)change["revision"]!),
        long.Parse((string?)change["time"] ?? "0"),
        (string?)change["user"] ?? "",
        (string?)change["principal"] ?? "",
        (string?)change["comment"] ?? "");
}
