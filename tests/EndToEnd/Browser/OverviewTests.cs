using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Harness;
using Microsoft.Playwright;
using Xunit;

namespace Browser;

/// <summary>Tests the overview of the cluster.</summary>
public sealed class OverviewTests(Cluster cluster) : IClassFixture<Cluster>
{
    [Fact]
    public Task It_names_the_members_and_who_leads() => Chromium.VisitAsync(cluster.Console(), async page =>
    {
        await Assertions.Expect(page.GetByRole(AriaRole.Status).First).ToContainTextAsync("All 3 members are healthy");
        await Assertions.Expect(page.GetByRole(AriaRole.Row)).ToHaveCountAsync(4);
        await Assertions.Expect(page.Locator("tbody .badge", new() { HasText = "leader" })).ToHaveCountAsync(1);
        var leader = await cluster.Nodes.LeaderAsync();
        await Assertions.Expect(page.GetByRole(AriaRole.Row, new() { NameRegex = new Regex($"^{leader.Name}") })).ToContainTextAsync("leader");
    });

    [Fact]
    public Task It_shows_the_version_of_each_member() => Chromium.VisitAsync(cluster.Console(), async page =>
    {
        var version = typeof(OverviewTests).Assembly.GetName().Version!.ToString(3);
        await Assertions.Expect(page.Locator("tbody").GetByText(version, new() { Exact = true })).ToHaveCountAsync(3);
    });

    [Fact]
    public Task Figures_come_in_while_one_looks() => Chromium.VisitAsync(cluster.Console(), async page =>
    {
        var keys = page.Locator(".tiles .figure").First;
        await Assertions.Expect(keys).ToHaveTextAsync("0");
        await page.APIRequest.PostAsync(cluster.Nodes.Nodes[1].ClientUrl + "/v3/kv/put", new() { DataString = """{"key":"YQ=="}""" });
        await Assertions.Expect(keys).ToHaveTextAsync("1");
        await Assertions.Expect(page.Locator(".chart canvas")).ToHaveCountAsync(6);
        await Assertions.Expect(page.Locator(".chart").First).ToContainTextAsync(new Regex("n1 [0-9.]+ *n2 [0-9.]+ *n3 [0-9.]+"));
    });

    [Theory]
    [InlineData(ColorScheme.Light)]
    [InlineData(ColorScheme.Dark)]
    public Task Chart_colors_stay_in_the_charts_and_do_not_resemble_health(ColorScheme scheme) => Chromium.VisitAsync(
        cluster.Console(),
        async page =>
        {
            await Assertions.Expect(page.Locator(".chart [class*=series]")).ToHaveCountAsync(18);
            await Assertions.Expect(page.Locator("[class*=series]")).ToHaveCountAsync(18);
            var colors = await page.Locator(".stroke").First.EvaluateAsync<int[][]>(
                """
                stroke => Array.from({ length: 7 }, (_, i) => {
                  stroke.className = `series-${i}`;
                  return getComputedStyle(stroke).backgroundColor.match(/\d+/g).map(Number);
                })
                """);
            // The hues from cyan to magenta.
            Assert.All(colors, rgb => Assert.InRange(System.Drawing.Color.FromArgb(rgb[0], rgb[1], rgb[2]).GetHue(), 185, 315));
        },
        scheme);

    /// <summary>A restarted member no longer knows that it was the leader before.</summary>
    [Fact]
    public async Task A_killed_leader_is_shown_with_its_story_which_stays_the_same_after_its_restart()
    {
        var first = await cluster.Nodes.LeaderAsync();
        var leader = cluster.Nodes.Nodes.First(node => node != first);
        await MoveLeaderAsync(first, leader);
        var other = Array.FindIndex(cluster.Nodes.Nodes, node => node != leader && node != first);
        await Chromium.VisitAsync(cluster.Console(other), async page =>
        {
            var state = page.GetByRole(AriaRole.Status).First;
            await Assertions.Expect(state).ToContainTextAsync($"{leader.Name} has been the leader since");
            leader.Kill();
            var story = new Regex($"(lost its connection to the leader|since the wait for) {leader.Name}.*; then n[1-3] leads term [0-9]+ with the votes of");
            await Assertions.Expect(state).ToContainTextAsync("2 of 3 members are healthy");
            await Assertions.Expect(state).ToContainTextAsync(story);
            await Assertions.Expect(page.GetByText($"{leader.Name} is not responding")).ToBeVisibleAsync();
            await leader.Start().WhenReadyAsync();
            await Assertions.Expect(state).ToContainTextAsync("All 3 members are healthy");
            await Assertions.Expect(page.GetByRole(AriaRole.Row, new() { NameRegex = new Regex($"^{leader.Name}") })).ToContainTextAsync("MiB");
            await Assertions.Expect(state).ToContainTextAsync(story);
        });
    }

    [Fact]
    public async Task It_shows_no_restore_point_for_a_backup_that_has_never_worked()
    {
        using var nodes = await TestCluster.StartAsync(1, "--backup-to", "/dev/null/backup");
        await Chromium.VisitAsync($"{nodes.Nodes[0].ClientUrl}/console/", page =>
            Assertions.Expect(page.Locator(".tiles")).ToContainTextAsync("Latest restore pointnone"));
    }

    [Fact]
    public async Task It_shows_the_age_of_the_latest_restore_point()
    {
        var backup = Directory.CreateTempSubdirectory("kv-browser-");
        using (var nodes = await TestCluster.StartAsync(1, "--backup-to", backup.FullName))
        {
            await Chromium.VisitAsync($"{nodes.Nodes[0].ClientUrl}/console/", page =>
                Assertions.Expect(page.Locator(".tiles")).ToContainTextAsync(new Regex("Latest restore point[0-9]+ s ago")));
        }

        backup.Delete(recursive: true);
    }

    [Fact]
    public Task Writes_that_are_blocked_are_shown_on_every_page() => Chromium.VisitAsync($"{cluster.Console()}#/leases", async page =>
    {
        using var api = new JsonClient(cluster.Nodes.Nodes[0].ClientUrl);
        Task<JsonReply> AlarmAsync(string action) => api.PostAsync(
            "v3/maintenance/alarm", $$"""{"action":"{{action}}","alarm":"NOSPACE","memberID":"1"}""");

        await AlarmAsync("ACTIVATE");
        await Assertions.Expect(page.Locator("header")).ToContainTextAsync("Out of space: writes are rejected");
        await page.GetByRole(AriaRole.Link, new() { Name = "Overview" }).ClickAsync();
        await Assertions.Expect(page.GetByRole(AriaRole.Status).First).ToContainTextAsync("Out of space: writes are rejected");
        await AlarmAsync("DEACTIVATE");
        await Assertions.Expect(page.Locator("header")).ToContainTextAsync("All 3 members are healthy");
    });

    [Theory]
    [InlineData("disk", 1, "2 of 3 members are healthy", "disk nearly full")]
    [InlineData("writes", 3, "A disk is full: writes are rejected", "cannot write")]
    public Task It_shows_the_problems_that_members_report_and_each_warning_once(
        string kind, int count, string headline, string badge) =>
            Chromium.VisitAsync(cluster.Console(), async page =>
    {
        await page.RouteAsync("**/console/api/cluster*", async route =>
        {
            var response = await route.FetchAsync();
            var view = JsonNode.Parse(await response.TextAsync())!;
            view["health"] = count > 1 ? "Unhealthy" : "Degraded";
            var reports = view["members"]!.AsArray().Select(member => member!["figures"]).OfType<JsonNode>();
            foreach (var (place, figures) in reports.Index())
            {
                var problem = new JsonObject { ["kind"] = kind, ["reason"] = "the disk is full" };
                figures["problems"] = place < count ? new JsonArray(problem) : [];
                figures["warnings"] = new JsonArray("The clock of n2 differs.");
            }

            await route.FulfillAsync(new() { Response = response, Body = view.ToJsonString() });
        });

        await Assertions.Expect(page.GetByRole(AriaRole.Status).First).ToContainTextAsync(headline);
        await Assertions.Expect(page.Locator("tbody .badge", new() { HasText = badge }))
            .ToHaveCountAsync(count);
        await Assertions.Expect(page.GetByText("reports: the disk is full.")).ToHaveCountAsync(count);
        await Assertions.Expect(page.GetByText("The clock of n2 differs.")).ToHaveCountAsync(1);
        await page.UnrouteAllAsync(new() { Behavior = UnrouteBehavior.Wait });
    });

    [Fact]
    public async Task A_member_is_made_the_leader_by_its_button()
    {
        var leader = await cluster.Nodes.LeaderAsync();
        var next = cluster.Nodes.Nodes.First(node => node != leader);
        // Works on every member, and other pages of the same kind follow.
        await Chromium.VisitAsync($"{cluster.Console(Array.IndexOf(cluster.Nodes.Nodes, next))}#/members", async page =>
        {
            var row = page.GetByRole(AriaRole.Row, new() { NameRegex = new Regex($"^{next.Name}") });
            await row.ChooseAsync("Make leader");
            await page.GetByRole(AriaRole.Dialog).GetByRole(AriaRole.Button, new() { Name = "Make leader" }).ClickAsync();
            await Assertions.Expect(row.Locator("[data-heading=Role]")).ToHaveTextAsync("leader");
        });
    }

    /// <summary>The connections of a suspended process stay open.</summary>
    [Fact]
    public Task Every_page_says_that_its_node_hangs_and_where_to_look_instead() => Chromium.VisitAsync(
        $"{cluster.Console(2)}#/keys",
        async page =>
        {
            await Assertions.Expect(page.Locator("header")).ToContainTextAsync("n3All 3 members are healthy");
            cluster.Nodes.Nodes[2].Process!.Pause();
            var silence = page.Locator(".silence");
            await Assertions.Expect(silence).ToContainTextAsync("n3 is not responding.");
            await Assertions.Expect(silence.GetByRole(AriaRole.Link)).ToHaveTextAsync(["n1", "n2"]);
            cluster.Nodes.Nodes[2].Process!.Resume();
            await Assertions.Expect(silence).ToBeHiddenAsync();
        },
        expected: ["net::ERR_", "WebSocket"]);

    [Fact]
    public Task A_warning_does_not_move_a_pressed_button() => Chromium.VisitAsync(
        $"{cluster.Console(2)}#/members",
        async page =>
        {
            await page.GetByRole(AriaRole.Button, new() { Name = "Download a snapshot" }).ClickAsync();
            var cancel = page.DialogButton("Cancel");
            // On a busy machine, a warning may come and go before the button is pressed.
            await Eventually.Holds(
                async () =>
                {
                    await cancel.HoverAsync();
                    await page.Mouse.DownAsync();
                    return await cancel.EvaluateAsync<bool>("button => button.matches(':active')");
                },
                "a pressed button");
            cluster.Nodes.Nodes[2].Process!.Pause();
            try
            {
                await Assertions.Expect(page.Locator("header")).ToContainTextAsync("Not responding");
                await page.Mouse.UpAsync();
                await Assertions.Expect(page.GetByRole(AriaRole.Dialog)).ToHaveCountAsync(0);
                await Assertions.Expect(page.GetByText("n3 is not responding.")).ToBeVisibleAsync();
            }
            finally
            {
                cluster.Nodes.Nodes[2].Process!.Resume();
            }
        },
        expected: ["net::ERR_", "WebSocket"]);

    /// <summary>The page counts a node as dead after six seconds, which a response on a busy machine may also take. So the visit is
    /// repeated.</summary>
    [Fact]
    public Task A_node_that_responds_late_is_slow_and_not_dead() => Eventually.Holds(
        async () =>
        {
            var said = "";
            await Chromium.VisitAsync($"{cluster.Console()}#/keys", async page => said = await DelayedAsync(page, TimeSpan.FromSeconds(2)), expected: "net::ERR_");
            return !said.Contains("not responding", StringComparison.Ordinal);
        },
        "a slow node is not reported as dead");

    /// <summary>Delays the responses, and returns everything that the page says about the node. The first response also waits until
    /// the page reports the delay, because the page's limit depends on how long the previous response took.</summary>
    private static async Task<string> DelayedAsync(IPage page, TimeSpan pause)
    {
        await Assertions.Expect(page.Locator("header")).ToContainTextAsync("healthy");
        await page.EvaluateAsync(
            """
            () => {
              window.said = '';
              new MutationObserver(() => window.said += document.querySelector('.silence')?.textContent ?? '').observe(document.body, { childList: true, subtree: true });
            }
            """);
        var reported = Eventually.Holds(() => page.EvaluateAsync<bool>("said.includes('n1 is slow to respond.')"), "the page reports the delay");
        await page.RouteAsync("**/console/api/cluster*", async route =>
        {
            await Task.WhenAll(reported, Task.Delay(pause));
            await route.ContinueAsync();
        });
        await reported;
        await Assertions.Expect(page.Locator(".silence")).ToBeHiddenAsync();
        await Assertions.Expect(page.Locator("header")).ToContainTextAsync("Slow to respond");
        await page.UnrouteAllAsync(new() { Behavior = UnrouteBehavior.Wait });
        await Assertions.Expect(page.Locator("header")).ToContainTextAsync("healthy");
        return await page.EvaluateAsync<string>("said");
    }

    [Fact]
    public async Task A_page_of_a_dead_node_opens_once_the_node_is_back()
    {
        var node = cluster.Nodes.Nodes[2];
        await Chromium.VisitAsync(
            cluster.Console(2),
            async page =>
            {
                await Assertions.Expect(page.GetByRole(AriaRole.Row)).ToHaveCountAsync(4);
                node.Kill();
                await Assertions.Expect(page.Locator(".silence")).ToContainTextAsync("n3 is not responding.");
                await Assertions.Expect(page.Column("Health")).ToHaveTextAsync(["unknown", "unknown", "unknown"]);
                await page.GetByRole(AriaRole.Link, new() { Name = "Leases" }).ClickAsync();
                await Assertions.Expect(page.GetByText("Retrying automatically.")).ToBeVisibleAsync();
                await node.Start().WhenReadyAsync();
                await Assertions.Expect(page.GetByText("There are no leases.")).ToBeVisibleAsync();
            },
            expected: ["net::ERR_", "WebSocket"]);
    }

    private static async Task MoveLeaderAsync(Node from, Node to)
    {
        using var api = new JsonClient(from.ClientUrl);
        var members = (await api.PostAsync("v3/cluster/member/list", "{}")).Body["members"]!.AsArray();
        var id = members.Single(member => (string)member!["name"]! == to.Name)!["ID"];
        var moved = await api.PostAsync("v3/maintenance/transfer-leadership", $$"""{"targetID":"{{id}}"}""");
        Assert.True(moved.Status == System.Net.HttpStatusCode.OK, moved.Body.ToJsonString());
    }
}
