// Reads JSON responses: the message, and the way it was written. The fields of error bodies differ between releases, so only code
// and message are compared.
using System.Text;
using System.Text.Json;
using Google.Protobuf;
using Google.Protobuf.Reflection;

namespace Differential.Play;

internal static class JsonAnswer
{
    private static readonly JsonParser Parser = new(JsonParser.Settings.Default.WithIgnoreUnknownFields(true));

    /// <summary>Fields that the reference is too old for, or that kvnode writes like etcd 3.6.</summary>
    private static readonly HashSet<string> Passed =
        ["dbSize", "dbSizeInUse", "storageVersion", "dbSizeQuota", "downgradeInfo", "hash_revision"];

    /// <summary>Reads the response to a unary request.</summary>
    public static async Task<Answer> ReadAsync(HttpResponseMessage response, MessageDescriptor type)
    {
        var text = await response.Content.ReadAsStringAsync();
        var http = $"HTTP {(int)response.StatusCode} {response.Content.Headers.ContentType?.MediaType}";
        using var json = Parse(text);
        return response.IsSuccessStatusCode
            ? new Answer(0, "", Message(text, type), $"{http} {Shape(json.RootElement)}")
            : Error(json.RootElement, http);
    }

    /// <summary>Reads the response on one line of a stream.</summary>
    public static Answer ReadLine(string line, MessageDescriptor type)
    {
        using var json = Parse(line);
        return json.RootElement.TryGetProperty("result", out var result)
            ? new Answer(0, "", Message(result.GetRawText(), type), Shape(result))
            : Error(json.RootElement.GetProperty("error"), "in a line");
    }

    private static JsonDocument Parse(string text)
    {
        try
        {
            return JsonDocument.Parse(text);
        }
        catch (JsonException e)
        {
            throw new DifferenceException($"a response is not JSON: {text}\n{e.Message}");
        }
    }

    private static Answer Error(JsonElement body, string http) =>
        new(body.GetProperty("code").GetInt32(), body.GetProperty("message").GetString() ?? "", null, http);

    private static IMessage Message(string text, MessageDescriptor type) => Parser.Parse(text, type);

    /// <summary>The names in order and the types of values. Together with the message, this covers everything except
    /// whitespace.</summary>
    private static string Shape(JsonElement element) => element.ValueKind switch
    {
        JsonValueKind.Object => $"{{{string.Join(' ', element.EnumerateObject().Where(IsCompared).Select(Shape))}}}",
        JsonValueKind.Array => $"[{string.Join(' ', element.EnumerateArray().Select(Shape))}]",
        JsonValueKind.String => "s",
        JsonValueKind.Number => "n",
        _ => element.GetRawText(),
    };

    private static string Shape(JsonProperty property) =>
        new StringBuilder(property.Name).Append(':').Append(Shape(property.Value)).ToString();

    private static bool IsCompared(JsonProperty property) => !Passed.Contains(property.Name);
}
