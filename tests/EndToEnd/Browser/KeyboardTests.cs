using Harness;
using Microsoft.Playwright;
using Xunit;
using static Microsoft.Playwright.Assertions;

namespace Browser;

/// <summary>Performs typical tasks without a mouse.</summary>
public sealed class KeyboardTests(Store store) : IClassFixture<Store>
{
    [Fact]
    public async Task Enter_waits_for_the_search_that_was_typed()
    {
        await store.PutAsync("shop/typed/quickly", "found");
        await Chromium.VisitAsync(store.Page("keys"), async page =>
        {
            var pressed = new TaskCompletionSource();
            await page.RouteAsync("**/console/api/search", async route =>
            {
                await pressed.Task;
                await route.ContinueAsync();
            });
            await page.GetByLabel("Search").FillAsync("typed/qu");
            await page.Keyboard.PressAsync("Enter");
            pressed.SetResult();
            await Expect(page.GetByRole(AriaRole.Region, new() { Name = "Value", Exact = true })).ToHaveTextAsync("found");
        });
    }

    [Fact]
    public Task Search_gets_the_focus_even_if_the_previous_page_finishes_loading_first() => Chromium.VisitAsync("about:blank", async page =>
    {
        var (overview, keys) = (new TaskCompletionSource(), new TaskCompletionSource());
        var delays = new[] { ("**/console/api/cluster?*", overview), ("**/pages/keys/page.js", keys) };
        foreach (var (path, release) in delays)
        {
            await page.RouteAsync(path, async route =>
            {
                await release.Task;
                await route.ContinueAsync();
            });
        }

        await page.GotoAsync(store.Page("overview"));
        await Expect(page.GetByText("Last 15 minutes")).ToBeVisibleAsync();
        await page.Keyboard.PressAsync("/");
        overview.SetResult();
        await Expect(page.Locator(".state")).ToContainTextAsync("healthy");
        keys.SetResult();

        await Expect(page.GetByLabel("Search")).ToBeFocusedAsync();
    });

    [Fact]
    public async Task A_key_is_found_by_part_of_its_name_restored_and_copied()
    {
        await store.PutAsync("shop/delivery/settings", "old");
        var old = (await store.CallAsync("/v3/kv/range", new() { ["key"] = "YQ==" }))["header"]!["revision"]!.ToString();
        await store.PutAsync("shop/delivery/settings", "new");
        await Chromium.VisitAsync(store.Page("overview"), async page =>
        {
            // The list of shortcuts says which keys to press.
            await page.Keyboard.PressAsync("?");
            await Expect(page.GetByRole(AriaRole.Dialog)).ToContainTextAsync("Search keys/");
            await page.Keyboard.PressAsync("Escape");
            await page.Keyboard.PressAsync("/");
            await Expect(page.GetByLabel("Search")).ToBeFocusedAsync();
            await page.Keyboard.TypeAsync("VERY/sett");
            await Expect(page.GetByRole(AriaRole.Treeitem)).ToHaveTextAsync(["shop/delivery/settings3 B"]);
            await page.Keyboard.PressAsync("Enter");
            var value = page.GetByRole(AriaRole.Region, new() { Name = "Value", Exact = true });
            await Expect(value).ToHaveTextAsync("new");

            await page.Keyboard.PressAsync("h");
            await Expect(page.Locator(".versions li")).ToHaveCountAsync(2);
            await page.TabToAsync($"Revision {old}");
            await page.Keyboard.PressAsync("Enter");
            await Expect(value.Last).ToHaveTextAsync("old");
            await page.TabToAsync("Restore this value");
            await page.Keyboard.PressAsync("Enter");
            await Expect(page.GetByRole(AriaRole.Button, new() { Name = "Restore", Exact = true })).ToBeFocusedAsync();
            await page.Keyboard.PressAsync("Enter");
            await Expect(value.First).ToHaveTextAsync("old");

            await page.Keyboard.PressAsync("c");
            await Expect(page.GetByLabel("Copy to")).ToBeFocusedAsync();
            await page.Keyboard.PressAsync("Control+A");
            await page.Keyboard.TypeAsync("archive/settings");
            await Expect(page.GetByRole(AriaRole.Button, new() { Name = "Copy", Exact = true }).Last).ToBeEnabledAsync();
            await page.Keyboard.PressAsync("Enter");
            await Expect(page.Locator(".details h2")).ToHaveTextAsync("archive/settings");
            Assert.Equal("old", await store.GetAsync("archive/settings"));
            Assert.Equal("old", await store.GetAsync("shop/delivery/settings"));
        });
    }
}
