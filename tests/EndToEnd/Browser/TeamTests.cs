using System.Net;
using System.Text.Json;
using System.Text.RegularExpressions;
using Harness;
using Microsoft.Playwright;
using Xunit;
using static Microsoft.Playwright.Assertions;

namespace Browser;

/// <summary>Tests the console with several people, limited permissions and several members.</summary>
public sealed class TeamTests(Team team) : IClassFixture<Team>
{
    [Fact]
    public async Task A_double_click_on_Save_does_not_overwrite_the_edit_of_another_person()
    {
        await team.PutAsync("app/shared", "old");
        await team.WhenAppliedAsync();
        await team.VisitAsync("anna", 1, "keys?key=app/shared", async page =>
        {
            await EditAsync(page, "anna's");
            await team.VisitAsync("root", 2, "keys?key=app/shared", async other =>
            {
                await EditAsync(other, "root's");
                await other.DialogButton("Save").ClickAsync();
                await Expect(other.GetByText("Key saved.")).ToBeVisibleAsync();
            });

            await page.DialogButton("Save").DblClickAsync();
            await Expect(page.GetByText("Someone else has saved revision")).ToBeVisibleAsync();
            await Expect(page.DialogButton("Save")).ToBeDisabledAsync();
            Assert.Equal("root's", JsonClient.Text((await team.GetAsync("app/shared"))!["value"]));

            await page.DialogButton("Overwrite their version").ClickAsync();
            await Expect(page.GetByText("Key saved.")).ToBeVisibleAsync();
            Assert.Equal("anna's", JsonClient.Text((await team.GetAsync("app/shared"))!["value"]));
        });
    }

    [Fact]
    public async Task The_history_shows_the_time_author_and_comment_of_each_revision()
    {
        await team.PutAsync("app/from/a", "1");
        await team.PutAsync("app/to/a", "0");
        await team.VisitAsync("anna", 1, "keys?folder=app/from/", async page =>
        {
            await page.Locator(".details").ChooseAsync("Copy to");
            await page.GetByLabel("Copy to").FillAsync("app/to/");
            await page.GetByLabel("Comment").FillAsync("Größe <b>100 %</b>");
            await Expect(page.GetByRole(AriaRole.Dialog)).ToContainTextAsync("-Comment 'Größe <b>100 %</b>'");
            await page.DialogButton("Copy anyway").ClickAsync();
            await Expect(page.GetByText("Copied.")).ToBeVisibleAsync();

            await page.EvaluateAsync("location.hash = '#/keys?key=app/to/a'");
            await page.GetByText("History", new() { Exact = true }).ClickAsync();
            await Expect(page.Locator(".versions .record")).ToHaveTextAsync(
                [new Regex(@"\d:\d\d.* anna: Größe <b>100 %</b>$"), new Regex(@"\d:\d\d.* root$")]);
        });
    }

    [Fact]
    public async Task An_export_has_each_key_once_although_two_roles_allow_it()
    {
        await team.PutAsync("app/export/a", "1");
        await team.VisitAsync("anna", 0, "keys?folder=app/export/", async page =>
        {
            await page.GetByRole(AriaRole.Button, new() { Name = "Export", Exact = true }).ClickAsync();
            await page.DialogButton("Export").ClickAsync();
            await Expect(page.GetByText("1 key exported.")).ToBeVisibleAsync();
        });
    }

    [Theory]
    [InlineData("Copy", "private/", "app/stolen/")]
    [InlineData("Copy", "app/own/", "private/")]
    [InlineData("Delete", "private/", "")]
    public async Task The_node_plans_and_applies_a_change_with_the_permissions_of_its_caller(
        string action, string from, string to)
    {
        await team.PutAsync("private/a", "secret");
        await team.PutAsync("app/own/a", "1");
        var revision = (string?)(await team.GetAsync("app/own/a"))!["mod_revision"];
        var order = JsonSerializer.Serialize(new
        {
            action,
            key = JsonClient.Base64(from),
            target = JsonClient.Base64(to),
            isFolder = true,
            approval = new { id = new byte[16], revision, count = 1 },
        });
        using var api = await team.LogInAsync("anna");

        Assert.Equal(HttpStatusCode.Forbidden, (await api.PostAsync("/console/api/preview", order)).Status);
        Assert.Equal(HttpStatusCode.Forbidden, (await api.PostAsync("/console/api/apply", order)).Status);
        api.UseToken(null);
        Assert.Contains("user name is empty", $"{(await api.PostAsync("/console/api/apply", order)).Body}");
        Assert.Equal("secret", JsonClient.Text((await team.GetAsync("private/a"))!["value"]));
    }

    [Fact]
    public async Task A_limited_user_sees_all_keys_of_their_lease_and_revokes_it()
    {
        await team.CallAsync("lease/grant", new { ID = 0xa1, TTL = 6000 });
        await team.CallAsync("lease/grant", new { ID = 0xb1, TTL = 6000 });
        await team.PutAsync("private/leased", "", lease: 0xb1);
        string[] keys = [.. Enumerable.Range(0, 5).Select(i => $"app/leased/{i}")];
        foreach (var key in keys)
        {
            await team.PutAsync(key, "", lease: 0xa1);
        }

        await team.VisitAsync(
            "anna",
            0,
            "leases",
            async page =>
            {
                await Expect(page.GetByText("1 lease with keys that you may read")).ToBeVisibleAsync();
                await page.GetByRole(AriaRole.Link, new() { Name = "and 2 more" }).ClickAsync();
                await Expect(page.Column("Keys").GetByRole(AriaRole.Link)).ToHaveTextAsync(keys);
                await page.Locator("tbody").ChooseAsync("Revoke");
                await Expect(page.GetByRole(AriaRole.Dialog).GetByRole(AriaRole.Link)).ToHaveTextAsync(keys);
                await page.DialogButton("Revoke").ClickAsync();
                await Expect(page.GetByText("Lease a1 has ended.")).ToBeVisibleAsync();
            },
            "status of 403");
    }

    [Fact]
    public async Task A_limited_user_sees_a_new_lease_without_keys_and_finds_it_by_its_ID()
    {
        await team.CallAsync("lease/grant", new { ID = 0xb2, TTL = 6000 });
        await team.PutAsync("private/other", "", lease: 0xb2);
        await team.VisitAsync(
            "anna",
            0,
            "leases",
            async page =>
            {
                await page.GetByRole(AriaRole.Button, new() { Name = "Grant a lease" }).ClickAsync();
                await page.GetByLabel("Time to live").FillAsync("6000");
                await page.DialogButton("Grant").ClickAsync();
                var id = (await page.Locator(".notices span").InnerTextAsync()).Split(' ')[1];
                await Expect(page.Column("Lease")).ToContainTextAsync([id]);

                await page.ReloadAsync();
                await page.GetByLabel("Filter").FillAsync(id);
                await Expect(page.Column("Lease")).ToContainTextAsync([id]);
            },
            "status of 403");
    }

    [Fact]
    public Task Watch_shows_each_change_once_and_in_order_and_continues_after_Back_until_a_sign_out() =>
        team.VisitAsync(
            "anna",
            2,
            "watch",
            async page =>
            {
                await Expect(page.GetByText("Waiting for changes.")).ToBeVisibleAsync();
                string[] keys = ["web/1", "app/2", "web/3", "app/4"];
                foreach (var key in keys)
                {
                    await team.PutAsync(key, "");
                }

                await Expect(page.Column("Key")).ToHaveTextAsync(Enumerable.Reverse(keys));
                await page.GetByRole(AriaRole.Link, new() { Name = "app/4" }).ClickAsync();
                await Expect(page.Locator(".details h2")).ToHaveTextAsync("app/4");
                await team.PutAsync("web/5", "");
                await page.GoBackAsync();
                await Expect(page.Column("Key")).ToHaveCountAsync(5);

                await page.GetByRole(AriaRole.Button, new() { Name = "Sign out" }).ClickAsync();
                await team.PutAsync("app/6", "");
                await Team.SignInAsync(page, "anna");
                await Expect(page.GetByText("Waiting for changes")).ToBeVisibleAsync();
                await Expect(page.Column("Key")).ToHaveCountAsync(0);
            },
            "status of 401");

    [Fact]
    public Task A_login_that_the_cluster_no_longer_accepts_leads_to_the_sign_in_page_with_the_reason() =>
        team.VisitAsync(
            "anna",
            1,
            "keys",
            async page =>
            {
                await team.CallAsync("auth/user/changepw", new { name = "anna", password = "other" });
                await Expect(page.Locator(".sign-in")).ToContainTextAsync("Your session has ended");
                await team.CallAsync("auth/user/changepw", new { name = "anna", password = "secret" });
                await team.WhenAppliedAsync();
            },
            "status of 400",
            "status of 401");

    [Fact]
    public Task Root_makes_several_changes_with_one_sign_in_and_the_password_is_not_stored() =>
        team.VisitAsync(
            "root",
            0,
            "users",
            async page =>
            {
                foreach (var role in (string[])["first", "second", "third"])
                {
                    await AddRoleAsync(page, role);
                    await Expect(page.GetByRole(AriaRole.Region, new() { Name = "Roles" }))
                        .ToContainTextAsync(role);
                }

                Assert.Equal(0, await page.Locator(".notices .bad").CountAsync());
                var stored = await page.EvaluateAsync<string>(
                    "JSON.stringify([sessionStorage, localStorage, document.cookie, history.state])");
                Assert.DoesNotContain("secret", stored, StringComparison.Ordinal);
                await team.WhenAppliedAsync();
            },
            "status of 400");

    [Fact]
    public Task After_a_reload_a_change_of_roles_leads_to_the_sign_in_page_without_an_error_notice() =>
        team.VisitAsync(
            "root",
            0,
            "users",
            async page =>
            {
                await page.ReloadAsync();
                await AddRoleAsync(page, "reloaded");
                await Expect(page.Locator(".sign-in")).ToContainTextAsync("users or roles have changed");
                await Team.SignInAsync(page, "root");
                Assert.Equal(0, await page.Locator(".notices .bad").CountAsync());
                await team.WhenAppliedAsync();
            },
            "status of 400");

    [Fact]
    public Task Keys_stays_live_after_someone_else_has_changed_a_role() => team.VisitAsync(
        "anna",
        1,
        "keys?prefix=web/renewed/",
        async page =>
        {
            await Expect(page.GetByText("There are no keys yet.")).ToBeVisibleAsync();
            foreach (var name in (string[])["one", "two"])
            {
                await team.CallAsync("auth/role/add", new { name });
                await team.PutAsync($"web/renewed/{name}", "");
                await Expect(page.GetByRole(AriaRole.Tree)).ToContainTextAsync(name);
            }

            await team.WhenAppliedAsync();
        },
        "status of 400");

    [Theory]
    [InlineData(768)]
    [InlineData(1_024)]
    [InlineData(1_440)]
    public Task No_link_or_column_needs_scrolling_sideways(int width) =>
        team.VisitAsync("root", 0, "tasks", async page =>
        {
            const string CountClipped = "all => all.filter(one => one.scrollWidth > one.clientWidth).length";
            await page.SetViewportSizeAsync(width, 900);
            foreach (var (name, table) in new[] { ("Members", "Members"), ("Users", "Roles") })
            {
                await page.GetByRole(AriaRole.Link, new() { Name = name }).ClickAsync();
                await Expect(page.GetByRole(AriaRole.Region, new() { Name = table }).Locator(".more").First)
                    .ToBeVisibleAsync();
                Assert.Equal(0, await page.Locator("nav, .scroll").EvaluateAllAsync<int>(CountClipped));
            }
        });

    private static async Task AddRoleAsync(IPage page, string name)
    {
        await page.GetByRole(AriaRole.Button, new() { Name = "Add a role" }).ClickAsync();
        await page.GetByLabel("Name").FillAsync(name);
        await page.DialogButton("Add").ClickAsync();
    }

    private static async Task EditAsync(IPage page, string text)
    {
        await page.GetByRole(AriaRole.Button, new() { Name = "Edit" }).ClickAsync();
        await page.GetByRole(AriaRole.Textbox, new() { Name = "Value" }).FillAsync(text);
    }
}
