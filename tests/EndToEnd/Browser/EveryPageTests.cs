using Deque.AxeCore.Playwright;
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
}
