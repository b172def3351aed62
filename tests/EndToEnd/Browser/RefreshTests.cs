using System.Text.Json.Nodes;
using Harness;
using Microsoft.Playwright;
using Xunit;
using static Microsoft.Playwright.Assertions;

namespace Browser;

/// <summary>Tests that nothing moves under the user's hand when a page refreshes.</summary>
public sealed class RefreshTests(Store store) : IClassFixture<Store>
{
    private const string Record =
        "kv-task 1\nschedule; cron=0 0 29 2 MON; zone=UTC; machine=m; first=1; seen=1"
        + "\nrun; at=1456704000000; start=1456704001000; machine=web1; attempt=1; outcome=";

    [Fact]
    public async Task Leases_keep_their_order_and_their_open_menu()
    {
        await GrantAsync(0xa, 6_000);
        await GrantAsync(0xb, 7_000);
        await Chromium.VisitAsync(store.Page("leases"), async page =>
        {
            await Expect(page.Column("Lease")).ToHaveTextAsync(["a", "b"]);
            await page.PressButtonAsync("Change lease a");
            // Like a renewal, this makes the lease the last one to expire.
            await page.RouteAsync("**/v3/lease/leases", route =>
                route.FulfillAsync(new() { Body = """{"leases":[{"ID":"12"},{"ID":"11"},{"ID":"10"}]}""" }));
            await GrantAsync(0xc, 5_000);

            await Expect(page.Column("Lease")).ToHaveTextAsync(["a", "b", "c"]);
            await Expect(page.Locator(":popover-open button").First).ToBeFocusedAsync();
        });
    }

    [Fact]
    public async Task Users_keep_their_open_menu_and_a_button_keeps_its_own_permission()
    {
        await store.CallAsync("/v3/auth/role/add", new() { ["name"] = "ops" });
        foreach (var key in (string[])["first", "second"])
        {
            var permission = new JsonObject { ["key"] = JsonClient.Base64(key) };
            await store.CallAsync("/v3/auth/role/grant", new() { ["name"] = "ops", ["perm"] = permission });
        }

        await Chromium.VisitAsync(store.Page("users"), async page =>
        {
            await page.PressButtonAsync("Change the role ops");
            await store.CallAsync(
                "/v3/auth/role/revoke", new() { ["role"] = "ops", ["key"] = JsonClient.Base64("first") });
            await Expect(page.Column("Keys")).Not.ToContainTextAsync("first");
            await Expect(page.Locator(":popover-open button").First).ToBeFocusedAsync();

            await page.Keyboard.PressAsync("Escape");
            await page.PressButtonAsync("Revoke this permission");
            await Expect(page.Locator(".what")).ToContainTextAsync("access to second");
        });
    }

    [Fact]
    public async Task Search_results_stay_while_other_keys_are_written()
    {
        // One response of the node searches fewer keys than these.
        await store.FillAsync(45_000, i => $"hay/{i}");
        await store.PutAsync("hay/z/needle", "1");
        await Chromium.VisitAsync(store.Page("keys?search=needle"), async page =>
        {
            await Expect(page.GetByRole(AriaRole.Treeitem)).ToHaveTextAsync(["hay/z/needle1 B"]);
            await page.GetByRole(AriaRole.Tree).EvaluateAsync(
                """
                tree => {
                  window.shown = '';
                  new MutationObserver(() => shown += tree.textContent)
                    .observe(tree, { childList: true, subtree: true });
                }
                """);
            await store.PutAsync("hay/z/needle", "22");
            await Expect(page.GetByRole(AriaRole.Treeitem)).ToHaveTextAsync(["hay/z/needle2 B"]);
            Assert.DoesNotContain("Searching", await page.EvaluateAsync<string>("shown"));
        });
    }

    [Fact]
    public async Task Tasks_keep_their_order_and_an_open_list_of_runs_updates()
    {
        await store.PutAsync("kv-tasks/a/record", Record + "Succeeded");
        await store.PutAsync("kv-tasks/b/record", Record + "Succeeded");
        await Chromium.VisitAsync(store.Page("tasks"), async page =>
        {
            await page.PressButtonAsync("Show the runs of b");
            await Expect(page.Column("Outcome")).ToHaveTextAsync(["succeeded"]);
            await store.PutAsync("kv-tasks/b/record", Record + "Failed");

            await Expect(page.Column("Outcome")).ToHaveTextAsync(["failed"]);
            await Expect(page.Column("State").Locator(".badge")).ToHaveTextAsync(["succeeded", "failed"]);
        });
    }

    [Fact]
    public Task Watch_resumes_with_a_typed_prefix_and_keeps_its_list_during_a_visit_to_another_page() =>
        Chromium.VisitAsync(store.Page("watch"), async page =>
        {
            await Expect(page.GetByText("Waiting for changes.")).ToBeVisibleAsync();
            await page.PressButtonAsync("Stop");
            await store.PutAsync("typed/stopped", "");
            await page.GetByLabel("Keys that begin with").PressSequentiallyAsync("typed/");
            await page.PressButtonAsync("Resume");
            await Expect(page.Column("Key")).ToHaveTextAsync(["typed/stopped"]);

            await page.NavigateAsync("Overview");
            await store.PutAsync("typed/away", "");
            await page.NavigateAsync("Watch");
            await Expect(page.Column("Key")).ToHaveTextAsync(["typed/away", "typed/stopped"]);
            await Expect(page.GetByLabel("Keys that begin with")).ToHaveValueAsync("typed/");
        });

    private async Task GrantAsync(int id, int seconds) =>
        await store.CallAsync("/v3/lease/grant", new() { ["ID"] = id, ["TTL"] = seconds });
}
