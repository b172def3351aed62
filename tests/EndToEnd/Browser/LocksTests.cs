using System.Text.RegularExpressions;
using Deque.AxeCore.Playwright;
using Harness;
using Microsoft.Playwright;
using Xunit;
using static Microsoft.Playwright.Assertions;

namespace Browser;

/// <summary>Tests the page of locks and elections, and the filter for leases.</summary>
public sealed class LocksTests(Store store) : IClassFixture<Store>
{
    [Fact]
    public Task It_shows_holder_age_and_queue_and_a_release_lets_the_next_client_in() => Chromium.VisitAsync(store.Page("locks?prefix=election/"), async page =>
    {
        await Expect(page.GetByText("No lock or election has a name")).ToBeVisibleAsync();
        await CampaignAsync("election/a", await GrantAsync(2), "anna");
        await store.CallAsync("/v3/kv/put", new() { ["key"] = JsonClient.Base64("address"), ["value"] = JsonClient.Base64("here"), ["lease"] = "2" });
        var waiting = CampaignAsync("election/a", await GrantAsync(1), "<i>bob");
        await Expect(page.Column("State")).ToHaveTextAsync(["leads", "waits (#1)"]);
        await Expect(page.Column("Candidate")).ToHaveTextAsync(["anna", "<i>bob"]);
        await Expect(page.GetByRole(AriaRole.Region, new() { Name = "Locks" })).ToBeHiddenAsync();
        await Expect(page.Column("Age").First).ToHaveTextAsync(new Regex("^(at least )?[1-9][0-9]? (s|min)"));
        Assert.Empty((await page.RunAxe()).Violations.Select(violation => violation.Help));

        await page.GetByRole(AriaRole.Button, new() { Name = "Release election/a" }).ClickAsync();
        await Expect(page.Locator(".what")).ToContainTextAsync(
            "away from “anna” (lease 2), if that client still holds it. "
            + "Next in the queue is “<i>bob” (lease 1). The leader may not notice");
        await page.DialogButton("Release").ClickAsync();
        await waiting;
        await Expect(page.Column("State")).ToHaveTextAsync(["leads"]);
        await Expect(page.Column("Candidate")).ToContainTextAsync("<i>bob");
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
        await Expect(page.Column("Candidate")).ToContainTextAsync("second");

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
        await Expect(page.Column("State")).ToHaveTextAsync(["blocks", "waits (#1)", "holds"]);
        await Expect(page.Column("Name").First).ToContainTextAsync("no holder");
        await Expect(page.Column("Reason").First)
            .ToContainTextAsync("outer/inner/4This key belongs to “outer/inner”");
        await Expect(page.Column("User")).ToHaveTextAsync(["", "unknown", "unknown"]);
        await Expect(page.Column("Reason").Last).ToHaveTextAsync("A client with lease 4");
        await Expect(page.Column("Actions")).ToHaveTextAsync(["", "", "Release …"]);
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
        await Expect(page.Column("Name").First).ToHaveTextAsync("patch2 of 2 holders");
        await Expect(page.Column("User")).ToHaveTextAsync(["anna", "anna", "anna"]);
        await Expect(page.Column("Machine")).ToHaveTextAsync(["apwsh 7", "bpwsh 7", "cpwsh 7"]);
        await Expect(page.Column("Reason").First).ToHaveTextAsync("<b>x;");
        await Expect(page.GetByText("Elections", new() { Exact = true })).ToBeHiddenAsync();
        var timeLeft = page.Column("Time left").First.GetByRole(AriaRole.Link);
        await Expect(timeLeft).ToHaveTextAsync(new Regex(@"^1 h \d+ min$"));
        await timeLeft.ClickAsync();
        await Expect(page.Column("Lease")).ToHaveTextAsync(["6"]);
    });

    [Theory]
    [InlineData(ColorScheme.Light, Chromium.Wide)]
    [InlineData(ColorScheme.Dark, Chromium.Phone)]
    public async Task A_key_that_is_not_a_claim_is_named_and_never_leads(ColorScheme scheme, int width)
    {
        var name = $"billing{width}";
        await PutAsync($"{name}/2027-01-03", "done", await GrantAsync(width));
        await PutAsync($"{name}/{width + 1:x}", "anna", await GrantAsync(width + 1));
        await PutAsync($"{name}/<b>notes", "", await GrantAsync(width + 2));
        await Chromium.VisitAsync(store.Page($"locks?prefix={name}"), LookAsync, scheme, width);

        async Task LookAsync(IPage page)
        {
            await Expect(page.Column("State")).ToHaveTextAsync(["blocks", "waits (#1)", "will block"]);
            await Expect(page.Column("Name").First).ToHaveTextAsync($"{name}no leader");
            await Expect(page.Column("Candidate")).ToContainTextAsync(
                [$"{name}/2027-01-03This key belongs to no client", "anna", $"{name}/<b>notes"]);
            await Expect(page.Column("Time left")).ToContainTextAsync(["1 h ", "1 h "]);
            await Expect(page.GetByRole(AriaRole.Button, new() { Name = "Release" })).ToHaveCountAsync(0);
            Assert.Empty((await page.RunAxe()).Violations.Select(violation => violation.Help));
            Assert.True(await page.EvaluateAsync<bool>("document.documentElement.scrollWidth <= innerWidth"));

            await store.CallAsync("/v3/lease/revoke", new() { ["ID"] = $"{width}" });
            await Expect(page.Column("State")).ToHaveTextAsync(["leads", "will block"]);
        }
    }

    [Fact]
    public async Task Data_is_not_listed_and_hides_no_key_that_blocks()
    {
        await store.FillAsync(1100, i => $"stored/data/{i}");
        await PutAsync("stored/session", "", await GrantAsync(0x70));
        await PutAsync("stored/71", "anna", await GrantAsync(0x71));

        await Chromium.VisitAsync(store.Page("locks?prefix=stored"), async page =>
        {
            await Expect(page.Column("State")).ToHaveTextAsync(["blocks", "waits (#1)"]);
            await store.CallAsync("/v3/lease/revoke", new() { ["ID"] = $"{0x70}" });
            await Expect(page.Column("State")).ToHaveTextAsync(["leads"]);
        });
    }

    [Fact]
    public async Task A_claim_that_is_named_after_a_decimal_lease_is_found()
    {
        const string lease = "7587869470816231431";
        await store.CallAsync("/v3/lease/grant", new() { ["ID"] = lease, ["TTL"] = "6000" });
        await PutAsync($"npm/{lease}", "web1", lease);

        await Chromium.VisitAsync(
            store.Page("locks?prefix=npm"), page => Expect(page.Column("State")).ToHaveTextAsync(["leads"]));
    }

    [Fact]
    public async Task The_filter_finds_leases_by_ID_or_key_beyond_the_first_page()
    {
        for (var id = 0xabc00; id < 0xabc20; id++)
        {
            await PutAsync($"services/Web-{id - 0xabc00}.example", "", await GrantAsync(id));
        }

        await Chromium.VisitAsync(store.Page("leases?filter=abc"), async page =>
        {
            await Expect(page.GetByText(new Regex(@"^32 of \d+ leases$"))).ToBeVisibleAsync();
            await Expect(page.Column("Lease")).ToHaveCountAsync(25);
            foreach (var (text, lease) in new[]
            {
                (" web-31. ", "abc1f"), ("0xABC1E", "abc1e"), ("00000000000abc1d", "abc1d"),
                ($"{0xabc1c}", "abc1c"),
            })
            {
                await page.GetByLabel("Filter by ID or key").FillAsync(text);
                await Expect(page.Column("Lease")).ToHaveTextAsync([lease]);
            }

            await page.GetByLabel("Filter by ID or key").FillAsync("nothing");
            await Expect(page.GetByText(new Regex(@"^0 of \d+ leases$"))).ToBeVisibleAsync();
        });
    }

    private async Task PutAsync(string key, string value, string lease) => await store.CallAsync(
        "/v3/kv/put",
        new() { ["key"] = JsonClient.Base64(key), ["value"] = JsonClient.Base64(value), ["lease"] = lease });

    private async Task<string> GrantAsync(int id) =>
        (string)(await store.CallAsync("/v3/lease/grant", new() { ["ID"] = $"{id}", ["TTL"] = "6000" }))["ID"]!;

    private async Task CampaignAsync(string name, string lease, string value) => await store.CallAsync(
        "/v3/election/campaign", new() { ["name"] = JsonClient.Base64(name), ["lease"] = lease, ["value"] = JsonClient.Base64(value) });
}
