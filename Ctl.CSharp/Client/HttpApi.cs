using System.Globalization;
using System.Net;
using System.Text.Json;
using Kv.Node.Net;

namespace Kv.Ctl.Client;

/// <summary>HTTP requests to the client port, for functions that gRPC lacks.</summary>
internal sealed class HttpApi : IDisposable
{
    private readonly HttpClient _http;

    public HttpApi(ClientSettings settings)
    {
        var handler = new SocketsHttpHandler { UseProxy = false, AllowAutoRedirect = true, ConnectTimeout = settings.DialTimeout };
        OutboundTls.Configure(
            handler.SslOptions, settings.AuthorityFile, settings.CertificateFile, settings.KeyFile, settings.IsUnchecked);
        _http = new HttpClient(handler) { Timeout = Timeout.InfiniteTimeSpan };
    }

    /// <exception cref="CtlException">The endpoint cannot be reached.</exception>
    public async Task<(HttpStatusCode Status, string Body)> GetAsync(Endpoint endpoint, string path)
    {
        try
        {
            using var response = await _http.GetAsync(new Uri(endpoint.Url, path));
            return (response.StatusCode, await response.Content.ReadAsStringAsync());
        }
        catch (HttpRequestException problem)
        {
            throw new CtlException(ExitCode.Error, $"{endpoint.Text}: {problem.GetBaseException().Message}", problem);
        }
    }

    /// <summary>Reads a number, which may be in quotes, from an object in JSON.</summary>
    public static long Number(string body, string name)
    {
        using var json = JsonDocument.Parse(body);
        return long.Parse(json.RootElement.GetProperty(name).ToString(), CultureInfo.InvariantCulture);
    }

    public void Dispose() => _http.Dispose();
}
