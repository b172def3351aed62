using System.Text.Json;

namespace Kv.Node.Api.Identity;

/// <summary>The job, pod or domain account behind a login, for the audit log.</summary>
internal sealed record Workload(
    string? Issuer, string? Subject, string? Repository, string? Run, string? Principal = null)
{
    private const int AuthorLengthMax = 512;

    /// <summary>The name in the records of this caller's revisions. Every write carries it.</summary>
    public string Author { get; } = Shorten(Principal ?? Subject ?? "");

    public static Workload OfPrincipal(string principal) => new(null, null, null, null, principal);

    private static string Shorten(string name) => name[..Math.Min(name.Length, AuthorLengthMax)];
}

/// <summary>The properties of a JSON object, and what the platforms mean by them.</summary>
internal readonly struct Claims(JsonElement json)
{
    /// <summary>Shorter than any signed token with an issuer, an audience and an expiry.</summary>
    private const int QuotedMax = 150;

    public Workload Workload => new(
        this["iss"], this["sub"], this["repository"] ?? this["project_path"] ?? this["rpo_uri"],
        this["run_id"] ?? this["pipeline_id"] ?? Inside("kubernetes.io").Inside("pod")["name"]);

    /// <summary>True if the token says so. A job that a pull request has started indirectly does
    /// not.</summary>
    public bool IsOfPullRequest =>
        this["event_name"]?.Split('_') is ["pull", "request", ..] or ["merge", "group"]
        || this["pipeline_source"] is "merge_request_event" or "external_pull_request_event"
        || Ref?.Split('/') is ["refs", "pull" or "merge-requests", ..];

    private string? Ref => this["rpo_ref"] ?? this["ref_path"] ?? this["ref"];

    /// <summary>Returns null unless the claim is text, a number or a Boolean.</summary>
    public string? this[string name] => TextOf(Find(name));

    public static Claims Parse(string text) => new(JsonElement.Parse(text));

    /// <summary>Makes a stranger's text safe for the log.</summary>
    public static string Quote(string? text)
    {
        if (text is null)
        {
            return "(none)";
        }

        var letters = text.Take(QuotedMax).Select(one => char.IsControl(one) || one == '"' ? '?' : one);
        return $"\"{string.Concat(letters)}{(text.Length > QuotedMax ? "..." : "")}\"";
    }

    /// <summary>Describes the first claim that fails a rule; null if all match. Of a list, one item
    /// must.</summary>
    public string? FindMismatch(ClaimRule[] rule)
    {
        foreach (var (name, allowed) in rule)
        {
            var claim = Find(name);
            JsonElement[] items = claim.ValueKind == JsonValueKind.Array
                ? [.. claim.EnumerateArray()]
                : [claim];
            var values = items.Select(TextOf).OfType<string>().ToList();
            if (!values.Exists(allowed.Contains))
            {
                return $"{name} is {Quote(values.Count > 0 ? string.Join(", ", values) : null)}";
            }
        }

        return null;
    }

    private static string? TextOf(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.String => value.GetString(),
        JsonValueKind.Number or JsonValueKind.True or JsonValueKind.False => value.GetRawText(),
        _ => null,
    };

    private Claims Inside(string name) => new(Find(name));

    private JsonElement Find(string name) =>
        json.ValueKind == JsonValueKind.Object && json.TryGetProperty(name, out var value) ? value : default;
}
