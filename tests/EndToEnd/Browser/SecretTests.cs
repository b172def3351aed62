using System.Text;
using System.Text.Json.Nodes;
using Harness;
using Microsoft.Playwright;
using Xunit;
using static Microsoft.Playwright.Assertions;

namespace Browser;

public sealed class SecretTests(Store store) : IClassFixture<Store>
{
    [Fact]
    public async Task A_secret_is_created_rotated_revealed_exported_imported_and_cleared()
    {
        await store.PutAsync("shop/host", "db1");
        await Chromium.VisitAsync(store.Page("keys?folder=shop/"), async page =>
        {
            var dialog = page.GetByRole(AriaRole.Dialog);
            await ClickAsync(page, "Add key");
            await dialog.GetByLabel("Key", new() { Exact = true }).FillAsync("shop/password");
            await dialog.GetByLabel("Store as a secret").CheckAsync();
            await SaveAsync(page, "marked1");
            await Expect(page.GetByRole(AriaRole.Treeitem, new() { Name = "password secret" }))
                .ToBeVisibleAsync();

            await ClickAsync(page, "Rotate");
            await Expect(page.Locator("#edit-value")).ToHaveValueAsync("");
            await SaveAsync(page, "marked2");
            await page.GetByText("History", new() { Exact = true }).ClickAsync();
            await Expect(page.Locator(".versions li")).ToHaveCountAsync(2);
            await page.Locator(".versions button").First.ClickAsync();
            await Expect(page.GetByText("The secret has changed.")).ToBeVisibleAsync();
            await RequireHiddenAsync(page);

            await Expect(page.Locator(".about .facts")).ToContainTextAsync("Version2");
            await Expect(page.Locator(".readers")).ToContainTextAsync("Seen by(anyone)");
            await Expect(page.GetByText("Others may have seen it")).ToBeVisibleAsync();
            await ClickAsync(page, "Reveal");
            await Expect(page.Locator(".details .value")).ToHaveTextAsync("marked2");
            await ClickAsync(page, "Hide");
            await RequireHiddenAsync(page);

            await ClickAsync(page, "Clear earlier versions …");
            await page.DialogButton("Destroy").ClickAsync();
            await Expect(page.GetByText("1 version destroyed.")).ToBeVisibleAsync();

            await page.GotoAsync(store.Page("keys?folder=shop/"));
            Assert.DoesNotContain("password", await ExportAsync(page, "Exclude"), StringComparison.Ordinal);
            var file = await ExportAsync(page, "Include");
            Assert.Equal("""{"key":"shop/password","secret":"marked2","type":"text"}""", file.Split('\n')[2]);
            await ImportAsync(page, file);

            await page.GotoAsync(store.Page("watch?prefix=shop/"));
            await Expect(page.GetByText("Waiting for changes")).ToBeVisibleAsync();
            await store.PutAsync("shop/copy", (await store.GetAsync("shop/password"))!);
            await Expect(page.Column("Value")).ToHaveTextAsync(["secret"]);
        });

        var read = await store.CallAsync(
            "/v3/secrets/read", new() { ["keys"] = new JsonArray(JsonClient.Base64("imported/password")) });
        Assert.Equal(JsonClient.Base64("marked2"), (string?)read["secrets"]![0]!["value"]);
        var search = await store.CallAsync("/console/api/search", new()
        {
            ["key"] = "AA==",
            ["rangeEnd"] = "AA==",
            ["text"] = JsonClient.Base64("kv-secret"),
            ["inValues"] = true,
        });
        Assert.Empty(search["items"]!.AsArray());
    }

    private static Task ClickAsync(IPage page, string button) =>
        page.GetByRole(AriaRole.Button, new() { Name = button, Exact = true }).ClickAsync();

    private static async Task RequireHiddenAsync(IPage page) =>
        Assert.DoesNotMatch(@"marked\d|kv-secret", await page.ContentAsync());

    private static async Task SaveAsync(IPage page, string text)
    {
        await page.Locator("#edit-value").FillAsync(text);
        await Expect(page.GetByRole(AriaRole.Dialog)).ToContainTextAsync("secret put -- shop/password");
        await RequireHiddenAsync(page);
        await page.DialogButton("Save").ClickAsync();
        await Expect(page.GetByRole(AriaRole.Dialog)).ToHaveCountAsync(0);
    }

    private static async Task<string> ExportAsync(IPage page, string choice)
    {
        await ClickAsync(page, "Export");
        var dialog = page.GetByRole(AriaRole.Dialog);
        await Expect(dialog).ToContainTextAsync("These keys include 1 secret.");
        await Expect(page.DialogButton("Export")).ToBeDisabledAsync();
        await dialog.GetByLabel("Secrets", new() { Exact = true }).SelectOptionAsync(choice);
        await Expect(dialog).ToContainTextAsync($"-{choice}Secrets");
        var download = await page.RunAndWaitForDownloadAsync(() => page.DialogButton("Export").ClickAsync());
        await Expect(dialog).ToHaveCountAsync(0);
        return await File.ReadAllTextAsync(await download.PathAsync());
    }

    private static async Task ImportAsync(IPage page, string text)
    {
        await ClickAsync(page, "Import");
        var dialog = page.GetByRole(AriaRole.Dialog);
        await dialog.GetByLabel("Folder").FillAsync("imported/");
        var content = Encoding.UTF8.GetBytes(text);
        var file = new FilePayload { Name = "keys.jsonl", MimeType = "", Buffer = content };
        await dialog.GetByLabel("File").SetInputFilesAsync(file);
        await Expect(dialog).ToContainTextAsync("This writes 2 keys");
        await page.DialogButton("Import").ClickAsync();
        await Expect(page.GetByText("2 keys imported.")).ToBeVisibleAsync();
    }
}
