using System.Globalization;
using System.Net;
using System.Text.Json;
using Kv.Common.Net;

namespace Kv.Ctl.Connecting;

/// <summary>HTTP requests to the client port, for functions that gRPC lacks.</summary>
internal sealed class HttpApi(ClientSettings settings)
{
    /// <exception cref="CtlException">The endpoint cannot be reached.</exception>
    public async Task<(HttpStatusCode Status, string Body)> GetAsync(Endpoint endpoint, string path)
    {
        using var http = Connector.CreateHttpClient(settings, endpoint);
        if (settings.Cluster is { } cluster)
        {
            http.DefaultRequestHeaders.Add(ExpectedCluster.Header, ExpectedCluster.Format(cluster.Id));
        }

        using var limit = new CancellationTokenSource(settings.CommandTimeout);
        try
        {
            using var response = await http.GetAsync(new Uri(endpoint.Url, path), limit.Token);
            return (response.StatusCode, await response.Content.ReadAsStringAsync());
        }
        catch (OperationCanceledException problem)
        {
            throw new CtlException(ExitCode.Error, $"{endpoint.Text} did not respond in time (--command-timeout)", problem);
        }
        catch (HttpRequestException problem)
        {
            throw new CtlException(ExitCode.Error, $"{endpoint.Text}: {problem.GetBaseException().Message}", problem);
        }
    }
}
