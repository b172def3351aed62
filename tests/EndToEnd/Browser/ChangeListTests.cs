using System.Text.Json.Nodes;
using Harness;
using Microsoft.Playwright;
using Xunit;
using static Microsoft.Playwright.Assertions;

namespace Browser;

/// <summary>Tests the list of a folder's changes with unusual histories.</summary>
public sealed class ChangeListTests(Store store) : IClassFixture<Store>
{
    private const int Many = 100_000;

    /// <summary>Less than one byte for each of the many changes or keys.</summary>
    private const int LoadedBytesMax = Many;

    [Fact]
    public async Task A_folder_with_100_000_changes_loads_only_the_newest()
    {
        var options = new ParallelOptions { MaxDegreeOfParallelism = 100 };
        await Parallel.ForAsync(0, Many, options, async (i, _) => await store.PutAsync($"busy/{i % 10}", ""));
        var newest = await store.RevisionAsync();
        await Chromium.VisitAsync(store.Page("keys?prefix=busy/"), async page =>
        {
            await Expect(page.Column("Change")).ToHaveTextAsync(Revisions(25));
            await page.PressButtonAsync("Show older changes");
            await Expect(page.Column("Change")).ToHaveTextAsync(Revisions(50));
            Assert.InRange(await CountLoadedBytesAsync(page), 1, LoadedBytesMax);
        });

        IEnumerable<string> Revisions(int count) =>
            Enumerable.Range(0, count).Select(i => $"Revision {newest - i}");
    }

    [Fact]
    public async Task A_change_with_100_000_keys_loads_only_the_first_and_is_undone()
    {
        await store.FillAsync(Many, i => $"large/{i:D6}");
        var all = new JsonObject
        {
            ["key"] = JsonClient.Base64("large/"),
            ["range_end"] = JsonClient.Base64("large0"),
        };
        await store.CallAsync("/v3/kv/deleterange", all);
        var revision = await store.RevisionAsync();
        await Chromium.VisitAsync(store.Page("keys?prefix=large/"), async page =>
        {
            await Expect(page.Column("Keys").First).ToHaveTextAsync("100,000");
            await page.PressButtonAsync($"Revision {revision}");
            await Expect(page.Locator("dialog li")).ToHaveCountAsync(200);
            await page.PressButtonAsync("Show more keys");
            await Expect(page.Locator("dialog li .name").Last).ToHaveTextAsync("large/000399");
            Assert.InRange(await CountLoadedBytesAsync(page), 1, LoadedBytesMax);

            await page.DialogButton("Undo …").ClickAsync();
            await Expect(page.Locator(".what")).ToContainTextAsync("This restores 100,000 keys");
            await page.Locator("dialog button[type=submit]").ClickAsync();
            await Expect(page.GetByText("Change undone.")).ToBeVisibleAsync();
            Assert.Equal("99999", await store.GetAsync("large/099999"));
        });
    }

    [Fact]
    public async Task The_revisions_of_a_command_are_one_change_and_claims_are_none()
    {
        await store.PutAsync("piped/0", "");
        var first = await store.RevisionAsync();
        using var command = new JsonClient(store.Url);
        command.UseHeader("kv-change", $"continues={first}");
        await store.CallAsync("/v3/lease/grant", new() { ["ID"] = 0x61, ["TTL"] = 6000 });
        await store.CallAsync("/v3/kv/put", new()
        {
            ["key"] = JsonClient.Base64("piped/lock/mine"),
            ["value"] = JsonClient.Base64("kv-lock; owner=run"),
            ["lease"] = 0x61,
        });
        for (var i = 1; i < 100; i++)
        {
            await command.PostAsync("/v3/kv/put", $$"""{"key":"{{JsonClient.Base64($"piped/{i}")}}"}""");
        }

        var last = await store.RevisionAsync();
        await store.CallAsync("/v3/lease/revoke", new() { ["ID"] = 0x61 });
        await Chromium.VisitAsync(store.Page("keys?folder=piped/"), async page =>
        {
            await Expect(page.Column("Keys")).ToHaveTextAsync(["100"]);
            await UndoTests.ReviewUndoAsync(page, last);
            await page.DialogButton("Undo").ClickAsync();
            await Expect(page.Column("Keys")).ToHaveTextAsync(["100", "100"]);
            Assert.Null(await store.GetAsync("piped/0"));
        });
    }

    [Fact]
    public async Task A_command_whose_beginning_is_compacted_has_at_least_its_remaining_keys()
    {
        await store.PutAsync("cut/0", "");
        var first = await store.RevisionAsync();
        using var command = new JsonClient(store.Url);
        command.UseHeader("kv-change", $"continues={first}");
        for (var i = 1; i < 5; i++)
        {
            await command.PostAsync("/v3/kv/put", $$"""{"key":"{{JsonClient.Base64($"cut/{i}")}}"}""");
        }

        await store.CallAsync("/v3/kv/compaction", new() { ["revision"] = first + 1 });
        await Chromium.VisitAsync(
            store.Page("keys?folder=cut/"),
            page => Expect(page.Column("Keys")).ToHaveTextAsync(["at least 3"]));
    }

    [Fact]
    public async Task A_change_of_only_expiring_keys_offers_no_undo()
    {
        await store.CallAsync("/v3/lease/grant", new() { ["ID"] = 0x62, ["TTL"] = 6000 });
        var key = JsonClient.Base64("live/a");
        await store.CallAsync("/v3/kv/put", new() { ["key"] = key, ["lease"] = 0x62 });
        var revision = await store.RevisionAsync();
        await Chromium.VisitAsync(store.Page("keys?folder=live/"), async page =>
        {
            await page.PressButtonAsync($"Revision {revision}");
            await Expect(page.Locator("dialog .buttons button")).ToHaveTextAsync(["Close"]);
        });
    }

    [Fact]
    public async Task A_new_change_waits_for_a_click_so_that_no_row_moves()
    {
        await store.PutAsync("still/a", "1");
        await Chromium.VisitAsync(store.Page("keys?prefix=still/"), async page =>
        {
            await Expect(page.Column("Change")).ToHaveCountAsync(1);
            var place = (await page.Column("Change").BoundingBoxAsync())!.Y;
            await store.PutAsync("still/a", "2");
            await Expect(page.GetByText("Show newer changes")).ToBeVisibleAsync();
            Assert.Equal(place, (await page.Column("Change").BoundingBoxAsync())!.Y);
            await page.PressButtonAsync("Show newer changes");
            await Expect(page.Column("Change")).ToHaveCountAsync(2);
        });
    }

    /// <summary>Adds up all responses with changes or keys.</summary>
    private static Task<int> CountLoadedBytesAsync(IPage page) => page.EvaluateAsync<int>(
        """
        performance.getEntriesByType('resource')
          .filter(({ name }) => /api\/(history|change)|v3\//.test(name))
          .reduce((sum, { decodedBodySize }) => sum + decodedBodySize, 0)
        """);
}
