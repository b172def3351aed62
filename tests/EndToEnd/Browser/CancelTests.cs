using Harness;
using Microsoft.Playwright;
using Xunit;
using static Microsoft.Playwright.Assertions;

namespace Browser;

/// <summary>Tests closing a dialog while its action is running.</summary>
public sealed class CancelTests(Store store) : IClassFixture<Store>
{
    [Fact]
    public async Task A_cancelled_export_aborts_its_request_without_an_error()
    {
        await store.PutAsync("export/a", "1");
        await Chromium.VisitAsync(store.Page("keys?folder=export/"), async page =>
        {
            await page.GetByRole(AriaRole.Button, new() { Name = "Export", Exact = true }).ClickAsync();
            var held = await CancelDuringAsync(page, "Export", "/console/api/export", "\"keysOnly\":false");

            await Eventually.Holds(() => held.Request.Failure is not null, "the end of the request");
            await Expect(page.Locator(".notices")).ToBeEmptyAsync();
        });
    }

    [Fact]
    public Task A_cancelled_snapshot_closes_its_stream_and_saves_nothing() => Chromium.VisitAsync(store.Page("members"), async page =>
    {
        var (isRequested, isClosed) = (false, false);
        await page.RouteWebSocketAsync("**/v3/maintenance/snapshot", socket =>
        {
            socket.OnMessage(_ => isRequested = true);
            socket.OnClose((_, _) => isClosed = true);
        });
        // The route applies only to pages that are loaded later.
        await page.ReloadAsync();
        await page.GetByRole(AriaRole.Button, new() { Name = "Download a snapshot" }).ClickAsync();
        await page.DialogButton("Download").ClickAsync();
        await Eventually.Holds(() => isRequested, "the request for the snapshot");

        await page.DialogButton("Cancel").ClickAsync();

        await Eventually.Holds(() => isClosed, "the end of the stream");
        // Expect would wait until a notice about a saved snapshot has disappeared.
        Assert.Empty(await page.Locator(".notices").InnerTextAsync());
    });

    [Fact]
    public Task Two_clicks_before_the_node_responds_open_one_dialog() =>
        Chromium.VisitAsync(store.Page("members"), async page =>
        {
            var responses = 0;
            page.RequestFinished += (_, sent) =>
                responses += sent.Url.EndsWith("maintenance/status", StringComparison.Ordinal) ? 1 : 0;
            await page.GetByRole(AriaRole.Button, new() { Name = "Download a snapshot" })
                .EvaluateAsync("button => { button.click(); button.click(); }");
            await Eventually.Holds(() => responses >= 2, "both responses");
            await page.WaitForRequestAsync("**/console/api/cluster*");
            await Expect(page.Locator("dialog")).ToHaveCountAsync(1);
        });

    [Fact]
    public async Task A_change_that_fails_after_its_dialog_is_closed_reports_the_failure()
    {
        await store.PutAsync("late", "old");
        await Chromium.VisitAsync(store.Page("keys?key=late"), async page =>
        {
            await page.Locator(".details").ChooseAsync("Delete");
            var held = await CancelDuringAsync(page, "Delete", "/console/api/apply", "Write");
            await store.PutAsync("late", "new");
            await held.ContinueAsync();

            await Expect(page.Locator(".notices")).ToContainTextAsync("The key 'late' has changed");
            Assert.Equal("new", await store.GetAsync("late"));
        });
    }

    [Fact]
    public async Task A_pending_save_takes_no_input_and_does_not_offer_to_discard_the_text()
    {
        await store.PutAsync("slow", "old");
        await Chromium.VisitAsync(store.Page("keys?key=slow"), async page =>
        {
            var held = new TaskCompletionSource<IRoute>(TaskCreationOptions.RunContinuationsAsynchronously);
            await page.RouteAsync("**/console/api/apply", route => held.TrySetResult(route));
            string? question = null;
            page.Dialog += async (_, dialog) =>
            {
                question = dialog.Message;
                await dialog.DismissAsync();
            };
            await page.GetByRole(AriaRole.Button, new() { Name = "Edit" }).ClickAsync();
            var value = page.GetByRole(AriaRole.Textbox, new() { Name = "Value" });
            await value.FillAsync("mine");
            await page.DialogButton("Save").ClickAsync();
            var request = await held.Task.WaitAsync(Eventually.TimeLimit);

            await value.PressAsync("x");
            Assert.Equal("mine", await value.InputValueAsync());
            await page.DialogButton("Close").ClickAsync();
            await Eventually.Holds(() => question is not null, "a question");
            Assert.StartsWith("Closing does not stop this change.", question, StringComparison.Ordinal);

            await store.PutAsync("slow", "theirs");
            await request.ContinueAsync();
            await Expect(page.DialogButton("Cancel")).ToBeVisibleAsync();
            await Expect(value).ToBeEditableAsync();
        });
    }

    /// <summary>Presses a button of the dialog, holds its first request that contains a text, and closes the dialog.</summary>
    private static async Task<IRoute> CancelDuringAsync(IPage page, string button, string path, string text)
    {
        var held = new TaskCompletionSource<IRoute>(TaskCreationOptions.RunContinuationsAsynchronously);
        await page.RouteAsync($"**{path}", route =>
            route.Request.PostData!.Contains(text, StringComparison.Ordinal) && held.TrySetResult(route) ? Task.CompletedTask : route.ContinueAsync());
        await page.DialogButton(button).ClickAsync();
        var request = await held.Task.WaitAsync(Eventually.TimeLimit);
        await page.DialogButton(button == "Export" ? "Cancel" : "Close").ClickAsync();
        await Expect(page.Locator("dialog")).ToHaveCountAsync(0);
        return request;
    }
}
