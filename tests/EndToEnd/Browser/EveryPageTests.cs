using Deque.AxeCore.Playwright;
using Harness;
using Microsoft.Playwright;
using Xunit;

namespace Browser;

/// <summary>Tests the rules that apply to every page of the console.</summary>
[Trait("Tier", "ci")]
public sealed class EveryPageTests(Cluster cluster) : IClassFixture<Cluster>
{
    /// <summary>Runs the accessibility checks of axe. The page must also fit in the window, since a wider one cannot be read on a
    /// phone.</summary>
    [Theory]
    [InlineData(ColorScheme.Light, Chromium.Wide)]
    [InlineData(ColorScheme.Dark, Chromium.Phone)]
    public Task It_is_accessible_and_fits_the_window(ColorScheme scheme, int width) => Chromium.VisitAsync(
        cluster.Console(),
        async page =>
        {
            foreach (var link in await page.GetByRole(AriaRole.Navigation).GetByRole(AriaRole.Link).AllAsync())
            {
                var name = await link.InnerTextAsync();
                await link.ClickAsync();
                await Assertions.Expect(page.GetByRole(AriaRole.Heading, new() { Level = 1 })).ToHaveTextAsync(name);
                await Assertions.Expect(page.Locator("main > div")).Not.ToBeEmptyAsync();
                var found = await page.RunAxe();
                Assert.Empty(found.Violations.Select(violation =>
                    $"{name}: {violation.Help}: {string.Join(' ', violation.Nodes.Select(node => node.Html))}"));
                Assert.True(
                    await page.EvaluateAsync<bool>("document.documentElement.scrollWidth <= innerWidth"), $"{name} is wider than the window");
            }
        },
        scheme,
        width);

    [Fact]
    public Task Headings_do_not_overlap_at_twice_the_text_size() => Chromium.VisitAsync(
        cluster.Console(),
        async page =>
        {
            const string FindOverflowing = """
                cells => cells.filter(cell => {
                  const text = document.createRange();
                  text.selectNodeContents(cell);
                  const isShown = getComputedStyle(cell.closest('thead')).position !== 'absolute';
                  const [inner, outer] = [text, cell].map(box => box.getBoundingClientRect().right);
                  return isShown && inner > outer + 1;
                }).map(cell => cell.textContent)
                """;
            using var api = new JsonClient(cluster.Nodes.Nodes[0].ClientUrl);
            await api.PostAsync("/v3/lease/grant", """{"ID":1,"TTL":6000}""");
            await api.PostAsync("/v3/kv/put", $$"""{"key":"{{JsonClient.Base64("lock/1")}}","lease":1}""");
            await api.PostAsync("/v3/kv/put", """{"key":"YQ=="}""");
            await page.EvaluateAsync("document.documentElement.style.fontSize = '200%'");
            await Assertions.Expect(page.Locator("body")).ToHaveCSSAsync("font-size", "28px");
            foreach (var name in (string[])["Overview", "Keys", "Leases", "Locks", "Members"])
            {
                await page.NavigateAsync(name);
                await Assertions.Expect(page.Locator($"[data-page={name.ToLowerInvariant()}] td").First)
                    .ToBeVisibleAsync();
                foreach (var width in (int[])[1_280, 1_920, 2_560])
                {
                    await page.SetViewportSizeAsync(width, 900);
                    Assert.Empty(await page.Locator("th").EvaluateAllAsync<string[]>(FindOverflowing));
                }
            }
        });
}
