using System.Net;
using System.Text;
using System.Text.Json.Nodes;

namespace Harness;

/// <summary>The response to a JSON request.</summary>
internal sealed record JsonReply(HttpStatusCode Status, JsonObject Body)
{
    /// <summary>A 64-bit field of the header.</summary>
    public long Header(string name) => long.Parse((string)Body["header"]![name]!);
}

/// <summary>A client of one member's JSON gateway, like curl.</summary>
internal sealed class JsonClient(string url, string? authorityFile = null) : IDisposable
{
    private readonly HttpClient _http = new(TestCertificates.Trusting(authorityFile)) { BaseAddress = new Uri(url) };

    /// <summary>Encodes text for a JSON field of type bytes.</summary>
    public static string Base64(string text) => Convert.ToBase64String(Encoding.UTF8.GetBytes(text));

    /// <summary>Decodes text from a JSON field of type bytes.</summary>
    public static string Text(JsonNode? base64) => Encoding.UTF8.GetString(Convert.FromBase64String((string)base64!));

    /// <summary>Sets the token for all later requests; null for none.</summary>
    public void UseToken(string? token)
    {
        _http.DefaultRequestHeaders.Remove("Authorization");
        if (token is not null)
        {
            _http.DefaultRequestHeaders.TryAddWithoutValidation("Authorization", token);
        }
    }

    /// <summary>Posts a request that may fail.</summary>
    public async Task<JsonReply> PostAsync(string path, string json, CancellationToken token = default)
    {
        using var content = new StringContent(json, Encoding.UTF8, "application/json");
        using var response = await _http.PostAsync(new Uri(path, UriKind.Relative), content, token);
        var body = JsonNode.Parse(await response.Content.ReadAsStringAsync(token))!.AsObject();
        return new JsonReply(response.StatusCode, body);
    }

    /// <summary>Opens a stream in which each line is a JSON value.</summary>
    public async Task<StreamReader> OpenAsync(string path, string json)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, path)
        {
            Content = new StringContent(json, Encoding.UTF8, "application/json"),
        };
        var response = await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        return new StreamReader(await response.Content.ReadAsStreamAsync());
    }

    /// <summary>Reads the <c>result</c> from the next line of a stream.</summary>
    public static async Task<JsonObject> ResultAsync(StreamReader lines)
    {
        using var limit = new CancellationTokenSource(Eventually.TimeLimit);
        var line = await lines.ReadLineAsync(limit.Token) ?? throw new EndOfStreamException();
        return JsonNode.Parse(line)!["result"]!.AsObject();
    }

    /// <summary>Sends a header with all later requests, instead of its earlier value.</summary>
    public void UseHeader(string name, string value)
    {
        _http.DefaultRequestHeaders.Remove(name);
        _http.DefaultRequestHeaders.Add(name, value);
    }

    public void Dispose() => _http.Dispose();
}
