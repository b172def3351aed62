using System.Text.RegularExpressions;
using Harness;
using Microsoft.Playwright;
using Xunit;
using static Microsoft.Playwright.Assertions;

namespace Browser;

/// <summary>Tests how a team finds a change, and takes it back.</summary>
public sealed class UndoTests(Team team) : IClassFixture<Team>
{
    [Fact]
    public async Task A_folder_lists_who_changed_it_and_a_change_opens_to_its_differences()
    {
        await team.ChangeAsync("root", "first", "old", "app/list/a", "app/list/b");
        var bad = await team.ChangeAsync("anna", "<b>ticket 7", "new", "app/list/a", "app/list/c", "web/x");
        await team.ChangeAsync("root", "hidden", "1", "private/list");
        await team.VisitAsync("anna", 0, "keys?folder=app/list/", async page =>
        {
            await Expect(page.Column("Author")).ToHaveTextAsync(["anna", "root"]);
            await Expect(page.Column("Comment")).ToHaveTextAsync(["<b>ticket 7", "first"]);
            await Expect(page.Column("Keys")).ToHaveTextAsync(["2", "2"]);
            await Expect(page.Column("When").First).ToContainTextAsync(new Regex(@"\d:\d\d"));
            await page.RequireAccessibleAsync();

            await page.PressButtonAsync($"Revision {bad}");
            await Expect(page.Locator("dialog li .name")).ToHaveTextAsync(["app/list/a", "app/list/c"]);
            await Expect(page.Locator(".diff > div")).ToHaveTextAsync(["- old", "+ new"]);
            await page.RequireAccessibleAsync();
            await page.DialogButton("Close").ClickAsync();

            // The list of all keys leaves out the change that anna may not read.
            await page.NavigateAsync("Keys");
            await Expect(page.Column("Keys").First).ToHaveTextAsync("3");
            await Expect(page.Column("Comment").First).ToHaveTextAsync("<b>ticket 7");

            await page.EvaluateAsync("location.hash = '#/keys?key=app/list/c'");
            await page.GetByText("History", new() { Exact = true }).ClickAsync();
            await page.GetByRole(AriaRole.Link, new() { Name = "Whole change" }).ClickAsync();
            await Expect(page.Locator("dialog li .name"))
                .ToHaveTextAsync(["app/list/a", "app/list/c", "web/x"]);
        });
    }

    [Fact]
    public async Task An_undo_reverts_one_change_and_keeps_the_later_edit_of_a_colleague()
    {
        var first = await team.ChangeAsync("root", "", "good", "app/one/a", "app/one/b");
        var bad = await team.ChangeAsync("root", "bad deployment", "bad", "app/one/a", "app/one/new");
        await team.ChangeAsync("anna", "", "later", "app/one/b");
        await team.VisitAsync(
            "anna",
            1,
            "keys?folder=app/one/",
            async page =>
            {
                await ReviewUndoAsync(page, bad);
                await Expect(page.Locator(".planned li"))
                    .ToHaveTextAsync(["changeapp/one/a", "deleteapp/one/new"]);
                await Expect(page.Locator(".diff > div")).ToHaveTextAsync(["- bad", "+ good"]);
                await page.RequireAccessibleAsync();
                await page.DialogButton("Undo").ClickAsync();
                await Expect(page.Column("Comment").First).ToHaveTextAsync($"undo Undo revision {bad}");
                await Expect(page.Column("Author").First).ToHaveTextAsync("anna");
                Assert.Equal("good", await team.ReadAsync("app/one/a"));
                Assert.Equal("later", await team.ReadAsync("app/one/b"));
                Assert.Null(await team.ReadAsync("app/one/new"));

                await ReviewUndoAsync(page, first);
                await Expect(page.Locator("dialog .fault")).ToContainTextAsync(
                    "'app/one/b' has changed in the meantime. An undo would overwrite that later change.");
                await Expect(page.DialogButton("Undo")).ToBeDisabledAsync();
            },
            "status of 400",
            "status of 412");
    }

    [Fact]
    public async Task An_undo_of_an_undo_or_beyond_the_folder_needs_a_confirmation()
    {
        var wide = await team.ChangeAsync("root", "", "1", "app/wide/a", "web/wide");
        await team.VisitAsync("anna", 0, "keys?prefix=app/wide/", async page =>
        {
            await ReviewUndoAsync(page, wide);
            await Expect(page.Locator("dialog .warn")).ToContainTextAsync("not listed, such as 'web/wide'");
            await page.DialogButton("Undo anyway").ClickAsync();
            await Expect(page.GetByText("Change undone.")).ToBeVisibleAsync();
            Assert.Null(await team.ReadAsync("web/wide"));

            await ReviewUndoAsync(page, wide + 1);
            await Expect(page.Locator("dialog .warn")).ToContainTextAsync($"the undo of revision {wide}");
            await page.DialogButton("Undo anyway").ClickAsync();
            await Expect(page.Column("Author")).ToHaveCountAsync(3);
            Assert.Equal("1", await team.ReadAsync("web/wide"));
        });
    }

    [Fact]
    public async Task An_undo_of_a_change_with_hidden_keys_says_why_it_is_refused()
    {
        var mixed = await team.ChangeAsync("root", "", "1", "app/mixed/a", "private/mixed");
        await team.VisitAsync(
            "anna",
            0,
            "keys?folder=app/mixed/",
            async page =>
            {
                await ReviewUndoAsync(page, mixed);
                await Expect(page.Locator("dialog .fault"))
                    .ToContainTextAsync("it has also changed keys that the user may not read");
            },
            "status of 403");
    }

    [Fact]
    public async Task A_restore_names_the_later_changes_and_their_authors()
    {
        var past = await team.ChangeAsync("root", "", "good", "app/later/a", "app/later/b", "app/later/c");
        await team.ChangeAsync("root", "bad deployment", "bad", "app/later/a");
        await team.ChangeAsync("anna", "my fix", "fixed", "app/later/b");
        await team.ChangeAsync("anna", "no effect", "good", "app/later/c");
        await team.VisitAsync("root", 0, $"keys?folder=app/later/&revision={past}", async page =>
        {
            await page.Locator(".details").ChooseAsync("Restore");
            await Expect(page.Locator(".reverted strong"))
                .ToHaveTextAsync("It reverts 2 later changes by anna, root.");
            await Expect(page.Locator(".reverted li"))
                .ToContainTextAsync(["anna: my fix", "root: bad deployment"]);
            await page.RequireAccessibleAsync();
        });
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_undo_is_applied_once_although_the_leader_dies_during_it(bool isResponseLost)
    {
        using var cluster = await TestCluster.StartAsync(3, "--console=write");
        var leader = await cluster.LeaderAsync();
        var follower = cluster.Nodes.First(node => node != leader);
        using var api = new JsonClient(follower.ClientUrl);
        await api.PostAsync("/v3/kv/put", """{"key":"YQ==","value":"MQ=="}""");
        var bad = (await api.PostAsync("/v3/kv/put", """{"key":"YQ==","value":"Mg=="}""")).Header("revision");
        await Chromium.VisitAsync(
            $"{follower.ClientUrl}/console/#/keys",
            async page =>
            {
                await ReviewUndoAsync(page, bad);
                await page.RouteAsync("**/console/api/apply", InterruptAsync, new() { Times = 1 });
                await page.DialogButton("Undo").ClickAsync();
                await Expect(page.GetByText("Change undone.")).ToBeVisibleAsync();
            },
            expected: ["net::ERR_", "WebSocket", "status of 409", "status of 503"]);

        var found = await api.PostAsync("/v3/kv/range", """{"key":"YQ=="}""");
        Assert.Equal("1", JsonClient.Text(found.Body["kvs"]![0]!["value"]));
        Assert.Equal(bad + 1, found.Header("revision"));

        async Task InterruptAsync(IRoute route)
        {
            if (isResponseLost)
            {
                await route.FetchAsync();
                leader.Kill();
                await route.AbortAsync();
                return;
            }

            // The follower still takes the suspended member for its leader when the request arrives.
            leader.Process!.Pause();
            await route.ContinueAsync();
            await route.Request.Frame.Page.WaitForResponseAsync("**/console/api/cluster*");
            leader.Kill();
        }
    }

    internal static async Task ReviewUndoAsync(IPage page, long revision)
    {
        await page.PressButtonAsync($"Revision {revision}");
        await page.DialogButton("Undo …").ClickAsync();
    }
}
