using System.Text.RegularExpressions;
using Harness;
using Microsoft.Playwright;
using Xunit;
using static Microsoft.Playwright.Assertions;

namespace Browser;

/// <summary>Tests changes that meet another change, or whose response is lost.</summary>
public sealed class ConflictTests(Store store) : IClassFixture<Store>
{
    [Fact]
    public async Task Another_name_after_a_conflict_does_not_overwrite_a_second_key()
    {
        // Both keys have the same revision.
        await store.FillAsync(2, i => $"taken/{i}");
        await Chromium.VisitAsync(store.Page("keys"), async page =>
        {
            await page.GetByRole(AriaRole.Button, new() { Name = "Add key" }).ClickAsync();
            await page.GetByRole(AriaRole.Textbox, new() { Name = "Value" }).FillAsync("mine");
            foreach (var name in (string[])["taken/0", "taken/1"])
            {
                await page.Locator("#edit-key").FillAsync(name);
                await Expect(page.GetByText("if there is no such key yet")).ToBeVisibleAsync();
                await page.DialogButton("Save").ClickAsync();
                await Expect(page.DialogButton("Overwrite the existing key")).ToBeVisibleAsync();
            }

            Assert.Equal("1", await store.GetAsync("taken/1"));
        });
    }

    [Fact]
    public async Task A_conflict_shows_and_keeps_the_new_lease()
    {
        await store.PutAsync("leased", "old");
        await store.CallAsync("/v3/lease/grant", new() { ["ID"] = "171", ["TTL"] = "6000" });
        await Chromium.VisitAsync(store.Page("keys?key=leased"), async page =>
        {
            await page.GetByRole(AriaRole.Button, new() { Name = "Edit" }).ClickAsync();
            var key = JsonClient.Base64("leased");
            await store.CallAsync("/v3/kv/put", new() { ["key"] = key, ["lease"] = "171" });
            await page.DialogButton("Save").ClickAsync();
            await Expect(page.GetByText("Its lease is now ab.")).ToBeVisibleAsync();
            await page.DialogButton("Overwrite their version").ClickAsync();
            await Expect(page.GetByText("Key saved.")).ToBeVisibleAsync();

            var row = (await store.CallAsync("/v3/kv/range", new() { ["key"] = key }))["kvs"]![0]!;
            Assert.Equal("171", (string?)row["lease"]);
        });
    }

    [Fact]
    public async Task A_key_whose_lease_has_ended_during_the_edit_can_be_created_again()
    {
        await store.CallAsync("/v3/lease/grant", new() { ["ID"] = "172", ["TTL"] = "6000" });
        await store.CallAsync("/v3/kv/put", new() { ["key"] = JsonClient.Base64("ended"), ["lease"] = 172 });
        await Chromium.VisitAsync(
            store.Page("keys?key=ended"),
            async page =>
            {
                await page.GetByRole(AriaRole.Button, new() { Name = "Edit" }).ClickAsync();
                await page.GetByRole(AriaRole.Textbox, new() { Name = "Value" }).FillAsync("mine");
                await page.Locator("#edit-lease").FillAsync("dead");
                await page.DialogButton("Save").ClickAsync();
                await Expect(page.GetByText("The lease dead does not exist.")).ToBeVisibleAsync();

                await page.Locator("#edit-lease").FillAsync("ac");
                await store.CallAsync("/v3/lease/revoke", new() { ["ID"] = "172" });
                await page.DialogButton("Save").ClickAsync();
                await Expect(page.GetByText("Someone else has deleted this key.")).ToBeVisibleAsync();
                await page.DialogButton("Create the key again").ClickAsync();
                await Expect(page.GetByText("Key saved.")).ToBeVisibleAsync();
                Assert.Equal("mine", await store.GetAsync("ended"));
            },
            expected: "status of 404");
    }

    [Theory]
    [InlineData("key=lost/save", "Save", "Key saved.")]
    [InlineData("folder=lost/rename/", "Rename", "Renamed.")]
    [InlineData("folder=lost/delete/", "Delete", "1 key deleted.")]
    public async Task After_a_lost_response_the_page_finds_out_that_its_change_was_applied(
        string selection, string button, string message)
    {
        var name = selection.Split('=')[1];
        await store.PutAsync(name.EndsWith('/') ? name + "a" : name, "old");
        var before = await store.RevisionAsync();
        await Chromium.VisitAsync(
            store.Page($"keys?{selection}"),
            async page =>
            {
                var write = new Regex("/(console/api/apply|v3/kv/txn)$");
                await page.RouteAsync(write, LoseResponseAsync, new() { Times = 1 });
                await (button == "Save"
                    ? page.GetByRole(AriaRole.Button, new() { Name = "Edit" }).ClickAsync()
                    : page.Locator(".details").ChooseAsync(button));
                if (button == "Rename")
                {
                    await page.GetByLabel("New name").FillAsync("found/");
                }

                await page.DialogButton(button).ClickAsync();

                await Expect(page.GetByText(message)).ToBeVisibleAsync();
                Assert.Equal(before + 1, await store.RevisionAsync());
            },
            expected: "net::ERR_");
    }

    [Fact]
    public Task A_lost_response_to_another_change_is_not_reported_as_a_failure() => Chromium.VisitAsync(
        store.Page("leases"),
        async page =>
        {
            await page.RouteAsync("**/v3/lease/grant", LoseResponseAsync);
            await page.GetByRole(AriaRole.Button, new() { Name = "Grant a lease" }).ClickAsync();
            await page.DialogButton("Grant").ClickAsync();
            await Expect(page.GetByText("The change may or may not have been applied")).ToBeVisibleAsync();
        },
        expected: "net::ERR_");

    [Fact]
    public async Task A_folder_is_not_deleted_with_a_key_that_the_preview_lacked()
    {
        await store.PutAsync("doomed/a", "1");
        await Chromium.VisitAsync(store.Page("keys?folder=doomed/"), async page =>
        {
            await page.Locator(".details").ChooseAsync("Delete");
            await Expect(page.Locator(".planned li")).ToHaveTextAsync(["deletedoomed/a"]);
            await store.PutAsync("doomed/b", "2");
            await page.DialogButton("Delete").ClickAsync();
            await page.DialogButton("Review again").ClickAsync();
            await Expect(page.Locator(".planned li")).ToHaveTextAsync(["deletedoomed/a", "deletedoomed/b"]);
            Assert.Equal("1", await store.GetAsync("doomed/a"));
        });
    }

    private static async Task LoseResponseAsync(IRoute route)
    {
        await route.FetchAsync();
        await route.AbortAsync();
    }
}
