using Harness;
using Microsoft.Playwright;
using Xunit;

namespace Browser;

/// <summary>Tests attacks of a page from another site through a visitor's browser.</summary>
public sealed class ForeignPageTests(Cluster cluster) : IClassFixture<Cluster>
{
    private const string Site = "http://other.example/";

    [Fact]
    public Task A_form_puts_no_key() => Chromium.VisitAsync(
        "about:blank",
        async page =>
        {
            await page.RouteAsync(Site, route => route.FulfillAsync(new() { ContentType = "text/html", Body = "<title>other</title>" }));
            await page.GotoAsync(Site);
            // The browser sends the form as name=value, which together is valid JSON.
            await page.EvaluateAsync(
                """
                action => {
                  const form = Object.assign(document.createElement('form'), { method: 'POST', enctype: 'text/plain', action });
                  form.append(Object.assign(document.createElement('input'), { name: '{"key":"Zm9yZ2Vk","value":"', value: '"}' }));
                  document.body.append(form);
                  form.submit();
                }
                """,
                $"{cluster.Nodes.Nodes[0].ClientUrl}/v3/kv/put");
            await Assertions.Expect(page.Locator("body")).ToContainTextAsync("are not allowed");
            using var node = new JsonClient(cluster.Nodes.Nodes[0].ClientUrl);
            Assert.Null((await node.PostAsync("v3/kv/range", """{"key":"Zm9yZ2Vk"}""")).Body["kvs"]);
        },
        expected: "status of 403");

    /// <summary>The console must not be shown in a frame, not even by another page of the node.</summary>
    [Fact]
    public Task The_console_stands_in_no_frame() => Chromium.VisitAsync(
        $"{cluster.Nodes.Nodes[0].ClientUrl}/version",
        async page =>
        {
            var refused = page.WaitForConsoleMessageAsync(new() { Predicate = message => message.Text.Contains("frame-ancestors", StringComparison.Ordinal) });
            await page.EvaluateAsync("src => document.body.append(Object.assign(document.createElement('iframe'), { src }))", cluster.Console());
            await refused;
        },
        expected: ["frame-ancestors", "status of 404"]);
}
