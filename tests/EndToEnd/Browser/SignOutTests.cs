using System.Net;
using Harness;
using Microsoft.Playwright;
using Xunit;
using static Microsoft.Playwright.Assertions;

namespace Browser;

/// <summary>Tests that signing out ends the login on all members.</summary>
public sealed class SignOutTests(Team team) : IClassFixture<Team>
{
    private const string Refusal = "status of 401";

    private static readonly string Put = $$"""{"key":"{{JsonClient.Base64("app/late")}}"}""";

    [Fact]
    public async Task A_signed_token_ends_on_all_members_and_stays_ended_after_a_restart()
    {
        string? token = null;
        using var otherLogin = await team.LogInAsync("anna");
        await team.VisitAsync(
            "anna",
            1,
            "keys",
            async page =>
            {
                token = await TokenAsync(page);
                var stored = await SignOutAsync(page);
                await RestoreAsync(page, stored);
                await Expect(page.Locator(".sign-in")).ToContainTextAsync("signed out in another tab");
            },
            Refusal);

        team.Cluster.Nodes[2].Kill();
        await team.Cluster.Nodes[2].Start().WhenReadyAsync();
        await team.WhenAppliedAsync();
        for (var member = 0; member < team.Cluster.Nodes.Length; member++)
        {
            using var api = team.Connect(member, token);
            Assert.Equal(HttpStatusCode.Unauthorized, (await api.PostAsync("/v3/kv/put", Put)).Status);
        }

        Assert.Equal(HttpStatusCode.OK, (await otherLogin.PostAsync("/v3/kv/put", Put)).Status);
    }

    [Fact]
    public async Task A_login_right_after_a_sign_out_gets_a_valid_token()
    {
        for (var round = 0; round < 5; round++)
        {
            using var api = await team.LogInAsync("anna");
            Assert.Equal(HttpStatusCode.OK, (await api.PostAsync("/v3/kv/put", Put)).Status);
            Assert.Equal(HttpStatusCode.OK, (await api.PostAsync("/console/api/signout", "")).Status);
        }
    }

    [Fact]
    public async Task A_simple_token_ends_on_all_members_in_every_spelling()
    {
        using var cluster = await TestCluster.StartAsync(2, "--bcrypt-cost=4");
        (await StatementTests.EnableAuthenticationAsync(cluster)).Dispose();
        var token = "";
        await Chromium.VisitAsync(
            $"{cluster.Nodes[0].ClientUrl}/console/",
            async page =>
            {
                await Team.SignInAsync(page, "root");
                token = await TokenAsync(page);
                await SignOutAsync(page);
            },
            expected: Refusal);

        await cluster.WhenAppliedAsync();
        foreach (var node in cluster.Nodes)
        {
            using var api = new JsonClient(node.ClientUrl);
            foreach (var spelling in new[] { token, token.Replace(".", ".0", StringComparison.Ordinal) })
            {
                api.UseToken(spelling);
                Assert.Equal(HttpStatusCode.Unauthorized, (await api.PostAsync("/v3/kv/put", Put)).Status);
            }
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public Task A_login_that_the_tab_has_left_ends_on_return(bool usesBack) => team.VisitAsync(
        "root",
        0,
        "overview",
        async page =>
        {
            using var api = team.Connect(2, await TokenAsync(page));
            await page.GotoAsync($"{team.Cluster.Nodes[1].ClientUrl}/console/");
            await Team.SignInAsync(page, "root");
            await page.GetByRole(AriaRole.Button, new() { Name = "Sign out" }).ClickAsync();
            await (usesBack
                ? page.GoBackAsync()
                : page.GotoAsync($"{team.Cluster.Nodes[0].ClientUrl}/console/"));
            await Expect(page.Locator(".sign-in")).ToContainTextAsync("because you left the console");
            Assert.Equal(0, await page.EvaluateAsync<int>("sessionStorage.length"));
            await Eventually.Holds(
                async () => (await api.PostAsync("/v3/kv/put", Put)).Status == HttpStatusCode.Unauthorized,
                "the end of the token");
        },
        Refusal);

    [Fact]
    public Task A_reload_and_a_copy_of_the_tab_do_not_end_the_login() =>
        team.VisitAsync("root", 0, "overview", async page =>
        {
            await page.ReloadAsync();
            await Expect(page.GetByRole(AriaRole.Button, new() { Name = "Sign out" })).ToBeVisibleAsync();
            var copy = await page.RunAndWaitForPopupAsync(() => page.EvaluateAsync("void open(location)"));
            await Expect(copy.Locator(".sign-in")).ToBeVisibleAsync();

            await team.WhenAppliedAsync();
            using var api = team.Connect(0, await TokenAsync(page));
            Assert.Equal(HttpStatusCode.OK, (await api.PostAsync("/v3/kv/put", Put)).Status);
        });

    /// <summary>Returns the storage that a copy of the tab would still have.</summary>
    internal static async Task<string> SignOutAsync(IPage page)
    {
        var stored = await page.EvaluateAsync<string>("JSON.stringify(sessionStorage)");
        await page.GetByRole(AriaRole.Button, new() { Name = "Sign out" }).ClickAsync();
        await Expect(page.GetByText("You have signed out.")).ToBeVisibleAsync();
        return stored;
    }

    /// <summary>Turns the page into a copy of the tab from before the sign-out.</summary>
    internal static Task RestoreAsync(IPage page, string stored) =>
        page.EvaluateAsync("stored => { Object.assign(sessionStorage, JSON.parse(stored)); }", stored);

    private static Task<string> TokenAsync(IPage page) =>
        page.EvaluateAsync<string>("sessionStorage.getItem('kv-token')");
}
