using System.Net;
using Harness;
using Microsoft.Playwright;
using Xunit;
using static Microsoft.Playwright.Assertions;

namespace Browser;

/// <summary>Tests what the console reports while members fail.</summary>
public sealed class OutageTests
{
    [Fact]
    public async Task Members_and_sign_in_explain_a_dead_member_and_a_lost_quorum()
    {
        using var cluster = await TestCluster.StartAsync(3, "--bcrypt-cost=4");
        var leader = await cluster.LeaderAsync();
        var (first, second) = (cluster.Nodes.First(node => node != leader), cluster.Nodes.Last(node => node != leader));
        await EnableAuthenticationAsync(leader);
        await Chromium.VisitAsync(
            $"{leader.ClientUrl}/console/#/members",
            async page =>
            {
                await Expect(page.Locator("header")).ToContainTextAsync("Not signed in");
                await SignInAsync(page);
                var version = typeof(OutageTests).Assembly.GetName().Version!.ToString(3);
                await Expect(page.Column("Health")).ToHaveTextAsync(["healthy", "healthy", "healthy"]);
                await Expect(page.Column("Version")).ToHaveTextAsync([version, version, version]);
                await Expect(page.Column("Entries behind")).ToHaveTextAsync(["0", "0", "0"]);
                await Expect(page.Column("Leader priority")).ToHaveTextAsync(["0", "0", "0"]);

                // The connections of a suspended process stay open.
                first.Process!.Pause();
                await Expect(RowOf(page, first).Locator(".good")).ToHaveCountAsync(0);
                first.Kill();
                await Expect(RowOf(page, first).Locator(".bad")).ToHaveTextAsync("not responding");
                await Expect(RowOf(page, first).Locator(".good, [class*=series]")).ToHaveCountAsync(0);
                await FailToRemoveAsync(page, second, $"Refused to protect the quorum: {first.Name} is not responding. Start or remove {first.Name} first.");

                second.Kill();
                await Expect(RowOf(page, leader)).ToContainTextAsync("no quorum");
                await FailToRemoveAsync(page, second, $"membership changes need a quorum, and {first.Name} and {second.Name} are not responding");
                // The page must open although the user's permissions cannot be read.
                await page.ReloadAsync();
                await Expect(RowOf(page, second)).ToContainTextAsync("not responding");
                await page.GetByRole(AriaRole.Link, new() { Name = "Overview" }).ClickAsync();
                await Expect(page.Locator(".headline strong")).ToHaveTextAsync("No quorum");
                await page.GetByRole(AriaRole.Link, new() { Name = "Members" }).ClickAsync();

                await page.GetByRole(AriaRole.Button, new() { Name = "Sign out" }).ClickAsync();
                await Expect(page.Locator(".sign-in")).ToContainTextAsync("the cluster has not confirmed it");
                await page.ReloadAsync();
                await Expect(page.Locator("header")).ToContainTextAsync("No quorum");
                await Expect(page.Locator(".silence")).ToContainTextAsync("cannot reach a majority of the voting members");
                await SignInAsync(page);
                await Expect(page.Locator(".fault")).ToHaveTextAsync("You cannot sign in until the cluster has a quorum again.");

                // Without a console, a member does not report its health.
                await second.Start("--console=off").WhenReadyAsync();
                await Expect(page.Locator(".silence")).ToBeHiddenAsync();
                await SignInAsync(page);
                await Expect(RowOf(page, second).Locator("[data-heading=Health]")).ToHaveTextAsync("connected");
                await RowOf(page, first).ChooseAsync("Remove");
                await Expect(page.Locator(".what")).ToContainTextAsync("The quorum is then 2 of 2, and the cluster cannot tolerate another failure.");
                await page.DialogButton("Remove").ClickAsync();
                await Expect(page.Locator("header")).ToContainTextAsync("All 2 members are connected");
            },
            expected: ["status of 400", "status of 503", "status of 504"]);
    }

    private static ILocator RowOf(IPage page, Node node) => page.GetByRole(AriaRole.Row).Filter(new() { HasText = node.PeerUrl });

    private static async Task FailToRemoveAsync(IPage page, Node node, string reason)
    {
        await RowOf(page, node).ChooseAsync("Remove");
        await Expect(page.Locator("dialog .warn")).ToContainTextAsync("The remaining members would have no quorum");
        await page.DialogButton("Remove anyway").ClickAsync();
        await Expect(page.Locator(".fault")).ToContainTextAsync(reason);
        await page.DialogButton("Cancel").ClickAsync();
    }

    private static async Task SignInAsync(IPage page)
    {
        await page.GetByRole(AriaRole.Textbox, new() { Name = "User" }).FillAsync("root");
        await page.GetByLabel("Password").FillAsync("secret");
        await page.Keyboard.PressAsync("Enter");
    }

    private static async Task EnableAuthenticationAsync(Node node)
    {
        using var api = new JsonClient(node.ClientUrl);
        foreach (var (path, body) in new[]
        {
            ("user/add", """{"name":"root","password":"secret"}"""),
            ("user/grant", """{"user":"root","role":"root"}"""),
            ("enable", "{}"),
        })
        {
            Assert.Equal(HttpStatusCode.OK, (await api.PostAsync("v3/auth/" + path, body)).Status);
        }
    }
}
