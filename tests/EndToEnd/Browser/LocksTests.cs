using System.Text.RegularExpressions;
using Deque.AxeCore.Playwright;
using Harness;
using Microsoft.Playwright;
using Xunit;
using static Microsoft.Playwright.Assertions;

namespace Browser;

/// <summary>Tests the page of locks and elections.</summary>
public sealed class LocksTests(Store store) : IClassFixture<Store>
{
    [Fact]
    public Task It_shows_holder_age_and_queue_and_a_release_lets_the_next_client_in() => Chromium.VisitAsync(store.Page("locks?prefix=election/"), async page =>
    {
        await Expect(page.GetByText("No locks are held")).ToBeVisibleAsync();
        await CampaignAsync("election/a", await GrantAsync(2), "anna");
        await store.CallAsync("/v3/kv/put", new() { ["key"] = JsonClient.Base64("address"), ["value"] = JsonClient.Base64("here"), ["lease"] = "2" });
        var waiting = CampaignAsync("election/a", await GrantAsync(1), "<i>bob");
        await Expect(page.Column("State")).ToHaveTextAsync(["holds", "waits (#1)"]);
        await Expect(page.Column("Client")).ToHaveTextAsync(["anna · lease 2 · key", "<i>bob · lease 1 · key"]);
        await Expect(page.Column("Age").First).ToHaveTextAsync(new Regex("^(at least )?[1-9][0-9]? (s|min)"));
        Assert.Empty((await page.RunAxe()).Violations.Select(violation => violation.Help));

        await page.GetByRole(AriaRole.Button, new() { Name = "Release election/a" }).ClickAsync();
        await Expect(page.Locator(".what")).ToContainTextAsync(
            "away from “anna” (lease 2), if that client still holds it. Next in the queue is “<i>bob” (lease 1). The holder may not notice");
        await page.DialogButton("Release").ClickAsync();
        await waiting;
        await Expect(page.Column("State")).ToHaveTextAsync(["holds"]);
        await Expect(page.Column("Client")).ToContainTextAsync("<i>bob");
        Assert.Equal("here", await store.GetAsync("address"));
    });

    [Fact]
    public Task A_release_spares_a_later_holder_even_with_the_same_key() => Chromium.VisitAsync(store.Page("locks?prefix=again"), async page =>
    {
        await CampaignAsync("again", await GrantAsync(3), "first");
        await page.GetByRole(AriaRole.Button, new() { Name = "Release again" }).ClickAsync();
        // The equivalent command releases the first holder, and then has no effect either.
        var command = await page.GetByRole(AriaRole.Region, new() { Name = "Command for kvctl" }).InnerTextAsync();
        Task RunAsync() => Command.RunAsync(
            "sh",
            ["-c", command.Replace("| kvctl", "| \"$0\" \"$@\"", StringComparison.Ordinal), .. KvCtl.Words]);
        await RunAsync();
        Assert.Null(await store.GetAsync("again/3"));
        await CampaignAsync("again", "3", "second");
        await Expect(page.Column("Client")).ToContainTextAsync("second");

        await page.DialogButton("Release").ClickAsync();
        await Expect(page.Locator(".fault")).ToContainTextAsync("Nothing was released");
        await RunAsync();
        Assert.Equal("second", await store.GetAsync("again/3"));
    });

    [Fact]
    public Task A_client_that_waits_for_a_nested_lock_is_not_shown_as_a_holder() => Chromium.VisitAsync(store.Page("locks?prefix=outer"), async page =>
    {
        await CampaignAsync("outer/inner", await GrantAsync(4), "");
        var waiting = CampaignAsync("outer", await GrantAsync(5), "");
        await Expect(page.Column("State")).ToHaveTextAsync(["waits (#1)", "holds"]);
        await Expect(page.Column("Name").First).ToContainTextAsync("Blocked by an older key in outer/");
        await Expect(page.Column("Actions")).ToHaveTextAsync(["", "Release …"]);
        await store.CallAsync("/v3/lease/revoke", new() { ["ID"] = "4" });
        await waiting;
        await Expect(page.Column("State")).ToHaveTextAsync(["holds"]);
    });

    [Fact]
    public Task It_names_all_holders() => Chromium.VisitAsync(store.Page("locks?prefix=patch"), async page =>
    {
        // As for a lock with an owner, the keys are not named after the lease.
        var lease = await GrantAsync(6);
        foreach (var machine in "abc")
        {
            var note = $"kv-lock; machine={machine}; user=anna; process=pwsh 7; max=2; reason=<b>x%3B";
            await store.CallAsync("/v3/kv/put", new()
            {
                ["key"] = JsonClient.Base64($"patch/{machine}"),
                ["value"] = JsonClient.Base64(note),
                ["lease"] = lease,
            });
        }

        await Expect(page.Column("State")).ToHaveTextAsync(["holds", "holds", "waits (#1)"]);
        await Expect(page.Column("Client").First).ToContainTextAsync("anna on a (pwsh 7): <b>x; · lease 6");
    });

    private async Task<string> GrantAsync(int id) =>
        (string)(await store.CallAsync("/v3/lease/grant", new() { ["ID"] = $"{id}", ["TTL"] = "6000" }))["ID"]!;

    private async Task CampaignAsync(string name, string lease, string value) => await store.CallAsync(
        "/v3/election/campaign", new() { ["name"] = JsonClient.Base64(name), ["lease"] = lease, ["value"] = JsonClient.Base64(value) });
}
