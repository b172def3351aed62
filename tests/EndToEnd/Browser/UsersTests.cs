using Harness;
using Microsoft.Playwright;
using Xunit;
using static Microsoft.Playwright.Assertions;

namespace Browser;

/// <summary>Tests the page for users and roles.</summary>
public sealed class UsersTests(Store store) : IClassFixture<Store>
{
    [Fact]
    public async Task Allowing_to_read_keeps_the_permission_to_write_and_a_role_can_have_all_keys()
    {
        await store.CallAsync("/v3/auth/role/add", new() { ["name"] = "ops" });
        await Chromium.VisitAsync(store.Page("users"), async page =>
        {
            var row = page.GetByRole(AriaRole.Row).Filter(new() { HasText = "ops" });
            foreach (var (access, result) in new[] { ("WRITE", "write"), ("READ", "read and write") })
            {
                await row.ChooseAsync("Allow keys");
                await page.GetByLabel("Access").SelectOptionAsync(access);
                await page.GetByLabel("Every key").CheckAsync();
                await page.DialogButton("Allow").ClickAsync();
                await Expect(row).ToContainTextAsync($"ops{result} all keys");
            }
        });
    }

    [Fact]
    public async Task A_key_and_a_folder_show_who_may_read_them_and_a_search_in_values_is_audited()
    {
        using var cluster =
            await TestCluster.StartAsync(1, "--bcrypt-cost=4", "--audit-log=auto", "--audit-log-reads");
        using var api = await StatementTests.EnableAuthenticationAsync(cluster);
        var key = JsonClient.Base64("shop/a");
        await api.PostAsync("/v3/kv/put", $$"""{"key":"{{key}}"}""");
        await api.PostAsync("/v3/auth/role/add", """{"name":"<b>"}""");
        await api.PostAsync("/v3/auth/role/grant", $$"""{"name":"<b>","perm":{"key":"{{key}}"} }""");
        await api.PostAsync("/v3/auth/user/add", """{"name":"anna"}""");
        await api.PostAsync("/v3/auth/user/grant", """{"user":"anna","role":"<b>"}""");
        (string, string)[] places = [("key=shop/a", "read"), ("folder=shop/", "read some of the keys")];
        foreach (var (place, access) in places)
        {
            await Chromium.VisitAsync($"{cluster.Nodes[0].ClientUrl}/console/#/keys?{place}", async page =>
            {
                await Team.SignInAsync(page, "root");
                await page.Locator(".details").ChooseAsync("Who may read it");
                await Expect(page.Locator("dialog tbody tr"))
                    .ToHaveTextAsync([$"anna{access}<b>shop/a", "rootread and writerootall keys"]);
            });
        }

        await api.PostAsync(
            "/console/api/search", """{"key":"cw==","rangeEnd":"dA==","text":"eA==","inValues":true}""");
        var log = await api.PostAsync("/v3/security/audit", $$"""{"key":"{{key}}","user":"root"}""");
        var latest = log.Body["entries"]![0]!["operations"]![0]!;
        Assert.Equal(("Read", "cw=="), ((string?)latest["action"], (string?)latest["key"]));
    }

    [Fact]
    public async Task Granting_a_role_offers_the_roles_that_are_newer_than_the_page()
    {
        using var cluster = await TestCluster.StartAsync(1, "--bcrypt-cost=4");
        using var api = await StatementTests.EnableAuthenticationAsync(cluster);
        await Chromium.VisitAsync($"{cluster.Nodes[0].ClientUrl}/console/#/users", async page =>
        {
            await Team.SignInAsync(page, "root");
            await page.GetByRole(AriaRole.Button, new() { Name = "Change the user root" }).WaitForAsync();
            // Without responses to its checks, the page keeps its list.
            await page.RouteAsync("**/v3/auth/status", _ => Task.CompletedTask);
            await api.PostAsync("/v3/auth/role/add", """{"name":"new"}""");
            await page.Locator("tbody").ChooseAsync("Grant a role");
            await Expect(page.Locator("#role option")).ToHaveTextAsync(["new"]);
        });
    }

    [Fact]
    public async Task Of_many_users_only_those_that_are_shown_are_requested()
    {
        for (var i = 0; i < 120; i++)
        {
            await store.CallAsync("/v3/auth/user/add", new() { ["name"] = $"user{i}", ["password"] = "x" });
        }

        await Chromium.VisitAsync(store.Page("overview"), async page =>
        {
            var requests = 0;
            page.Request += (_, sent) =>
                requests += sent.Url.EndsWith("user/get", StringComparison.Ordinal) ? 1 : 0;
            await page.GetByRole(AriaRole.Link, new() { Name = "Users" }).ClickAsync();
            await Expect(page.GetByText("50 of 120 users")).ToBeVisibleAsync();
            Assert.Equal(50, requests);

            await page.GetByLabel("Filter").FillAsync("USER119");
            await Expect(page.GetByRole(AriaRole.Region, new() { Name = "Users" }).Locator("tbody tr"))
                .ToContainTextAsync(["user119"]);
        });
    }
}
