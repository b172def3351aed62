using System.Text.Json.Nodes;
using Harness;
using Microsoft.Playwright;
using Xunit;
using static Microsoft.Playwright.Assertions;

namespace Browser;

/// <summary>Tests that the pages say what is true, and enough to act on it.</summary>
public sealed class StatementTests(Store store) : IClassFixture<Store>
{
    [Fact]
    public async Task The_console_follows_when_someone_else_disables_authentication()
    {
        using var cluster = await TestCluster.StartAsync(1, "--bcrypt-cost=4");
        using var api = await EnableAuthenticationAsync(cluster);
        await Chromium.VisitAsync(
            $"{cluster.Nodes[0].ClientUrl}/console/#/users",
            async page =>
            {
                await Team.SignInAsync(page, "root");
                await Expect(page.GetByText("Authentication is enabled. Clients")).ToBeVisibleAsync();
                await api.PostAsync("/v3/auth/disable", "{}");
                await Expect(page.GetByText("Authentication is disabled:")).ToBeVisibleAsync();

                await page.GetByRole(AriaRole.Button, new() { Name = "Read-only" }).ClickAsync();
                await Expect(page.GetByRole(AriaRole.Dialog)).ToContainTextAsync("--console=write");
            },
            expected: ["status of 400", "status of 401"]);
    }

    [Fact]
    public async Task Members_explains_priorities_and_offers_a_snapshot_without_a_quorum()
    {
        using var cluster = TestCluster.Plan(2, "--bcrypt-cost=4");
        await cluster.StartAllAsync();
        var leader = await cluster.LeaderAsync();
        var other = cluster.Nodes.First(node => node != leader);
        (await EnableAuthenticationAsync(cluster)).Dispose();
        await cluster.WhenAppliedAsync();
        await Chromium.VisitAsync(
            $"{leader.ClientUrl}/console/#/members",
            async page =>
            {
                // A real priority would move the leadership during the test.
                await page.RouteAsync("**/console/api/cluster*", async route =>
                {
                    var response = await route.FetchAsync();
                    var view = JsonNode.Parse(await response.TextAsync())!;
                    var own = view["members"]?.AsArray().First(one => (string?)one!["name"] == leader.Name);
                    own?["figures"]?["leaderPriority"] = 7;
                    await route.FulfillAsync(new() { Response = response, Body = view.ToJsonString() });
                });
                await Team.SignInAsync(page, "root");
                await Expect(page.Column("Leader priority")).ToContainTextAsync(["7"]);
                await page.GetByRole(AriaRole.Row).Filter(new() { HasText = other.PeerUrl })
                    .ChooseAsync("Make leader");
                await Expect(page.GetByRole(AriaRole.Dialog))
                    .ToContainTextAsync($"higher leader priority: {leader.Name}.");
                await page.UnrouteAllAsync(new() { Behavior = UnrouteBehavior.Wait });

                other.Kill();
                await page.ReloadAsync();
                await page.GetByRole(AriaRole.Button, new() { Name = "Download a snapshot" }).ClickAsync();
                await page.RunAndWaitForDownloadAsync(() => page.DialogButton("Download").ClickAsync());
            },
            expected: ["status of 503", "status of 504"]);
    }

    [Fact]
    public async Task Locks_names_an_empty_filter_and_a_key_that_blocks_the_next_holder()
    {
        foreach (var (id, key) in new[] { (1, "job/1"), (2, "job/session"), (3, "job/3") })
        {
            await store.CallAsync("/v3/lease/grant", new() { ["ID"] = id, ["TTL"] = "6000" });
            await store.CallAsync("/v3/kv/put", new() { ["key"] = JsonClient.Base64(key), ["lease"] = id });
        }

        await Chromium.VisitAsync(store.Page("locks?prefix=other"), async page =>
        {
            await Expect(page.GetByText("has a name that begins with “other”")).ToBeVisibleAsync();
            await page.EvaluateAsync("location.hash = '#/locks'");
            await page.GetByRole(AriaRole.Button, new() { Name = "Release job" }).ClickAsync();
            await Expect(page.GetByRole(AriaRole.Dialog))
                .ToContainTextAsync("“job/session” blocks the queue");
        });
    }

    [Fact]
    public Task Keys_and_Rename_drop_a_sentence_that_is_no_longer_true() =>
        Chromium.VisitAsync(store.Page("keys?prefix=fresh/"), async page =>
        {
            await Expect(page.GetByText("There are no keys yet.")).ToBeVisibleAsync();
            await store.PutAsync("fresh/a", "1");
            await Expect(page.Locator(".details")).ToContainTextAsync("Select a key");

            await page.Locator(".details").ChooseAsync("Rename");
            await page.GetByLabel("New name").FillAsync("renamed/");
            await Expect(page.Locator(".what")).ToContainTextAsync("renamed/");
            await page.GetByLabel("New name").FillAsync("");
            await Expect(page.Locator(".what")).ToBeEmptyAsync();
        });

    [Fact]
    public async Task A_long_difference_says_how_many_lines_are_missing()
    {
        await store.PutAsync("long", "old");
        await Chromium.VisitAsync(store.Page("keys?key=long"), async page =>
        {
            await page.GetByRole(AriaRole.Button, new() { Name = "Edit" }).ClickAsync();
            await page.GetByRole(AriaRole.Textbox, new() { Name = "Value" })
                .FillAsync(string.Join('\n', Enumerable.Range(0, 599)));
            await Expect(page.GetByText("The last 100 changed lines cannot be shown.")).ToBeVisibleAsync();
        });
    }

    [Fact]
    public Task The_editor_names_the_invalid_line() => Chromium.VisitAsync(store.Page("keys"), async page =>
    {
        await page.GetByRole(AriaRole.Button, new() { Name = "Add key" }).ClickAsync();
        foreach (var (key, text, line) in new[]
        {
            ("a", "{\n\"a\": [1, {}],\n\"b\": ,\n\"c\": 1}", 3),
            ("a", "{\"a\": [\n1,\n2,\n]\n}", 4),
            ("a", "{\"a\\n\":\nTrue\n}", 2),
            ("a", "{\"a\": \"open\n}", 1),
            ("a", "{\"a\": 1}\n\n}", 3),
            ("a.yaml", "a:\n  b: 1\n  c: 2\n  d: 3\n\te: 4\n", 5),
            ("a.yaml", "a: 1\nb: 2\nc: 3\nd: 4\ne:\n\tf: 4\n", 6),
        })
        {
            await page.Locator("#edit-key").FillAsync(key);
            await page.GetByRole(AriaRole.Textbox, new() { Name = "Value" }).FillAsync(text);
            await Expect(page.Locator("dialog .notice")).ToContainTextAsync($". Line {line}: ");
        }
    });

    [Fact]
    public async Task A_search_ignores_the_case_of_all_letters()
    {
        await store.PutAsync("Übersicht/Ключ", "1");
        await Chromium.VisitAsync(store.Page("keys?search=übersicht/кЛЮЧ"), page =>
            Expect(page.GetByRole(AriaRole.Treeitem)).ToContainTextAsync(["Übersicht/Ключ"]));
    }

    [Fact]
    public async Task The_time_slider_and_the_column_for_priorities_keep_their_width()
    {
        await store.PutAsync("timed", "1");
        var revision = await store.RevisionAsync();
        await store.PutAsync("timed", "2");
        await Chromium.VisitAsync(
            store.Page($"keys?revision={revision}"),
            async page =>
            {
                var slider = page.GetByRole(AriaRole.Slider).First;
                await Expect(page.Locator(".moment").First).ToContainTextAsync($"revision {revision}, ");
                var width = (await slider.BoundingBoxAsync())!.Width;
                await slider.PressAsync("End");
                await Expect(page.Locator(".moment").First).ToContainTextAsync("now");
                Assert.Equal(width, (await slider.BoundingBoxAsync())!.Width);

                await page.GetByRole(AriaRole.Link, new() { Name = "Members" }).ClickAsync();
                Assert.True(await page.Locator("th[data-heading='Leader priority']")
                    .EvaluateAsync<bool>("cell => cell.clientWidth > 100"));
            },
            width: 1_024);
    }

    /// <summary>Returns a client that has logged in as root.</summary>
    internal static async Task<JsonClient> EnableAuthenticationAsync(TestCluster cluster)
    {
        const string Root = """{"name":"root","password":"secret"}""";
        var api = new JsonClient(cluster.Nodes[0].ClientUrl);
        await api.PostAsync("/v3/auth/user/add", Root);
        await api.PostAsync("/v3/auth/user/grant", """{"user":"root","role":"root"}""");
        await api.PostAsync("/v3/auth/enable", "{}");
        api.UseToken((string?)(await api.PostAsync("/v3/auth/authenticate", Root)).Body["token"]);
        return api;
    }
}
