using System.Net;
using Kv.Node.Peers;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace Kv.Node.Tests.Peers;

public sealed class PeerReportsTests
{
    [Theory]
    [InlineData(HttpStatusCode.Conflict, "another process is running as member 1 at https://a:2380", true)]
    [InlineData(HttpStatusCode.Conflict, "<h1>409 Conflict</h1>", false)]
    [InlineData(HttpStatusCode.Gone, "member 1 has been removed from the cluster", true)]
    [InlineData(HttpStatusCode.Gone, "removed member", true)]
    [InlineData(HttpStatusCode.Gone, "<h1>This page was removed</h1>", false)]
    public async Task Only_the_refusal_of_a_member_stops_the_node(
        HttpStatusCode status, string body, bool stops)
    {
        var handler = new RecordingHandler();
        var options = new PeerOptions { MemberId = 1, ClusterId = 1 };
        var reports = new PeerReports(2, options, handler, metrics: null!, NullLogger.Instance, default);
        using var response = new HttpResponseMessage(status) { Content = new StringContent(body) };

        var clone = await Record.ExceptionAsync(
            () => reports.RefusedAsync(new("https://b:2380"), response, default));

        Assert.Equal(stops, clone is InvalidOperationException || !handler.RemovalReports.IsEmpty);
    }
}
