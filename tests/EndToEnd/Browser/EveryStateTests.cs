using System.Text.RegularExpressions;
using Harness;
using Microsoft.Playwright;
using Xunit;
using static Microsoft.Playwright.Assertions;

namespace Browser;

/// <summary>Opens every page in every state of its data. The test ends the quorum of its cluster.</summary>
[Trait("Tier", "ci")]
public sealed class EveryStateTests(Team team) : IClassFixture<Team>
{
    /// <summary>What each page says to root and to a user without roles, in a store without keys.</summary>
    private static readonly (string Name, string Empty, string Refused)[] Pages =
    [
        ("Overview", "Last 15 minutes", "Last 15 minutes"),
        ("Keys", "There are no keys here.", "does not have permission"),
        ("Watch", "Waiting for changes.", "does not have permission"),
        ("Leases", "There are no leases.", "There are no leases."),
        ("Locks", "No locks are held", "There is no lock or election that you may read."),
        ("Tasks", "There are no scheduled tasks.", "does not have permission"),
        ("Members", "3 members", "3 members"),
        ("Users", "Authentication is enabled.", "does not have permission"),
    ];

    private static readonly string[] Refusals = ["status of 4", "status of 5", "WebSocket"];

    [Fact]
    public async Task No_page_says_what_it_does_not_know()
    {
        await team.CallAsync("auth/user/add", new { name = "guest", password = "secret" });
        await team.WhenAppliedAsync();

        await team.VisitAsync("guest", 0, "overview", RefuseAndSignOutAsync, Refusals);
        await team.VisitAsync("root", 0, "overview", LoadAndLoseTheQuorumAsync, Refusals);
    }

    private static async Task RefuseAndSignOutAsync(IPage page)
    {
        foreach (var (name, _, refused) in Pages)
        {
            await OpenAsync(page, name, refused);
        }

        await page.PressButtonAsync("Sign out");
        foreach (var (name, _, _) in Pages)
        {
            await page.EvaluateAsync($"location.hash = '#/{name.ToLowerInvariant()}'");
            await Expect(page.Locator("main").GetByLabel("Password")).ToBeVisibleAsync();
            await Expect(page.Locator("main :is(table, [role=tree], [data-state])")).ToHaveCountAsync(0);
        }
    }

    private static async Task OpenAsync(IPage page, string name, string text)
    {
        await page.NavigateAsync(name);
        await Expect(page.Locator($"main[data-page={name.ToLowerInvariant()}]")).ToContainTextAsync(text);
    }

    private async Task LoadAndLoseTheQuorumAsync(IPage page)
    {
        var released = new TaskCompletionSource();
        await page.RouteAsync(url => url.Contains("/v3/") || url.Contains("/api/cluster?"), async route =>
        {
            await released.Task;
            await route.ContinueAsync();
        });
        await page.ReloadAsync();
        foreach (var (name, _, _) in Pages)
        {
            // A request that waits for seconds fails.
            await page.NavigateAsync(name);
            await Expect(page.Locator($"main[data-page={name.ToLowerInvariant()}] [data-state]").First)
                .ToHaveAttributeAsync("data-state", new Regex("loading|failed"));
            await Expect(page.Locator("main")).Not.ToContainTextAsync("There are no");
        }

        released.SetResult();
        foreach (var (name, empty, _) in Pages)
        {
            await OpenAsync(page, name, empty);
        }

        await Parallel.ForAsync(
            0, 50, async (_, _) => await team.CallAsync("lease/grant", new { TTL = 600 }));
        Array.ForEach(team.Cluster.Nodes[1..], node => node.Kill());
        await OpenAsync(page, "Overview", "If the other members are lost for good");
        await OpenAsync(page, "Members", "no quorum");
        foreach (var name in (string[])["Leases", "Keys", "Watch", "Locks", "Tasks", "Users"])
        {
            await OpenAsync(page, name, "No quorum");
            await Expect(page.Locator(".silence")).ToContainTextAsync("cannot reach a majority");
            await Expect(page.Locator("main [data-state=empty], .silence a")).ToHaveCountAsync(0);
        }

        await page.RequireAccessibleAsync();
    }
}
