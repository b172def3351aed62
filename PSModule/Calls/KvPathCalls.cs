// Reads the endpoints below /kv, which etcd does not have. Some members may not have the requested data, so this tries one member
// after the other.

using System.Collections.Generic;
using System.Threading.Tasks;
using Kv.PowerShell.Client;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Errors;
using Newtonsoft.Json;
using Newtonsoft.Json.Linq;

namespace Kv.PowerShell.Calls;

internal static class KvPathCalls
{
    private const int Ok = 200;

    /// <summary>Returns the first successful response, or null and the error of each member.</summary>
    /// <param name="client">The connection.</param>
    /// <param name="page">The page to get.</param>
    /// <param name="unsupported">The error for members without this endpoint.</param>
    /// <param name="call">The context of the request.</param>
    /// <exception cref="KvException">Every member refused, or could not be reached.</exception>
    public static async Task<(JObject? Response, string Errors)> GetFirstAsync(
        this KvClient client, Page page, string unsupported, KvCall call)
    {
        var errors = new List<string>();
        var failures = new List<KvException>();
        foreach (var (endpoint, share) in client.Each(call))
        {
            try
            {
                var (status, text) = await client.GetAsync(endpoint, page, share).ConfigureAwait(false);
                call.Verbose($"GET {endpoint.Text}{page.Path}: {text.Trim()}");
                if (status == Ok)
                {
                    return (JObject.Parse(text), string.Empty);
                }

                if (FailureOf(status) is { } code)
                {
                    var reason = ErrorIn(text) ?? $"it answers with the HTTP status {status}";
                    throw ServerError.ToException(code, $"{endpoint.Text}: {reason}.", endpoint.Text);
                }

                errors.Add($"{endpoint.Text}: {ErrorIn(text) ?? unsupported}");
            }
            catch (KvException failure)
            {
                errors.Add(failure.Message.TrimEnd('.'));
                failures.Add(failure);
            }
        }

        return failures.Count < errors.Count ? (null, string.Join("; ", errors)) : throw failures[0];
    }

    /// <summary>Returns the members that are joining. etcd has none.</summary>
    public static async Task<MemberJoin[]> JoinsAsync(this KvClient client, KvCall call)
    {
        var (response, _) = await client.GetFirstAsync(Page.Joins, "it does not support joins", call)
            .ConfigureAwait(false);
        return response?["joins"]?.ToObject<MemberJoin[]>() ?? [];
    }

    /// <summary>Returns the version of a kvnode; null for any other server.</summary>
    public static async Task<string?> KvVersionAsync(this KvClient client, KvEndpoint endpoint, KvCall call)
    {
        var (_, text) = await client.GetAsync(endpoint, Page.Version, call).ConfigureAwait(false);
        return (string?)ObjectIn(text)?["kvnode"];
    }

    /// <summary>These statuses do not say whether the member has the data.</summary>
    private static KvStatusCode? FailureOf(int status) => status switch
    {
        401 => KvStatusCode.Unauthenticated,
        403 => KvStatusCode.PermissionDenied,
        500 or 502 or 503 or 504 => KvStatusCode.Unavailable,
        _ => null,
    };

    /// <summary>Returns the error in a response; null if the response is not Kv's.</summary>
    private static string? ErrorIn(string text) => ObjectIn(text) is { } body ? (string?)body["error"] ?? text : null;

    private static JObject? ObjectIn(string text)
    {
        try
        {
            return JObject.Parse(text);
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
