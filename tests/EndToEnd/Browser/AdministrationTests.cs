using Harness;
using Microsoft.Playwright;
using Xunit;
using static Microsoft.Playwright.Assertions;

namespace Browser;

/// <summary>Tests that the console follows changes of permissions, and protects the cluster and the session
/// when members change.</summary>
public sealed class AdministrationTests(Team team) : IClassFixture<Team>
{
    [Fact]
    public Task Watch_marks_a_new_permission_and_then_shows_its_keys() => team.VisitAsync(
        "anna",
        0,
        "watch",
        async page =>
        {
            await Expect(page.GetByText("Waiting for changes.")).ToBeVisibleAsync();
            var perm = new { key = JsonClient.Base64("granted") };
            await team.CallAsync("auth/role/grant", new { name = "web", perm });
            await Expect(page.GetByText("Your permissions have changed.")).ToBeVisibleAsync();
            await team.PutAsync("granted", "");
            await Expect(page.Column("Key")).ToHaveTextAsync(["granted"]);
        },
        "status of 400");

    [Fact]
    public async Task An_administrator_who_loses_root_loses_the_page_and_leaves_no_errors_behind()
    {
        await team.CallAsync("auth/user/add", new { name = "admin", password = "secret" });
        await team.CallAsync("auth/user/grant", new { user = "admin", role = "root" });
        await team.VisitAsync(
            "admin",
            0,
            "users",
            async page =>
            {
                await page.PressButtonAsync("Add a role");
                await team.CallAsync("auth/user/revoke", new { name = "admin", role = "root" });
                await Expect(page.GetByText("admin does not have permission to see this."))
                    .ToBeVisibleAsync();
                await Expect(page.Locator("table, dialog, .notices .bad")).ToHaveCountAsync(0);

                await page.EvaluateAsync(
                    "import('./components/notices.js')"
                    + ".then(({ notify }) => [1, 2].forEach(() => notify('Failed.', 'bad')))");
                await Expect(page.Locator(".notices .bad")).ToHaveCountAsync(1);
                await page.PressButtonAsync("Sign out");
                await Team.SignInAsync(page, "root");
                Assert.Equal(0, await page.Locator(".notices .bad").CountAsync());
            },
            "status of 400",
            "status of 401",
            "status of 403");
    }

    [Fact]
    public Task The_link_to_another_member_opens_a_new_tab_and_keeps_the_session() =>
        team.VisitAsync("root", 0, "overview", async page =>
        {
            var other = await page.Context.RunAndWaitForPageAsync(() =>
                page.GetByRole(AriaRole.Link, new() { Name = team.Cluster.Nodes[1].Name }).ClickAsync());
            await Expect(other.Locator(".sign-in")).ToBeVisibleAsync();
            await page.NavigateAsync("Users");
            await Expect(page.GetByText("Authentication is enabled. Clients")).ToBeVisibleAsync();
        });

    [Fact]
    public Task Removing_the_member_that_serves_the_page_says_so_first() =>
        team.VisitAsync("root", 0, "members", async page =>
        {
            await page.GetByRole(AriaRole.Row).Filter(new() { HasText = "(this member)" })
                .ChooseAsync("Remove");
            await Expect(page.Locator("dialog .warn")).ToContainTextAsync("n1 serves this page");
            await Expect(page.DialogButton("Remove anyway")).ToBeEnabledAsync();
        });

    [Fact]
    public async Task A_voter_that_would_cost_the_quorum_is_refused_and_a_learner_is_offered()
    {
        using var cluster = await TestCluster.StartAsync(1, "--console=write");
        var joiner = cluster.PlanJoiner();
        await Chromium.VisitAsync($"{cluster.Nodes[0].ClientUrl}/console/#/members", async page =>
        {
            await page.PressButtonAsync("Add a member");
            await page.GetByLabel("Peer URL").FillAsync(joiner.PeerUrl);
            await page.GetByLabel("Add it as a voting member").CheckAsync();
            await Expect(page.Locator("dialog .fault")).ToContainTextAsync("would stop all writes");
            await Expect(page.DialogButton("Add")).ToBeDisabledAsync();

            await page.DialogButton("Add it as a learner instead").ClickAsync();
            await page.DialogButton("Add").ClickAsync();
            await Expect(page.GetByText("select “Promote” in its menu")).ToBeVisibleAsync();
            await Expect(page.Column("Role")).ToHaveTextAsync(["learner", "leader"]);
            // Neither removing the only voter nor promoting a member that has not started can succeed.
            await Expect(page.Locator("tbody .menu button")).ToHaveTextAsync(["Remove …"]);
        });
    }

    [Fact]
    public Task The_user_root_and_the_role_root_offer_no_action_that_must_fail() =>
        team.VisitAsync("root", 0, "users", async page =>
        {
            await page.PressButtonAsync("Change the user root");
            await Expect(page.Locator(":popover-open button"))
                .ToHaveTextAsync(["Grant a role …", "New password …"]);
            await Expect(page.GetByLabel("Revoke the role root from root")).ToHaveCountAsync(0);
            await Expect(page.GetByLabel("Change the role root")).ToHaveCountAsync(0);
        });
}
