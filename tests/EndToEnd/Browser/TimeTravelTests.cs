using System.Threading.Channels;
using Harness;
using Microsoft.Playwright;
using Xunit;
using static Microsoft.Playwright.Assertions;

namespace Browser;

/// <summary>Tests comparing with the past, and returning to it.</summary>
public sealed class TimeTravelTests(Store store) : IClassFixture<Store>
{
    [Fact]
    public async Task Both_kinds_of_restore_show_their_differences_from_now_to_afterwards()
    {
        await store.PutAsync("forward/a", "right");
        var past = await store.RevisionAsync();
        await store.PutAsync("forward/a", "wrong");
        await Chromium.VisitAsync(store.Page($"keys?folder=forward/&revision={past}"), async page =>
        {
            await page.Locator(".details").ChooseAsync("Restore");
            await page.Locator(".planned button").ClickAsync();
            await Expect(page.Locator(".diff .removed")).ToHaveTextAsync("- wrong");
            await Expect(page.Locator("dialog h3")).ToHaveTextAsync(["Now", "Afterwards"]);
            await page.DialogButton("Cancel").ClickAsync();

            await page.EvaluateAsync($"location.hash = '#/keys?key=forward/a&revision={past}'");
            await page.PressButtonAsync("Restore this value");
            await Expect(page.Locator("dialog .diff > div")).ToHaveTextAsync(["- wrong", "+ right"]);
        });
    }

    [Fact]
    public async Task All_keys_and_a_folder_that_was_empty_are_restored()
    {
        await store.PutAsync("whole", "right");
        var past = await store.RevisionAsync();
        await store.PutAsync("whole", "wrong");
        await store.PutAsync("empty/a", "1");
        await Chromium.VisitAsync(store.Page($"keys?prefix=empty/&revision={past}"), async page =>
        {
            await Expect(page.GetByText("There were no keys then.")).ToBeVisibleAsync();
            await page.Locator(".details").ChooseAsync("Restore");
            await Expect(page.Locator("dialog .warn")).ToContainTextAsync("so this only deletes keys");
            await page.DialogButton("Restore anyway").ClickAsync();
            await Expect(page.GetByText("Folder restored.")).ToBeVisibleAsync();
            Assert.Equal((null, "wrong"), (await store.GetAsync("empty/a"), await store.GetAsync("whole")));

            await page.EvaluateAsync($"location.hash = '#/keys?revision={past}'");
            await Expect(page.Locator(".details h2")).ToHaveTextAsync("All keys");
            await page.Locator(".details").ChooseAsync("Restore");
            await page.DialogButton("Restore").ClickAsync();
            await Expect(page.GetByText("Keys restored.")).ToBeVisibleAsync();
            Assert.Equal("right", await store.GetAsync("whole"));
        });
    }

    [Fact]
    public async Task Compare_keeps_the_folder_and_runs_from_a_typed_revision_to_now()
    {
        await store.PutAsync("compared/earlier", "1");
        var past = await store.RevisionAsync();
        await store.PutAsync("compared/later", "1");
        await store.PutAsync("neighbour", "1");
        await Chromium.VisitAsync(store.Page("keys?folder=compared/"), async page =>
        {
            await page.PressButtonAsync("Time travel");
            await page.GetByLabel("Time: number of the revision").FillAsync($"{past}");
            await page.Keyboard.PressAsync("Enter");
            await Expect(page.Locator(".past")).ToContainTextAsync($"Revision {past}");
            await page.PressButtonAsync("Compare");
            await Expect(page.Locator(".differences li")).ToHaveTextAsync(["addedcompared/later1 B"]);
            await page.RequireAccessibleAsync();

            await page.Locator(".differences button").ClickAsync();
            await page.ReloadAsync();
            await Expect(page.Locator(".differences li")).ToHaveTextAsync(["addedcompared/later1 B"]);
        });
    }

    [Fact]
    public async Task The_slider_counts_every_key_press_while_the_keys_load()
    {
        for (var i = 0; i < 9; i++)
        {
            await store.PutAsync("slid", $"{i}");
        }

        var newest = await store.RevisionAsync();
        await Chromium.VisitAsync(store.Page("leases"), async page =>
        {
            var held = Channel.CreateUnbounded<IRoute>();
            await page.RouteAsync("**/console/api/folder", route => held.Writer.TryWrite(route));
            await page.NavigateAsync("Keys");
            await page.PressButtonAsync("Time travel");
            // The page uses timers to wait for more key presses, so the test decides when they end.
            await page.Clock.InstallAsync();
            await page.Clock.PauseAtAsync(DateTime.Now.AddHours(1));
            for (var presses = 1; presses <= 3; presses++)
            {
                // One press comes before each response, of which the first also has the slider's limits.
                await page.Keyboard.PressAsync("ArrowLeft");
                await page.RunAndWaitForRequestFinishedAsync(
                    async () => await (await held.Reader.ReadAsync()).ContinueAsync(),
                    new() { Predicate = sent => sent.Url.EndsWith("folder", StringComparison.Ordinal) });
                await Expect(page.GetByRole(AriaRole.Treeitem).First).ToBeVisibleAsync();
                await Expect(page.GetByRole(AriaRole.Slider).First).ToHaveValueAsync($"{newest - presses}");
                await page.Clock.RunForAsync(200);
                await Expect(page.Locator(".past strong")).ToHaveTextAsync($"Revision {newest - presses}");
            }
        });
    }
}
