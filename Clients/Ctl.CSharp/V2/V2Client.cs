using System.Net;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Kv.Ctl.Connecting;

namespace Kv.Ctl.V2;

/// <summary>Requests of the v2 API. Each goes to the first endpoint that accepts a connection.</summary>
internal sealed class V2Client(ClientSettings settings) : IDisposable
{
    private readonly List<(Endpoint Endpoint, HttpClient Http)> _members =
        [.. from endpoint in CtlException.Parse(settings.ParseEndpoints)
            select (endpoint, Connector.CreateHttpClient(settings, endpoint))];

    public ClientSettings Settings => settings;

    private string Login =>
        Convert.ToBase64String(Encoding.UTF8.GetBytes($"{settings.User}:{settings.Password}"));

    /// <summary>The index of the store in the latest response.</summary>
    public string Index { get; private set; } = "0";

    /// <summary>Sends a request and returns the body, which may be empty.</summary>
    /// <param name="target">Path and query.</param>
    /// <param name="content">Creates the body; null for none.</param>
    /// <param name="isWatch">Whether the response may take any time.</param>
    /// <exception cref="V2Exception">The server refused the request.</exception>
    /// <exception cref="CtlException">No endpoint can be reached.</exception>
    public async Task<JsonNode?> SendAsync(HttpMethod method, string target, Func<HttpContent>? content = null, bool isWatch = false)
    {
        using var limit = new CancellationTokenSource(isWatch ? Timeout.InfiniteTimeSpan : settings.CommandTimeout);
        var failures = new List<string>();
        foreach (var (endpoint, http) in _members)
        {
            using var request = new HttpRequestMessage(method, new Uri(endpoint.Url, target)) { Content = content?.Invoke() };
            request.Headers.Authorization = settings.User.Length > 0 ? new("Basic", Login) : null;
            try
            {
                using var response = await http.SendAsync(request, limit.Token);
                var text = await response.Content.ReadAsStringAsync(limit.Token);
                Index = response.Headers.TryGetValues("X-Etcd-Index", out var values) ? values.First() : "0";
                return response.IsSuccessStatusCode ? Parse(text) : throw new V2Exception(response.StatusCode, Parse(text), text.Trim());
            }
            catch (HttpRequestException problem)
            {
                failures.Add($"{endpoint.Text}: {problem.GetBaseException().Message}");
                if (method != HttpMethod.Get && problem.HttpRequestError
                    is not (HttpRequestError.ConnectionError or HttpRequestError.NameResolutionError or HttpRequestError.SecureConnectionError))
                {
                    failures[^1] += KvOutcomeUnknownException.Hint;
                    break;
                }
            }
            catch (OperationCanceledException) when (!limit.IsCancellationRequested)
            {
                failures.Add($"{endpoint.Text}: no connection within {settings.DialTimeout.TotalSeconds:0.#} s");
            }
            catch (OperationCanceledException)
            {
                failures.Add($"{endpoint.Text}: no response within {settings.CommandTimeout.TotalSeconds:0.#} s");
                break;
            }
        }

        throw new CtlException(ExitCode.BadConnection, string.Join("; ", failures));
    }

    /// <summary>Returns a function that creates a body in JSON.</summary>
    public static Func<HttpContent> Json(JsonNode body) => () => new StringContent(body.ToJsonString(), Encoding.UTF8, "application/json");

    public void Dispose() => _members.ForEach(member => member.Http.Dispose());

    private static JsonNode? Parse(string text)
    {
        try
        {
            return text.Length == 0 ? null : JsonNode.Parse(text);
        }
        catch (JsonException)
        {
            return null;
        }
    }
}

/// <summary>An error response of the v2 API.</summary>
internal sealed class V2Exception(HttpStatusCode status, JsonNode? body, string text) : Exception(Describe(status, body, text))
{
    public HttpStatusCode Status => status;

    private static string Describe(HttpStatusCode status, JsonNode? body, string text) =>
        body is JsonObject error && error.ContainsKey("errorCode")
            ? $"{error["errorCode"]}: {error["message"]} ({error["cause"]}) [{error["index"]}]"
            : body is JsonObject other && other["message"] is { } message ? message.ToString()
            : status == HttpStatusCode.NotFound && text == "404 page not found"
                ? $"{text}: the server does not serve the v2 API; start it with --enable-v2, or use a v3 command with --endpoints"
            : text.Length > 0 ? text : $"{(int)status}";
}
