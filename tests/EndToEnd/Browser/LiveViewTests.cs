using Harness;
using Microsoft.Playwright;
using Xunit;
using static Microsoft.Playwright.Assertions;

namespace Browser;

/// <summary>Tests that the pages show the present state, and lose no change.</summary>
public sealed class LiveViewTests(Store store) : IClassFixture<Store>
{
    [Fact]
    public async Task Watch_shows_the_changes_that_were_made_while_its_member_was_down()
    {
        using var cluster = await TestCluster.StartAsync(3);
        var leader = await cluster.LeaderAsync();
        var member = cluster.Nodes.First(node => node != leader);
        using var api = new JsonClient(leader.ClientUrl);
        await Chromium.VisitAsync(
            $"{member.ClientUrl}/console/#/watch",
            async page =>
            {
                await Expect(page.GetByText("Waiting for changes.")).ToBeVisibleAsync();
                member.Kill();
                await Expect(page.GetByText("The connection was lost.")).ToBeVisibleAsync();
                foreach (var key in (string[])["a", "b", "c"])
                {
                    await api.PostAsync("/v3/kv/put", $$"""{"key":"{{JsonClient.Base64(key)}}"}""");
                }

                await member.Start().WhenReadyAsync();
                await Expect(page.Column("Key")).ToHaveTextAsync(["c", "b", "a"]);
            },
            expected: ["net::ERR_", "WebSocket", "status of 503"]);
    }

    [Fact]
    public Task Watch_marks_the_changes_that_a_compaction_has_removed() =>
        Chromium.VisitAsync(store.Page("watch?prefix=compacted/"), async page =>
        {
            await Expect(page.GetByText("Waiting for changes.")).ToBeVisibleAsync();
            await page.GetByRole(AriaRole.Button, new() { Name = "Stop" }).ClickAsync();
            await store.PutAsync("compacted/a", "1");
            await store.PutAsync("elsewhere", "1");
            var revision = await store.RevisionAsync();
            await store.CallAsync("/v3/kv/compaction", new() { ["revision"] = revision });
            await store.PutAsync("compacted/b", "1");
            await page.GetByRole(AriaRole.Button, new() { Name = "Resume" }).ClickAsync();

            await Expect(page.Locator("tbody tr"))
                .ToContainTextAsync(["compacted/b", $"to {revision} may be missing"]);
        });

    [Fact]
    public async Task Leaving_the_page_while_the_tree_reloads_causes_no_error()
    {
        await store.PutAsync("left/key", "1");
        await Chromium.VisitAsync(store.Page("keys?key=left/key"), async page =>
        {
            await Expect(page.GetByRole(AriaRole.Treeitem, new() { Name = "key" })).ToBeVisibleAsync();
            await page.RouteAsync("**/console/api/folder", _ => Task.CompletedTask);
            await page.RunAndWaitForRequestAsync(
                () => page.Locator(".details h2 a").ClickAsync(), "**/console/api/folder");
            await page.GetByRole(AriaRole.Link, new() { Name = "Watch", Exact = true }).ClickAsync();
            await Expect(page.GetByText("Waiting for changes.")).ToBeVisibleAsync();
        });
    }

    [Fact]
    public async Task A_folder_that_is_opened_again_shows_its_present_keys()
    {
        await store.PutAsync("tree/closed/old", "1");
        await Chromium.VisitAsync(store.Page("keys?prefix=tree/"), async page =>
        {
            var rows = page.Locator("[role=treeitem] .name");
            await rows.First.ClickAsync();
            await Expect(rows).ToHaveTextAsync(["tree/closed/", "old"]);
            await rows.First.ClickAsync();
            await store.PutAsync("tree/closed/new", "1");
            await store.DeleteAsync("tree/closed/old");
            await store.PutAsync("tree/last", "1");
            await Expect(rows).ToHaveTextAsync(["tree/closed/", "tree/last"]);

            await rows.First.ClickAsync();
            await Expect(rows).ToHaveTextAsync(["tree/closed/", "new", "tree/last"]);
        });
    }

    [Fact]
    public async Task Search_results_follow_the_changes()
    {
        await store.PutAsync("needle/old", "1");
        await Chromium.VisitAsync(store.Page("keys?search=needle"), async page =>
        {
            var rows = page.Locator("[role=treeitem] .name");
            await Expect(rows).ToHaveTextAsync(["needle/old"]);
            await store.PutAsync("needle/new", "1");
            await store.DeleteAsync("needle/old");
            await Expect(rows).ToHaveTextAsync(["needle/new"]);
        });
    }

    [Fact]
    public async Task Rows_that_changed_out_of_sight_are_current_after_scrolling()
    {
        await store.FillAsync(200, i => $"long/{i:D3}");
        await Chromium.VisitAsync(store.Page("keys?prefix=long/"), async page =>
        {
            var rows = page.Locator("[role=treeitem] .name");
            await Expect(rows.First).ToHaveTextAsync("long/000");
            await store.PutAsync("long/last", "1");
            await store.PutAsync("long/0", "1");
            await Expect(rows.First).ToHaveTextAsync("long/0");

            await page.GetByRole(AriaRole.Tree).PressAsync("End");
            await Expect(rows.Last).ToHaveTextAsync("long/last");
        });
    }

    [Fact]
    public async Task Two_reloads_at_the_same_time_show_a_new_row_once()
    {
        await store.PutAsync("twice/a", "1");
        await Chromium.VisitAsync(store.Page("keys"), async page =>
        {
            var rows = await page.EvaluateAsync<string[]>(
                """
                async () => {
                  const { KeyTree } = await import('./pages/keys/tree-model.js');
                  const { call } = await import('./api/calls.js');
                  const scope = { prefix: 'twice/', separator: '/', revision: 0, search: '' };
                  const tree = new KeyTree(scope, new AbortController().signal);
                  await tree.read();
                  await call('/v3/kv/put', { key: btoa('twice/b') });
                  await Promise.all([tree.read(), tree.read()]);
                  return tree.rows.map(row => row.item.name);
                }
                """);
            Assert.Equal(["twice/a", "twice/b"], rows);
        });
    }
}
