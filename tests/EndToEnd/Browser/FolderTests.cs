using System.Text;
using Harness;
using Microsoft.Playwright;
using Xunit;
using static Microsoft.Playwright.Assertions;

namespace Browser;

/// <summary>Tests copying, renaming, exporting and importing folders.</summary>
public sealed class FolderTests(Store store) : IClassFixture<Store>
{
    private static readonly byte[] Bytes = [0xff, 0x00, 0x0d, 0x0a, 0xc3];

    [Fact]
    public async Task A_folder_is_copied_and_renamed_in_one_revision_and_overwrites_nothing_without_a_warning()
    {
        await store.FillAsync(300, i => $"from/{i:D3}");
        await store.PutAsync([.. "from/bytes"u8, .. Bytes], Bytes);
        await store.PutAsync("to/007", "old");
        await Chromium.VisitAsync(store.Page("keys?folder=from/"), async page =>
        {
            var dialog = page.GetByRole(AriaRole.Dialog);
            await page.Locator(".details").ChooseAsync("Copy to");
            await dialog.GetByLabel("Copy to").FillAsync("to/");
            await Expect(dialog).ToContainTextAsync("This key already exists and will be overwritten: to/007");
            await dialog.GetByRole(AriaRole.Button, new() { Name = "Copy anyway" }).ClickAsync();
            await Expect(page.Locator(".details h2")).ToHaveTextAsync("to/");
            Assert.Equal((301, 1), await CountAsync("to/"));
            Assert.Equal((301, 2), await CountAsync("from/"));
            Assert.Equal(Bytes, await store.GetAsync([.. "to/bytes"u8, .. Bytes]));

            await page.Locator(".details").ChooseAsync("Rename");
            await dialog.GetByLabel("New name").FillAsync("to/deeper/");
            await Expect(dialog).ToContainTextAsync("A folder cannot be moved into itself.");
            await dialog.GetByLabel("New name").FillAsync("renamed/");
            var rename = dialog.GetByRole(AriaRole.Button, new() { Name = "Rename", Exact = true });
            await Expect(rename).ToBeEnabledAsync();
            // Another client changes a key after the user has seen the folder.
            await store.PutAsync("to/007", "newer");
            await rename.ClickAsync();
            await Expect(dialog).ToContainTextAsync("Someone else has changed one of these keys. Nothing was written.");
            Assert.Equal((0, 0), await CountAsync("renamed/"));
            await rename.ClickAsync();
            await Expect(page.Locator(".details h2")).ToHaveTextAsync("renamed/");
            Assert.Equal((301, 1), await CountAsync("renamed/"));
            Assert.Equal((0, 0), await CountAsync("to/"));
            Assert.Equal("newer", await store.GetAsync("renamed/007"));
        });
    }

    [Fact]
    public async Task A_rename_keeps_leases_and_leaves_the_claims_of_a_lock_in_place()
    {
        await FillWithLeasesAsync("held/", 0x51);
        await Chromium.VisitAsync(store.Page("keys?folder=held/"), async page =>
        {
            await page.Locator(".details").ChooseAsync("Rename");
            await page.GetByLabel("New name").FillAsync("moved/");
            await Expect(page.GetByRole(AriaRole.Dialog)).ToContainTextAsync("elections are left out");
            await page.DialogButton("Rename").ClickAsync();
            await Expect(page.Locator(".details h2")).ToHaveTextAsync("moved/");
            Assert.Equal((2, 2), ((await CountAsync("held/")).Keys, (await CountAsync("moved/")).Keys));
            Assert.Equal("anna", await store.GetAsync("held/51"));

            await store.CallAsync("/v3/lease/revoke", new() { ["ID"] = $"{0x51}" });
            Assert.Equal(1, (await CountAsync("moved/")).Keys);
        });
    }

    [Fact]
    public async Task An_export_and_a_copy_of_the_past_skip_expiring_keys_and_count_them()
    {
        var revision = await FillWithLeasesAsync("mixed/", 0x52);
        await Chromium.VisitAsync(store.Page($"keys?folder=mixed/&revision={revision}"), async page =>
        {
            await page.GetByRole(AriaRole.Button, new() { Name = "Export", Exact = true }).ClickAsync();
            var download =
                await page.RunAndWaitForDownloadAsync(() => page.DialogButton("Export").ClickAsync());
            await Expect(page.GetByText("1 key exported. 1 expiring key is skipped.")).ToBeVisibleAsync();
            var lines = await File.ReadAllLinesAsync(await download.PathAsync());
            Assert.Equal(["""{"key":"mixed/1","value":"data"}"""], lines[1..^1]);

            var dialog = page.GetByRole(AriaRole.Dialog);
            await page.Locator(".details").ChooseAsync("Copy to");
            await dialog.GetByLabel("Copy to").FillAsync("past/");
            await Expect(dialog).ToContainTextAsync("1 expiring key is skipped");
            await page.DialogButton("Copy").ClickAsync();
            await Expect(page.GetByText("Copied.")).ToBeVisibleAsync();
            Assert.Equal(1, (await CountAsync("past/")).Keys);
        });
    }

    [Fact]
    public async Task Formulas_are_exported_unchanged_as_JSON_strings_and_not_as_a_spreadsheet()
    {
        await store.PutAsync("=1+1.csv/@a", "=2+2\n-3+3\t+4");
        await Chromium.VisitAsync(store.Page($"keys?folder={Uri.EscapeDataString("=1+1.csv/")}"), async page =>
        {
            await page.GetByRole(AriaRole.Button, new() { Name = "Export", Exact = true }).ClickAsync();
            var download = await page.RunAndWaitForDownloadAsync(() => page.DialogButton("Export").ClickAsync());
            Assert.Equal("1-1.csv.jsonl", download.SuggestedFilename);
            Assert.Equal("""{"key":"=1+1.csv/@a","value":"=2+2\n-3+3\t+4"}""", (await File.ReadAllLinesAsync(await download.PathAsync()))[1]);
        });
    }

    [Fact]
    public async Task An_exported_folder_is_imported_byte_for_byte_even_after_an_editor_has_saved_the_file()
    {
        await store.PutAsync("export/text", "Größe\r\n\u0000\"");
        await store.PutAsync([.. "export/"u8, .. Bytes], Bytes);
        await Chromium.VisitAsync(store.Page("keys?folder=export/"), async page =>
        {
            var dialog = page.GetByRole(AriaRole.Dialog);
            await page.GetByRole(AriaRole.Button, new() { Name = "Export", Exact = true }).ClickAsync();
            var download = await page.RunAndWaitForDownloadAsync(() =>
                dialog.GetByRole(AriaRole.Button, new() { Name = "Export", Exact = true }).ClickAsync());
            Assert.Equal("export.jsonl", download.SuggestedFilename);
            var text = await File.ReadAllTextAsync(await download.PathAsync());
            var lines = text.Replace("\n", "\r\n", StringComparison.Ordinal);
            foreach (var (name, content) in new (string, byte[])[]
            {
                ("as-it-is", Encoding.UTF8.GetBytes(text)),
                ("windows", [.. Encoding.UTF8.Preamble, .. Encoding.UTF8.GetBytes(lines)]),
                ("utf-16", [.. Encoding.Unicode.Preamble, .. Encoding.Unicode.GetBytes(lines)]),
            })
            {
                await page.GetByRole(AriaRole.Button, new() { Name = "Import", Exact = true }).ClickAsync();
                await dialog.GetByLabel("Folder").FillAsync($"import/{name}/");
                await dialog.GetByLabel("File").SetInputFilesAsync(new FilePayload { Name = "keys.jsonl", MimeType = "", Buffer = content });
                await Expect(dialog).ToContainTextAsync("This writes 2 keys");
                await dialog.GetByRole(AriaRole.Button, new() { Name = "Import", Exact = true }).ClickAsync();
                await Expect(page.Locator(".details h2")).ToHaveTextAsync($"import/{name}/");
                Assert.Equal("Größe\r\n\u0000\"", await store.GetAsync($"import/{name}/text"));
                Assert.Equal(Bytes, await store.GetAsync([.. Encoding.UTF8.GetBytes($"import/{name}/"), .. Bytes]));
            }

            await page.GetByRole(AriaRole.Button, new() { Name = "Import", Exact = true }).ClickAsync();
            await dialog.GetByLabel("File").SetInputFilesAsync(new FilePayload
            {
                Name = "keys.jsonl",
                MimeType = "",
                Buffer = Encoding.UTF8.GetBytes(text.Replace("\"value\"", "\"vallue\"", StringComparison.Ordinal)),
            });
            await Expect(dialog.GetByRole(AriaRole.Alert)).ToHaveTextAsync("Line 2: “value” is missing or invalid.");
        });
    }

    [Fact]
    public async Task A_folder_is_restored_to_a_past_revision_unless_it_has_changed_since()
    {
        await store.FillAsync(300, i => $"undo/{i:D3}");
        var past = await store.CallAsync("/v3/kv/put", new() { ["key"] = JsonClient.Base64("undo/000"), ["value"] = JsonClient.Base64("right") });
        await store.PutAsync("undo/000", "wrong");
        await store.PutAsync("undo/new", "wrong");
        await store.CallAsync("/v3/kv/deleterange", new() { ["key"] = JsonClient.Base64("undo/001") });
        await Chromium.VisitAsync(store.Page($"keys?folder=undo/&revision={past["header"]!["revision"]}"), async page =>
        {
            var dialog = page.GetByRole(AriaRole.Dialog);
            var restore = dialog.GetByRole(AriaRole.Button, new() { Name = "Restore", Exact = true });
            await page.Locator(".details").ChooseAsync("Restore");
            await Expect(dialog).ToContainTextAsync("This restores 2 and deletes 1 keys in “undo/”");
            await dialog.GetByRole(AriaRole.Button, new() { Name = "undo/000" }).ClickAsync();
            await Expect(dialog.GetByRole(AriaRole.Region, new() { Name = "Value" }).Last).ToHaveTextAsync("wrong");
            await store.PutAsync("undo/002", "newer");
            await restore.ClickAsync();
            await Expect(dialog).ToContainTextAsync("Someone else has changed one of these keys. Nothing was written.");
            Assert.Equal("wrong", await store.GetAsync("undo/000"));

            await dialog.GetByRole(AriaRole.Button, new() { Name = "Cancel" }).ClickAsync();
            await page.Locator(".details").ChooseAsync("Restore");
            await restore.ClickAsync();
            await Expect(page.GetByText("Folder restored.")).ToBeVisibleAsync();
            Assert.Equal(("right", "1", "2", null), (await store.GetAsync("undo/000"), await store.GetAsync("undo/001"), await store.GetAsync("undo/002"), await store.GetAsync("undo/new")));
        });
    }

    /// <summary>The PowerShell module reads files of the console, and the console reads its files.</summary>
    [Fact]
    public async Task Files_are_exchanged_with_PowerShell()
    {
        await store.PutAsync("shell/text", "text");
        await store.PutAsync([.. "shell/"u8, .. Bytes], Bytes);
        var directory = Directory.CreateTempSubdirectory("kv-browser-");
        await Chromium.VisitAsync(store.Page("keys?folder=shell/"), async page =>
        {
            var dialog = page.GetByRole(AriaRole.Dialog);
            await page.GetByRole(AriaRole.Button, new() { Name = "Export", Exact = true }).ClickAsync();
            var download = await page.RunAndWaitForDownloadAsync(() =>
                dialog.GetByRole(AriaRole.Button, new() { Name = "Export", Exact = true }).ClickAsync());
            await download.SaveAsAsync(Path.Combine(directory.FullName, "console.jsonl"));
            await HostileContentTests.InPowerShellAsync(
                $"Set-Location '{directory.FullName}'; $null = Connect-KvCluster '{store.Url}'; "
                + "$null = Import-KvKey console.jsonl -Prefix there/; $null = Export-KvKey module.jsonl -Prefix there/shell/");
            Assert.Equal(Bytes, await store.GetAsync([.. "there/shell/"u8, .. Bytes]));

            await page.GetByRole(AriaRole.Button, new() { Name = "Import", Exact = true }).ClickAsync();
            await dialog.GetByLabel("Folder").FillAsync("back/");
            await dialog.GetByLabel("File").SetInputFilesAsync(Path.Combine(directory.FullName, "module.jsonl"));
            await dialog.GetByRole(AriaRole.Button, new() { Name = "Import", Exact = true }).ClickAsync();
            await Expect(page.Locator(".details h2")).ToHaveTextAsync("back/");
            Assert.Equal(Bytes, await store.GetAsync([.. "back/there/shell/"u8, .. Bytes]));
        });
        directory.Delete(recursive: true);
    }

    /// <summary>Writes a permanent key, an expiring one and two claims, and returns the revision.</summary>
    private async Task<string> FillWithLeasesAsync(string folder, int lease)
    {
        await store.CallAsync("/v3/lease/grant", new() { ["ID"] = $"{lease}", ["TTL"] = "6000" });
        await store.PutAsync($"{folder}1", "data");
        await PutAsync($"{lease:x}", "anna");
        await PutAsync("session", "expires");
        return await PutAsync("zone/7", "kv-lock; owner=run");

        async Task<string> PutAsync(string name, string value)
        {
            var put = await store.CallAsync("/v3/kv/put", new()
            {
                ["key"] = JsonClient.Base64(folder + name),
                ["value"] = JsonClient.Base64(value),
                ["lease"] = $"{lease}",
            });
            return $"{put["header"]!["revision"]}";
        }
    }

    /// <summary>Returns the number of keys in a folder, and the number of revisions that wrote them.</summary>
    private async Task<(int Keys, int Revisions)> CountAsync(string folder)
    {
        var found = await store.CallAsync("/v3/kv/range", new()
        {
            ["key"] = JsonClient.Base64(folder),
            ["range_end"] = JsonClient.Base64(folder[..^1] + '0'),
            ["keys_only"] = true,
        });
        var rows = found["kvs"]?.AsArray() ?? [];
        return (rows.Count, rows.Select(row => (string)row!["mod_revision"]!).Distinct().Count());
    }
}
