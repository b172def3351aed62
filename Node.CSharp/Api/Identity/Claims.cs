using System.Text.Json;

namespace Kv.Node.Api.Identity;

/// <summary>The job or pod behind a login, for the audit log.</summary>
internal sealed record Workload(string? Issuer, string? Subject, string? Repository, string? Run);

/// <summary>The properties of a JSON object, and what the platforms mean by them.</summary>
internal readonly struct Claims(JsonElement json)
{
    /// <summary>Shorter than any signed token with an issuer, an audience and an expiry.</summary>
    private const int QuotedMax = 150;

    public Workload Workload => new(
        this["iss"], this["sub"], this["repository"] ?? this["project_path"] ?? this["rpo_uri"],
        this["run_id"] ?? this["pipeline_id"] ?? Inside("kubernetes.io").Inside("pod")["name"]);

    public bool IsOfPullRequest => this["event_name"]?.Split('_') is ["pull", "request", ..] or ["merge", "group"]
        || this["pipeline_source"] is "merge_request_event" or "external_pull_request_event"
        || (this["rpo_ref"] ?? this["ref_path"] ?? this["ref"])?.Split('/') is ["refs", "pull" or "merge-requests", ..];

    /// <summary>Returns null unless the claim is text, a number or a Boolean.</summary>
    public string? this[string name] => Find(name) switch
    {
        { ValueKind: JsonValueKind.String } text => text.GetString(),
        { ValueKind: JsonValueKind.Number or JsonValueKind.True or JsonValueKind.False } plain => plain.GetRawText(),
        _ => null,
    };

    public static Claims Parse(string text) => new(JsonElement.Parse(text));

    /// <summary>Makes a stranger's text safe for the log.</summary>
    public static string Quote(string? text) => text is null
        ? "(none)"
        : $"\"{string.Concat(text.Take(QuotedMax).Select(one => char.IsControl(one) || one == '"' ? '?' : one))}{(text.Length > QuotedMax ? "..." : "")}\"";

    /// <summary>Describes the first claim that fails a rule; null if all match.</summary>
    public string? FindMismatch(ClaimRule[] rule)
    {
        foreach (var (name, values) in rule)
        {
            if (this[name] is not { } value || !values.Contains(value))
            {
                return $"{name} is {Quote(this[name])}";
            }
        }

        return null;
    }

    private Claims Inside(string name) => new(Find(name));

    private JsonElement Find(string name) => json.ValueKind == JsonValueKind.Object && json.TryGetProperty(name, out var value) ? value : default;
}
