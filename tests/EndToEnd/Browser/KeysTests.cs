using Harness;
using Microsoft.Playwright;
using Xunit;
using static Microsoft.Playwright.Assertions;

namespace Browser;

/// <summary>Tests the tree of keys and the view of a single key.</summary>
public sealed class KeysTests(Store store) : IClassFixture<Store>
{
    [Fact]
    public async Task Folders_open_and_a_key_shows_what_is_in_it()
    {
        await store.PutAsync("tree/a/b", """{"port":80,"big":12345678901234567890}""");
        await store.PutAsync("tree/a/c", "text");
        await Chromium.VisitAsync(store.Page("keys?prefix=tree/"), async page =>
        {
            await page.GetByText("tree/a/").ClickAsync();
            await page.GetByRole(AriaRole.Treeitem, new() { Name = "b 38 B" }).ClickAsync();
            // Numbers must keep their exact text.
            await Expect(page.GetByRole(AriaRole.Region, new() { Name = "Value", Exact = true })).ToHaveTextAsync("{\n  \"port\": 80,\n  \"big\": 12345678901234567890\n}");
            await page.GetByRole(AriaRole.Button, new() { Name = "Hex" }).ClickAsync();
            await Expect(page.GetByRole(AriaRole.Region, new() { Name = "Value", Exact = true })).ToContainTextAsync("000000  7b 22 70 6f 72 74 22 3a 38 30");
            await page.GetByRole(AriaRole.Button, new() { Name = "Options" }).ClickAsync();
            await page.GetByLabel("Folder separator").FillAsync("");
            await page.Keyboard.PressAsync("Enter");
            await Expect(page.GetByRole(AriaRole.Treeitem)).ToHaveTextAsync(["tree/a/b38 B", "tree/a/c4 B"]);
        });
    }

    [Fact]
    public async Task What_others_change_is_shown()
    {
        await store.PutAsync("live/a", "1");
        await Chromium.VisitAsync(store.Page("keys?prefix=live/&key=live/a"), async page =>
        {
            var value = page.GetByRole(AriaRole.Region, new() { Name = "Value", Exact = true });
            await Expect(value).ToHaveTextAsync("1");
            await store.PutAsync("live/b/c", "");
            await Expect(page.GetByRole(AriaRole.Treeitem)).ToHaveTextAsync(["live/a1 B", "live/b/1"]);
            await store.PutAsync("live/a", "22");
            await Expect(value).ToHaveTextAsync("22");
            await Expect(page.GetByRole(AriaRole.Treeitem)).ToHaveTextAsync(["live/a2 B", "live/b/1"]);
        });
    }

    [Fact]
    public async Task Among_200_000_keys_only_the_rows_one_sees_are_drawn()
    {
        const int InOneFolder = 100_000;
        await store.FillAsync(2 * InOneFolder, i => i < InOneFolder ? $"many/one/{i:D6}" : $"many/{i % 1_000}/{i}");
        await Chromium.VisitAsync(store.Page("keys?prefix=many/"), async page =>
        {
            await Expect(page.GetByText("many/0/")).ToBeVisibleAsync();
            var tree = page.GetByRole(AriaRole.Tree);
            await tree.FocusAsync();
            // Scrolling to the end loads more keys of the folder.
            await ScrollToAsync(tree, "many/one/");
            await page.GetByText("many/one/").ClickAsync();
            await ScrollToAsync(tree, "099999");
            Assert.InRange(await page.GetByRole(AriaRole.Treeitem).CountAsync(), 1, 100);

            await page.GetByLabel("Search").FillAsync("NE/05000");
            await Expect(page.GetByRole(AriaRole.Treeitem)).ToHaveCountAsync(10);
        });
    }

    [Fact]
    public async Task One_goes_back_to_a_moment_and_sees_what_has_changed_since()
    {
        await store.PutAsync("time/kept", "old");
        await store.PutAsync("time/gone", "gone");
        var then = $"{await store.RevisionAsync()}";
        await store.PutAsync("time/kept", "new");
        await store.CallAsync("/v3/kv/deleterange", new() { ["key"] = JsonClient.Base64("time/gone") });
        await store.PutAsync("time/new", "");
        await Chromium.VisitAsync(store.Page("keys?prefix=time/&key=time/kept"), async page =>
        {
            var value = page.GetByRole(AriaRole.Region, new() { Name = "Value", Exact = true });
            await Expect(page.GetByRole(AriaRole.Treeitem)).ToHaveTextAsync(["time/kept3 B", "time/new0 B"]);
            await page.GetByRole(AriaRole.Button, new() { Name = "Time travel" }).ClickAsync();
            await page.GetByLabel("Time: revision").FillAsync(then);
            await Expect(page.Locator(".past")).ToContainTextAsync($"Revision {then} · ");
            await Expect(page.GetByRole(AriaRole.Treeitem)).ToHaveTextAsync(["time/gone4 B", "time/kept3 B"]);
            await Expect(value).ToHaveTextAsync("old");
            await page.GetByRole(AriaRole.Button, new() { Name = "Restore this value" }).ClickAsync();
            await page.GetByRole(AriaRole.Button, new() { Name = "Restore", Exact = true }).ClickAsync();
            await Expect(page.GetByText("Value restored.")).ToBeVisibleAsync();
            Assert.Equal("old", await store.GetAsync("time/kept"));

            await page.GetByRole(AriaRole.Button, new() { Name = "Now" }).First.ClickAsync();
            await page.GetByRole(AriaRole.Button, new() { Name = "Compare" }).ClickAsync();
            await page.GetByLabel("Since: revision").FillAsync(then);
            // The restored key has its earlier value again.
            await Expect(page.Locator(".differences li"))
                .ToHaveTextAsync(["deletedtime/gone4 B", "addedtime/new0 B"]);

            await page.GetByRole(AriaRole.Button, new() { Name = "Compare" }).ClickAsync();
            await page.GetByText("History").ClickAsync();
            await Expect(page.Locator(".versions li")).ToHaveCountAsync(3);
            await page.Locator(".versions button").Nth(1).ClickAsync();
            await Expect(value.Last).ToHaveTextAsync("new");
        });
    }

    [Fact]
    public async Task While_keys_load_the_page_neither_says_that_there_are_none_nor_shows_old_ones()
    {
        await store.PutAsync("slow/a", "needle");
        await Chromium.VisitAsync(store.Page("keys?prefix=slow/"), async page =>
        {
            await Expect(page.GetByRole(AriaRole.Treeitem)).ToHaveTextAsync(["slow/a6 B"]);
            var released = new TaskCompletionSource();
            await page.RouteAsync("**/console/api/*", async route =>
            {
                await released.Task;
                await route.ContinueAsync();
            });
            await page.GetByLabel("Include values").CheckAsync();
            await page.GetByLabel("Search").FillAsync("needle");
            await Expect(page.GetByText("Loading …")).ToBeVisibleAsync();
            await Expect(page.GetByRole(AriaRole.Treeitem)).ToHaveCountAsync(0);
            released.SetResult();
            await Expect(page.GetByRole(AriaRole.Treeitem)).ToHaveTextAsync(["slow/a6 B"]);
            await page.GetByLabel("Search").FillAsync("hay");
            await Expect(page.GetByText("No keys match.")).ToBeVisibleAsync();
        });
    }

    [Fact]
    public async Task Back_and_reload_return_to_the_same_key_in_its_folder()
    {
        await store.PutAsync("place/a/b/one", "1");
        await store.PutAsync("place/a/b/two", "2");
        await Chromium.VisitAsync(store.Page("keys?prefix=place/&key=place/a/b/one"), async page =>
        {
            var selected = page.Locator("[role=treeitem][aria-selected=true]");
            await Expect(selected).ToHaveTextAsync("one1 B");
            await page.GetByRole(AriaRole.Treeitem, new() { Name = "two" }).ClickAsync();
            await Expect(selected).ToHaveTextAsync("two1 B");
            await page.GoBackAsync();
            await Expect(selected).ToHaveTextAsync("one1 B");
            await page.GoForwardAsync();
            await Expect(selected).ToHaveTextAsync("two1 B");
            await page.ReloadAsync();
            await Expect(selected).ToHaveTextAsync("two1 B");
        });
    }

    /// <summary>Scrolls down until a text appears.</summary>
    private static Task ScrollToAsync(ILocator tree, string text) => Eventually.Holds(
        () => tree.EvaluateAsync<bool>(
            """
            async (tree, text) => {
              tree.scrollTop = tree.scrollHeight;
              await new Promise(requestAnimationFrame);
              return tree.textContent.includes(text);
            }
            """,
            text),
        text);
}
