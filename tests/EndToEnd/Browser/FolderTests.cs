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
            await dialog.GetByLabel("New name").FillAsync("renamed");
            await Expect(dialog.GetByRole(AriaRole.Listitem).First).ToHaveTextAsync("addrenamed/000");
            var rename = dialog.GetByRole(AriaRole.Button, new() { Name = "Rename", Exact = true });
            await Expect(rename).ToBeEnabledAsync();
            // Another client changes a key after the user has seen the folder.
            await store.PutAsync("to/007", "newer");
            await rename.ClickAsync();
            await Expect(dialog).ToContainTextAsync("The key 'to/007' has changed in the meantime.");
            Assert.Equal((0, 0), await CountAsync("renamed/"));
            await Expect(rename).ToBeDisabledAsync();
            await page.DialogButton("Review again").ClickAsync();
            await rename.ClickAsync();
            await Expect(page.Locator(".details h2")).ToHaveTextAsync("renamed/");
            Assert.Equal((301, 1), await CountAsync("renamed/"));
            Assert.Equal((0, 0), await CountAsync("to/"));
            Assert.Equal("newer", await store.GetAsync("renamed/007"));
        });
    }

    [Theory]
    [InlineData("bracket", "cfg (old)")]
    [InlineData("space", "cfg ")]
    [InlineData("mark", "cafe\u0301")]
    public async Task The_target_of_a_folder_is_always_a_folder(string folder, string target)
    {
        await store.PutAsync($"{folder}/host", "1");
        await Chromium.VisitAsync(store.Page($"keys?folder={folder}/"), async page =>
        {
            await page.Locator(".details").ChooseAsync("Rename");
            await page.GetByLabel("New name").FillAsync(target);
            await page.DialogButton("Rename").ClickAsync();
            await Expect(page.GetByText("Renamed.")).ToBeVisibleAsync();
            Assert.Equal("1", await store.GetAsync($"{target}/host"));
        });
    }

    [Fact]
    public Task An_import_says_where_the_keys_land_if_they_came_from_elsewhere() =>
        Chromium.VisitAsync(store.Page("keys?folder=test/"), async page =>
        {
            var content = """
                {"format":"kv-export","version":1,"folder":"prod/"}
                {"key":"prod/host","value":"1"}
                {"count":1}
                """u8.ToArray();
            await page.PressButtonAsync("Import");
            await page.GetByLabel("File from")
                .SetInputFilesAsync(new FilePayload { Name = "prod.jsonl", MimeType = "", Buffer = content });
            await Expect(page.Locator(".what")).ToContainTextAsync("“prod/host” becomes “test/host”");
            await page.Locator("#key-folder").FillAsync("prod");
            await Expect(page.Locator(".what")).ToHaveTextAsync("This writes 1 key, in one revision.");
        });

    [Fact]
    public async Task A_rename_keeps_leases_and_leaves_the_claims_of_a_lock_in_place()
    {
        await FillWithLeasesAsync("held/", 0x51);
        await Chromium.VisitAsync(store.Page("keys?folder=held/"), async page =>
        {
            await page.Locator(".details").ChooseAsync("Rename");
            await page.GetByLabel("New name").FillAsync("moved/");
            await Expect(page.GetByRole(AriaRole.Dialog)).ToContainTextAsync("and tasks are left out");
            await page.DialogButton("Rename").ClickAsync();
            await Expect(page.Locator(".details h2")).ToHaveTextAsync("moved/");
            Assert.Equal((2, 2), ((await CountAsync("held/")).Keys, (await CountAsync("moved/")).Keys));
            Assert.Equal("anna", await store.GetAsync("held/51"));

            await store.CallAsync("/v3/lease/revoke", new() { ["ID"] = $"{0x51}" });
            Assert.Equal(1, (await CountAsync("moved/")).Keys);
        });
    }

    [Fact]
    public async Task An_export_has_expiring_keys_but_no_claims_and_a_copy_of_the_past_has_neither()
    {
        var revision = await FillWithLeasesAsync("mixed/", 0x52);
        await Chromium.VisitAsync(store.Page($"keys?folder=mixed/&revision={revision}"), async page =>
        {
            await page.GetByRole(AriaRole.Button, new() { Name = "Export", Exact = true }).ClickAsync();
            await Expect(page.Locator(".what")).ToContainTextAsync("This saves 2 keys in");
            await Expect(page.Locator(".what")).ToContainTextAsync("and tasks are left out");
            await Expect(page.Locator(".planned li")).ToHaveTextAsync(["mixed/1", "mixed/session"]);
            var download =
                await page.RunAndWaitForDownloadAsync(() => page.DialogButton("Export").ClickAsync());
            await Expect(page.GetByText("2 keys exported.")).ToBeVisibleAsync();
            var lines = await File.ReadAllLinesAsync(await download.PathAsync());
            Assert.Equal(
                ["""{"key":"mixed/1","value":"data"}""", """{"key":"mixed/session","value":"expires"}"""],
                lines[1..^1]);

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
            await Expect(dialog.GetByRole(AriaRole.Alert)).ToHaveTextAsync("Line 2: value is missing.");
        }, expected: "status of 400");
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
            await Expect(dialog).ToContainTextAsync("This restores 2 keys and deletes 1 key in “undo/”");
            await dialog.GetByRole(AriaRole.Button, new() { Name = "undo/000" }).ClickAsync();
            await Expect(dialog.GetByRole(AriaRole.Region, new() { Name = "Value" }))
                .ToHaveTextAsync(["wrong", "right"]);
            await store.PutAsync("undo/002", "newer");
            await restore.ClickAsync();
            await Expect(dialog).ToContainTextAsync("changed in the meantime. Nothing was written.");
            Assert.Equal("wrong", await store.GetAsync("undo/000"));

            await dialog.GetByRole(AriaRole.Button, new() { Name = "Cancel" }).ClickAsync();
            await page.Locator(".details").ChooseAsync("Restore");
            await restore.ClickAsync();
            await Expect(page.GetByText("Folder restored.")).ToBeVisibleAsync();
            Assert.Equal(("right", "1", "2", null), (await store.GetAsync("undo/000"), await store.GetAsync("undo/001"), await store.GetAsync("undo/002"), await store.GetAsync("undo/new")));
        });
    }

    [Fact]
    public async Task A_rename_of_100_000_keys_is_one_revision_and_a_larger_one_names_the_limit()
    {
        await store.FillAsync(100_000, i => $"many/{i:D6}");
        await store.PutAsync("many/extra", "");
        await Chromium.VisitAsync(
            store.Page("keys?folder=many/"),
            async page =>
            {
                await page.Locator(".details").ChooseAsync("Rename");
                await page.GetByLabel("New name").FillAsync("most/");
                await Expect(page.GetByText("it has 100001 keys, and the limit is 100000"))
                    .ToBeVisibleAsync();
                await Expect(page.DialogButton("Rename")).ToBeDisabledAsync();

                await store.DeleteAsync("many/extra");
                var before = await store.RevisionAsync();
                await page.DialogButton("Check again").ClickAsync();
                await Expect(page.GetByText("This change sends watchers more than 4 MiB")).ToBeVisibleAsync();
                await Expect(page.GetByText("Rename-KvKey")).ToContainTextAsync("-Prefix -Large");
                await page.DialogButton("Rename anyway").ClickAsync();
                await Expect(page.GetByText("Renamed.")).ToBeVisibleAsync();
                Assert.Equal(before + 1, await store.RevisionAsync());
                Assert.Equal((100_000, 1), await CountAsync("most/"));
            },
            expected: "status of 400");
    }

    [Fact]
    public async Task A_large_import_is_one_revision_is_permanent_and_takes_the_folder_of_the_last_file()
    {
        await FillWithLeasesAsync("second/", 0x53);
        await Chromium.VisitAsync(store.Page("keys"), async page =>
        {
            await page.GetByRole(AriaRole.Button, new() { Name = "Import", Exact = true }).ClickAsync();
            await page.GetByLabel("File from").SetInputFilesAsync(FileOf("first/", 1));
            await Expect(page.Locator(".planned li")).ToHaveTextAsync(["addfirst/session"]);
            await page.GetByLabel("File from").SetInputFilesAsync(FileOf("second/", 2_500));
            var before = await store.RevisionAsync();
            await page.DialogButton("Import anyway").ClickAsync();
            await Expect(page.GetByText("2,500 keys imported.")).ToBeVisibleAsync();
            Assert.Equal(before + 1, await store.RevisionAsync());

            await store.CallAsync("/v3/lease/revoke", new() { ["ID"] = $"{0x53}" });
            Assert.Equal(new string('x', 2_000), await store.GetAsync("second/session"));
        });

        static FilePayload FileOf(string folder, int count)
        {
            var names = Enumerable.Range(1, count - 1).Select(i => $"n{i}").Append("session");
            var value = new string('x', 2_000);
            string[] lines =
            [
                $$"""{"format":"kv-export","version":1,"folder":"{{folder}}"}""",
                .. names.Select(name => $$"""{"key":"{{folder}}{{name}}","value":"{{value}}"}"""),
                $$"""{"count":{{count}}}""",
            ];
            var content = Encoding.UTF8.GetBytes(string.Join('\n', lines));
            return new() { Name = $"{count}.jsonl", MimeType = "", Buffer = content };
        }
    }

    [Fact]
    public async Task A_restore_lists_only_the_keys_that_it_writes_and_revives_no_expired_key()
    {
        var revision = await FillWithLeasesAsync("ended/", 0x54);
        await store.CallAsync("/v3/lease/revoke", new() { ["ID"] = $"{0x54}" });
        await store.PutAsync("ended/1", "wrong");
        await Chromium.VisitAsync(store.Page($"keys?folder=ended/&revision={revision}"), async page =>
        {
            await page.Locator(".details").ChooseAsync("Restore");
            await Expect(page.Locator(".planned li")).ToHaveTextAsync(["changeended/1"]);
            await page.DialogButton("Restore").ClickAsync();
            await Expect(page.GetByText("Folder restored.")).ToBeVisibleAsync();
            Assert.Equal(("data", 1), (await store.GetAsync("ended/1"), (await CountAsync("ended/")).Keys));
        });
    }

    [Fact]
    public async Task A_heartbeat_and_a_new_claim_do_not_block_a_restore()
    {
        var revision = await FillWithLeasesAsync("beating/", 0x55);
        await store.PutAsync("beating/1", "wrong");
        await Chromium.VisitAsync(store.Page($"keys?folder=beating/&revision={revision}"), async page =>
        {
            await page.Locator(".details").ChooseAsync("Restore");
            await Expect(page.Locator(".planned li")).ToHaveTextAsync(["changebeating/1"]);
            await PutLeasedAsync("beating/session", "alive", 0x55);
            await PutLeasedAsync("beating/0/55", "", 0x55);
            await page.DialogButton("Restore").ClickAsync();
            await Expect(page.GetByText("Folder restored.")).ToBeVisibleAsync();
            Assert.Equal("data", await store.GetAsync("beating/1"));
            Assert.Equal("alive", await store.GetAsync("beating/session"));
            Assert.NotNull(await store.GetAsync("beating/0/55"));
        });
    }

    [Fact]
    public async Task Deleting_a_folder_spares_its_held_locks()
    {
        await FillWithLeasesAsync("locked/", 0x56);
        await Chromium.VisitAsync(store.Page("keys?folder=locked/"), async page =>
        {
            await page.Locator(".details").ChooseAsync("Delete");
            await Expect(page.Locator(".planned li"))
                .ToHaveTextAsync(["deletelocked/1", "deletelocked/session"]);
            await Expect(page.Locator(".what")).ToContainTextAsync("This deletes 2 keys that begin");
            await Expect(page.Locator(".what")).ToContainTextAsync("and tasks are left out");
            await page.DialogButton("Delete").ClickAsync();
            await Expect(page.GetByText("2 keys deleted.")).ToBeVisibleAsync();
            Assert.Equal(2, (await CountAsync("locked/")).Keys);
            Assert.Equal("anna", await store.GetAsync("locked/56"));
        });
    }

    [Fact]
    public async Task An_export_of_several_pages_has_each_key_once_and_no_record_of_a_task()
    {
        await store.FillAsync(12_000, i => $"kv-tasks/pages/{i:D5}");
        await store.PutAsync("kv-tasks/pages/record", "{}");
        await Chromium.VisitAsync(store.Page("keys?folder=kv-tasks/pages/"), async page =>
        {
            await page.GetByRole(AriaRole.Button, new() { Name = "Export", Exact = true }).ClickAsync();
            await Expect(page.Locator(".what")).ToContainTextAsync("This saves 12,000 keys in");
            // The file has the revision that the window has named.
            await store.PutAsync("kv-tasks/pages/11999", "later");
            var download =
                await page.RunAndWaitForDownloadAsync(() => page.DialogButton("Export").ClickAsync());
            var expected = Enumerable.Range(0, 12_000)
                .Select(i => $$"""{"key":"kv-tasks/pages/{{i:D5}}","value":"{{i}}"}""");
            Assert.Equal(expected, (await File.ReadAllLinesAsync(await download.PathAsync()))[1..^1]);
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
        await PutLeasedAsync($"{folder}{lease:x}", "anna", lease);
        await PutLeasedAsync($"{folder}session", "expires", lease);
        return await PutLeasedAsync($"{folder}zone/7", "kv-lock; owner=run", lease);
    }

    /// <summary>Returns the revision of the write.</summary>
    private async Task<string> PutLeasedAsync(string key, string value, int lease)
    {
        var put = await store.CallAsync("/v3/kv/put", new()
        {
            ["key"] = JsonClient.Base64(key),
            ["value"] = JsonClient.Base64(value),
            ["lease"] = $"{lease}",
        });
        return $"{put["header"]!["revision"]}";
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
