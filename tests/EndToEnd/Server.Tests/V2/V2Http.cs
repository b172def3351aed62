using System.Net.Http.Headers;
using System.Text;
using Harness;

namespace ServerTests.V2;

/// <summary>A request with its target, including the query, and an optional form as the body.</summary>
internal sealed record V2Request(string Method, string Target, string? Form = null, string? ContentType = null)
{
    /// <summary>The credentials as name:password; null for none.</summary>
    public string? Credentials { get; init; }

    public override string ToString() => $"{Method} {Target}" + (Form is null ? "" : $" [{Form}]");
}

/// <summary>The part of a response that can be compared between servers.</summary>
internal sealed record V2Answer(int Status, IReadOnlyDictionary<string, string> Headers, string Body)
{
    public ulong Index => ulong.Parse(Headers["X-Etcd-Index"], System.Globalization.CultureInfo.InvariantCulture);
}

/// <summary>A v2 client that sends paths and escapes unchanged.</summary>
internal sealed class V2Http(string url) : IDisposable
{
    private static readonly string[] ComparedHeaders =
        ["X-Etcd-Index", "Content-Type", "Allow", "Location", "X-Content-Type-Options"];

    private readonly HttpClient _client = new(new SocketsHttpHandler
    {
        AllowAutoRedirect = false,
        // Closes the connection immediately when a watch is disposed, so that the server notices.
        ResponseDrainTimeout = TimeSpan.Zero,
        MaxResponseDrainSize = 0,
    })
    {
        Timeout = Eventually.TimeLimit,
    };

    public string Url { get; } = url;

    public async Task<V2Answer> SendAsync(V2Request request)
    {
        using var message = Message(request);
        using var response = await _client.SendAsync(message);
        return new V2Answer((int)response.StatusCode, HeadersOf(response), await response.Content.ReadAsStringAsync());
    }

    public Task<V2Answer> GetAsync(string target) => SendAsync(new V2Request("GET", target));

    public Task<V2Answer> PutAsync(string target, string form) => SendAsync(new V2Request("PUT", target, form));

    /// <summary>Sends a request with a streamed response, and returns when the headers have arrived.</summary>
    public async Task<HttpResponseMessage> OpenAsync(V2Request request, CancellationToken token = default)
    {
        using var message = Message(request);
        return await _client.SendAsync(message, HttpCompletionOption.ResponseHeadersRead, token);
    }

    /// <summary>The headers that must be equal on both servers, and the names of all others.</summary>
    public static IReadOnlyDictionary<string, string> HeadersOf(HttpResponseMessage response)
    {
        var found = new Dictionary<string, string>();
        foreach (var (name, values) in response.Headers.Concat(response.Content.Headers))
        {
            if (ComparedHeaders.Contains(name, StringComparer.OrdinalIgnoreCase))
            {
                found[name] = string.Join(',', values);
            }
            else if (name.StartsWith("X-", StringComparison.Ordinal))
            {
                found[name] = "present";
            }
        }

        return found;
    }

    public void Dispose() => _client.Dispose();

    private HttpRequestMessage Message(V2Request request)
    {
        var exact = new UriCreationOptions { DangerousDisablePathAndQueryCanonicalization = true };
        var message = new HttpRequestMessage(new HttpMethod(request.Method), new Uri(Url + request.Target, exact));
        if (request.Credentials is not null)
        {
            message.Headers.Authorization = new AuthenticationHeaderValue(
                "Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes(request.Credentials)));
        }

        if (request.Form is not null)
        {
            message.Content = new ByteArrayContent(Encoding.UTF8.GetBytes(request.Form));
            message.Content.Headers.ContentType =
                MediaTypeHeaderValue.Parse(request.ContentType ?? "application/x-www-form-urlencoded");
        }

        return message;
    }
}
