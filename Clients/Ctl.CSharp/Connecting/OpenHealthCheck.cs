using System.Net;
using System.Text.Json;

namespace Kv.Ctl.Connecting;

/// <summary>Checks a member through /health, which needs no login.</summary>
internal static class OpenHealthCheck
{
    /// <summary>Returns why the only endpoint of the settings is unhealthy; empty if it is healthy.</summary>
    public static async Task<string> FindProblemAsync(ClientSettings member)
    {
        var endpoint = Endpoint.Parse(member.Endpoints[0], member.HasTls);
        try
        {
            var (status, body) = await new HttpApi(member).GetAsync(endpoint, "/health");
            return status switch
            {
                HttpStatusCode.OK => "",
                HttpStatusCode.NotFound => "this port does not serve /health, so the check needs --user",
                _ => ReadReason(body) ?? $"/health returned {(int)status}",
            };
        }
        catch (CtlException problem)
        {
            return problem.Message;
        }
    }

    private static string? ReadReason(string body)
    {
        try
        {
            using var json = JsonDocument.Parse(body);
            return json.RootElement is { ValueKind: JsonValueKind.Object } root
                && root.TryGetProperty("reason", out var reason)
                && reason.ToString() is { Length: > 0 } text ? text : null;
        }
        catch (JsonException)
        {
            // A proxy can respond with its own error page.
            return null;
        }
    }
}
