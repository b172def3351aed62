using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using System.Text.Json.Nodes;
using Grpc.Core;
using Kv.Client;
using Kv.Client.Transport;
using Kv.Node.Api.Auth;

namespace Kv.Node.Hosting.Commands;

/// <summary>Downloads a snapshot as JSON, for addresses without gRPC: --listen-client-http-urls, and proxies for HTTP/1.1.</summary>
internal static class GatewayDownload
{
    /// <summary>Without pings, only a long silence shows a failure: a large store takes time to begin its snapshot.</summary>
    private static readonly TimeSpan TimeLimit = TimeSpan.FromMinutes(5);

    /// <summary>Returns null if no gateway responds.</summary>
    /// <exception cref="KvException">The node refused, or the download was interrupted.</exception>
    public static async Task<SavedSnapshot?> TryAsync(ClientSettings settings, Uri endpoint, Stream file)
    {
        var tls = ClientTls.Read(settings);
        using var client = new HttpClient(new SocketsHttpHandler { SslOptions = tls }) { BaseAddress = endpoint, Timeout = TimeLimit };
        if (endpoint.Scheme == "https" && (tls.ClientCertificateContext?.TargetCertificate ?? tls.ClientCertificates?[0]) is X509Certificate2 own)
        {
            client.DefaultRequestHeaders.Add(CertificateProof.Header, CertificateProof.Of(own));
        }

        var dataKeys = "";
        try
        {
            using var version = await client.GetAsync(new Uri("/version", UriKind.Relative)).WaitAsync(settings.SetupTimeout);
            await LogInAsync(settings, client);
            using var request = new HttpRequestMessage(HttpMethod.Post, "/v3/maintenance/snapshot") { Content = new StringContent("{}") };
            using var response = await client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
            using var lines = new StreamReader(await response.Content.ReadAsStreamAsync());
            while (await lines.ReadLineAsync().WaitAsync(TimeLimit) is { } line)
            {
                var result = JsonNode.Parse(line)?["result"];
                await file.WriteAsync(Convert.FromBase64String($"{result?["blob"] ?? throw Refusal(line)}"));
                dataKeys += (string?)result["data_keys"];
            }
        }
        catch (Exception problem) when (problem is HttpRequestException or JsonException or InvalidOperationException or OperationCanceledException or TimeoutException)
        {
            return file.Length == 0
                ? null
                : throw new KvUnavailableException(
                    $"the download was interrupted after {file.Length} bytes", problem);
        }

        SnapshotDownload.Verify(file);
        return new("", dataKeys);
    }

    private static KvException Refusal(string reason) => new(reason, StatusCode.Unknown);

    private static async Task LogInAsync(ClientSettings settings, HttpClient client)
    {
        if (settings.User.Length == 0)
        {
            return;
        }

        using var login = new StringContent(new JsonObject { ["name"] = settings.User, ["password"] = settings.Password }.ToJsonString());
        using var response = await client.PostAsync(new Uri("/v3/auth/authenticate", UriKind.Relative), login);
        var body = JsonNode.Parse(await response.Content.ReadAsStringAsync());
        if (body?["token"] is { } token)
        {
            client.DefaultRequestHeaders.TryAddWithoutValidation("Authorization", token.ToString());
        }
        else if ($"{body?["message"]}" is not "etcdserver: authentication is not enabled" and var reason)
        {
            throw Refusal(reason);
        }
    }
}
