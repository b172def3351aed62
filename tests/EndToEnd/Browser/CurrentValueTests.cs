using System.Text.RegularExpressions;
using Harness;
using Microsoft.Playwright;
using Xunit;
using static Microsoft.Playwright.Assertions;

namespace Browser;

/// <summary>Tests that the pages show the moment that they name.</summary>
public sealed class CurrentValueTests(Store store) : IClassFixture<Store>
{
    [Fact]
    public async Task A_comparison_with_now_follows_new_changes()
    {
        await store.PutAsync("follow/a", "1");
        var past = await store.RevisionAsync();
        await store.PutAsync("follow/b", "1");
        await Chromium.VisitAsync(store.Page($"keys?folder=follow/&since={past}"), async page =>
        {
            await Expect(page.Locator(".differences li")).ToHaveCountAsync(1);
            await store.PutAsync("follow/c", "1");
            await Expect(page.Locator(".differences li")).ToHaveCountAsync(2);
        });
    }

    [Fact]
    public Task A_key_has_its_time_right_after_a_write() =>
        Chromium.VisitAsync(store.Page("keys?key=fresh"), async page =>
        {
            await Expect(page.GetByText("This key does not exist now.")).ToBeVisibleAsync();
            await store.PutAsync("fresh", "1");
            await Expect(page.Locator(".facts")).ToContainTextAsync(new Regex(@"\d:\d\d:\d\d"));
        });

    [Fact]
    public async Task A_typed_revision_stays_although_it_was_the_newest()
    {
        await store.PutAsync("typed/a", "then");
        var newest = await store.RevisionAsync();
        await Chromium.VisitAsync(store.Page("keys?prefix=typed/&key=typed/a"), async page =>
        {
            await Expect(page.Locator(".value")).ToHaveTextAsync("then");
            await page.PressButtonAsync("Time travel");
            await store.PutAsync("elsewhere", "later");
            await page.GetByLabel("Time: number of the revision").FillAsync($"{newest}");
            await page.Keyboard.PressAsync("Enter");
            await Expect(page.Locator(".past")).ToContainTextAsync($"Revision {newest}");
        });
    }

    [Fact]
    public Task The_output_of_a_task_has_no_color_codes_and_ends_with_the_next_failure() =>
        Chromium.VisitAsync(store.Page("tasks"), async page =>
        {
            const string Task =
                "kv-task 1\nschedule; cron=0 0 29 2 MON; zone=UTC; machine=m; first=1; seen=1";
            const string Failure = "\nrun; at=1456704000000; start=1456704001000; outcome=Failed; attempt=";
            await store.PutAsync("kv-tasks/print/record", $"{Task}{Failure}1");
            await KvCtl.TryWithInputAsync(
                "\e[31mjam\e[0m", $"--endpoints={store.Url}", "secret", "put", "kv-tasks/print/output");
            await page.PressButtonAsync("Show the runs of print");
            await page.PressButtonAsync("Show the output of the latest failure");
            await Expect(page.Locator("pre")).ToHaveTextAsync("jam");

            await store.PutAsync("kv-tasks/print/record", $"{Task}{Failure}1{Failure}2");

            await Expect(page.Column("Outcome")).ToHaveCountAsync(2);
            await Expect(page.Locator("pre")).ToHaveCountAsync(0);
        });

    [Fact]
    public async Task A_change_in_the_list_restores_its_folder_and_the_tree_selects_all_keys()
    {
        await store.PutAsync("here/a", "right");
        var good = await store.RevisionAsync();
        await store.PutAsync("here/a", "wrong");
        await Chromium.VisitAsync(store.Page("keys?folder=here/"), async page =>
        {
            await page.PressButtonAsync($"Revision {good}");
            await page.DialogButton("Restore to here …").ClickAsync();
            await page.DialogButton("Restore").ClickAsync();
            await Expect(page.GetByText("Folder restored.")).ToBeVisibleAsync();
            Assert.Equal("right", await store.GetAsync("here/a"));

            await page.PressButtonAsync("All keys");
            await Expect(page.Locator(".details h2")).ToHaveTextAsync("All keys");
        });
    }
}
