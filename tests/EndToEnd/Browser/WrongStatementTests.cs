using System.Text.Json.Nodes;
using Harness;
using Microsoft.Playwright;
using Xunit;
using static Microsoft.Playwright.Assertions;

namespace Browser;

/// <summary>Tests situations in which an obvious sentence would be false.</summary>
public sealed class WrongStatementTests(Store store) : IClassFixture<Store>
{
    [Fact]
    public Task A_filter_without_a_match_does_not_say_that_there_are_no_tasks() => Chromium.VisitAsync(
        store.Page("tasks?prefix=other"),
        page => Expect(page.Locator(".empty"))
            .ToHaveTextAsync("No task has a name that begins with “other”."));

    [Fact]
    public async Task Tasks_shows_all_times_in_the_zone_of_the_browser()
    {
        await store.PutAsync(
            "kv-tasks/missed/record",
            "kv-task 1\nschedule; cron=0 0 * * *; zone=UTC; machine=m; first=1; seen=1"
            + "\nrun; at=1456704000000; start=1456704001000; machine=web1; attempt=1; outcome=Succeeded");
        await Chromium.VisitAsync(store.Page("overview"), async page =>
        {
            var browser = await page.Context.NewCDPSessionAsync(page);
            await browser.SendAsync("Emulation.setTimezoneOverride", new() { ["timezoneId"] = "Asia/Tokyo" });
            await page.NavigateAsync("Tasks");
            await Expect(page.Column("Next run")).ToContainTextAsync(" 09:00:00");
            await Expect(page.Column("State")).ToContainTextAsync(" 09:00:00 did not run.");
        });
    }

    [Fact]
    public async Task The_filter_of_leases_shows_the_key_that_matched()
    {
        await store.CallAsync("/v3/lease/grant", new() { ["ID"] = 1, ["TTL"] = 6000 });
        foreach (var key in (string[])["a", "b", "c", "d", "z/Wanted"])
        {
            await store.CallAsync("/v3/kv/put", new() { ["key"] = JsonClient.Base64(key), ["lease"] = 1 });
        }

        await Chromium.VisitAsync(store.Page("leases?filter=wanted"), page =>
            Expect(page.Column("Keys").GetByRole(AriaRole.Link).First).ToHaveTextAsync("z/Wanted"));
    }

    [Fact]
    public async Task A_lock_without_an_expiry_never_expires_on_any_page()
    {
        await KvCtl.RunAsync($"--endpoints={store.Url}", "lock", "endless", "--owner=me", "--no-expiry");
        await Chromium.VisitAsync(store.Page("locks"), async page =>
        {
            await Expect(page.Column("Time left")).ToHaveTextAsync(["never expires"]);
            await page.Column("Time left").GetByRole(AriaRole.Link).ClickAsync();
            await Expect(page.Column("Lease")).ToHaveCountAsync(1);
            await Expect(page.Column("Time left")).ToHaveTextAsync(["never expires"]);
            await page.Column("Keys").GetByRole(AriaRole.Link).ClickAsync();
            await Expect(page.Locator(".facts")).ToContainTextAsync("never expires");
        });
    }

    [Fact]
    public async Task A_member_that_never_started_is_not_said_to_have_stopped()
    {
        await store.CallAsync(
            "/v3/cluster/member/add",
            new() { ["peerURLs"] = new JsonArray("http://127.0.0.1:1"), ["isLearner"] = true });
        await Chromium.VisitAsync(store.Page("overview"), page =>
            Expect(page.Locator(".stack")).ToContainTextAsync("has not started yet. Start it at http://"));
    }

    [Fact]
    public async Task Revoke_and_sign_in_report_a_lost_quorum_only_while_it_lasts()
    {
        using var cluster = await TestCluster.StartAsync(2, "--bcrypt-cost=4");
        var (own, other) = (cluster.Nodes[0], cluster.Nodes[1]);
        using var api = await StatementTests.EnableAuthenticationAsync(cluster);
        await api.PostAsync("/v3/lease/grant", """{"TTL":6000}""");
        await Chromium.VisitAsync(
            $"{own.ClientUrl}/console/#/leases",
            async page =>
            {
                await Team.SignInAsync(page, "root");
                await Expect(page.Column("Lease")).ToHaveCountAsync(1);
                other.Kill();
                await Expect(page.Locator("header")).ToContainTextAsync("No quorum");
                await page.Locator("tbody").ChooseAsync("Revoke");
                await Expect(page.Locator("dialog .fault")).ToContainTextAsync("The cluster has no quorum");
                await Expect(page.DialogButton("Revoke")).ToBeDisabledAsync();

                await Chromium.VisitAsync($"{own.ClientUrl}/console/", SignInDuringOutageAsync);
                await Expect(page.DialogButton("Revoke")).ToBeEnabledAsync();
            },
            expected: ["status of 503", "status of 504"]);

        async Task SignInDuringOutageAsync(IPage page)
        {
            await page.GetByRole(AriaRole.Textbox, new() { Name = "User" }).FillAsync("root");
            await page.PressButtonAsync("Sign in");
            await Expect(page.Locator(".sign-in")).ToContainTextAsync("quorum");
            await other.Start().WhenReadyAsync();
            await Expect(page.Locator(".sign-in")).Not.ToContainTextAsync("quorum");
        }
    }
}
