using System.Net;
using Xunit;

namespace Kv.Node.Tests.Http;

public sealed class ReadinessTests
{
    [Theory]
    [InlineData("readyz")]
    [InlineData("health")]
    public async Task A_member_is_not_ready_before_its_client_port_is_open(string path)
    {
        using var http = new HttpClient();
        var url = "";
        await using var node = await RunningNode.StartAsync(
            configure: options => options with { ListenMetricsUrls = [new("http://127.0.0.1:0")] },
            beforeClients: async address =>
            {
                url = $"{address}/{path}";
                using var early = await http.GetAsync(url);
                Assert.Equal(HttpStatusCode.ServiceUnavailable, early.StatusCode);
                Assert.Contains("the client port is not open yet", await early.Content.ReadAsStringAsync(), StringComparison.Ordinal);
            });

        using var late = await http.GetAsync(url);
        Assert.Equal(HttpStatusCode.OK, late.StatusCode);
    }
}
