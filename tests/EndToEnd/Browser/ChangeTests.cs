using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Harness;
using Microsoft.Playwright;
using Xunit;
using static Microsoft.Playwright.Assertions;

namespace Browser;

/// <summary>Tests changes in the console, and the pages for leases, members and events.</summary>
[Trait("Tier", "ci")]
public sealed class ChangeTests(Store store) : IClassFixture<Store>
{
    [Fact]
    public Task A_key_is_written_found_changed_and_deleted_by_keyboard_alone() => Chromium.VisitAsync(store.Page("keys"), async page =>
    {
        await page.TabToAsync("Add key");
        await page.Keyboard.PressAsync("Enter");
        await page.Keyboard.TypeAsync("keyboard/key");
        await page.Keyboard.PressAsync("Tab");
        await page.Keyboard.TypeAsync("one");
        await page.TabToAsync("Save");
        await page.Keyboard.PressAsync("Enter");
        await Expect(page.Locator("[role=treeitem][aria-selected=true]")).ToHaveTextAsync("key3 B");
        Assert.Equal("one", await store.GetAsync("keyboard/key"));

        await page.TabToAsync("Keys");
        await page.Keyboard.PressAsync("End");
        while (!(await CurrentRowAsync(page)).StartsWith("keyboard/", StringComparison.Ordinal))
        {
            await page.Keyboard.PressAsync("ArrowUp");
        }

        // Close the folder, open it again, and select its first key.
        await page.Keyboard.PressAsync("ArrowLeft");
        await Expect(page.GetByRole(AriaRole.Treeitem, new() { Name = "key 3 B" })).ToHaveCountAsync(0);
        await page.Keyboard.PressAsync("ArrowRight");
        await Expect(page.GetByRole(AriaRole.Treeitem, new() { Name = "key 3 B" })).ToBeVisibleAsync();
        await page.Keyboard.PressAsync("ArrowDown");
        await page.Keyboard.PressAsync("Enter");
        await Expect(page.Locator(".details h2")).ToHaveTextAsync("keyboard/key");

        await page.TabToAsync("Edit");
        await page.Keyboard.PressAsync("Enter");
        await page.Keyboard.PressAsync("Control+A");
        await page.Keyboard.TypeAsync("two");
        await page.TabToAsync("Save");
        await page.Keyboard.PressAsync("Enter");
        await Expect(page.GetByRole(AriaRole.Region, new() { Name = "Value", Exact = true })).ToHaveTextAsync("two");

        await page.TabToAsync("More");
        await page.Keyboard.PressAsync("Enter");
        await page.TabToAsync("Delete …");
        await page.Keyboard.PressAsync("Enter");
        await Expect(page.GetByText("This deletes “keyboard/key”")).ToBeVisibleAsync();
        await page.TabToAsync("Delete");
        await page.Keyboard.PressAsync("Enter");
        await Expect(page.GetByText("This key does not exist now.")).ToBeVisibleAsync();
        Assert.Null(await store.GetAsync("keyboard/key"));
    });

    [Fact]
    public async Task A_folder_is_deleted_at_once()
    {
        await store.FillAsync(20, i => $"folder/{i}");
        await Chromium.VisitAsync(store.Page("keys?prefix=folder/"), async page =>
        {
            await page.Locator(".details").ChooseAsync("Delete");
            await Expect(page.GetByText("This deletes all 20 keys that begin with “folder/”")).ToBeVisibleAsync();
            await page.GetByRole(AriaRole.Button, new() { Name = "Delete", Exact = true }).ClickAsync();
            await Expect(page.GetByText("20 keys deleted.")).ToBeVisibleAsync();
            await Expect(page.GetByText("There are no keys here.")).ToBeVisibleAsync();
        });
    }

    [Fact]
    public async Task Events_come_in_and_too_many_do_not_drown_the_page()
    {
        await Chromium.VisitAsync(store.Page("watch?prefix=events/"), async page =>
        {
            await Expect(page.GetByText("Waiting for changes.")).ToBeVisibleAsync();
            var rows = page.GetByRole(AriaRole.Region, new() { Name = "Events" }).Locator("tbody tr");
            await store.PutAsync("events/<b>", "here");
            await Expect(rows.First).ToContainTextAsync("events/<b>");
            await store.FillAsync(2_000, i => $"events/{i}");
            var revision = await store.RevisionAsync();
            await Expect(rows.Last).ToContainTextAsync($" {revision} are missing");
            await Expect(rows).ToHaveCountAsync(501);
        });
    }

    [Fact]
    public Task A_lease_is_granted_and_revoked_with_its_keys() => Chromium.VisitAsync(store.Page("leases"), async page =>
    {
        await page.GetByRole(AriaRole.Button, new() { Name = "Grant a lease" }).ClickAsync();
        await page.GetByLabel("Time to live").FillAsync("6000");
        await Expect(page.GetByRole(AriaRole.Region, new() { Name = "Command for PowerShell" })).ToHaveTextAsync($"Connect-KvCluster '{store.Url}'; New-KvLease 6000");
        await page.GetByRole(AriaRole.Button, new() { Name = "Grant", Exact = true }).ClickAsync();
        var row = page.GetByRole(AriaRole.Row).Filter(new() { HasText = "of 1 h 40 min" });
        await Expect(row).ToHaveCountAsync(1);
        var id = Convert.ToInt64(await row.Locator(".mono").InnerTextAsync(), 16);
        await store.CallAsync("/v3/kv/put", new() { ["key"] = JsonClient.Base64("leased"), ["lease"] = $"{id}" });
        await Expect(row.GetByRole(AriaRole.Link)).ToHaveTextAsync("leased");
        await row.ChooseAsync("Renew");
        await page.GetByRole(AriaRole.Dialog).GetByRole(AriaRole.Button, new() { Name = "Renew" }).ClickAsync();
        await Expect(page.GetByText("Lease renewed.")).ToBeVisibleAsync();
        await row.ChooseAsync("Revoke");
        await Expect(page.GetByText("deletes its keys (1)")).ToBeVisibleAsync();
        await page.GetByRole(AriaRole.Dialog).GetByRole(AriaRole.Button, new() { Name = "Revoke" }).ClickAsync();
        await Expect(row).ToHaveCountAsync(0);
        Assert.Null(await store.GetAsync("leased"));
    });

    [Fact]
    public async Task A_lease_that_has_ended_is_not_reported_as_renewed()
    {
        await store.CallAsync("/v3/lease/grant", new() { ["ID"] = "7", ["TTL"] = "9000" });
        await Chromium.VisitAsync(store.Page("leases?id=7"), async page =>
        {
            await page.Locator("tbody").ChooseAsync("Renew");
            await store.CallAsync("/v3/lease/revoke", new() { ["ID"] = "7" });
            await page.DialogButton("Renew").ClickAsync();
            await Expect(page.Locator(".fault")).ToContainTextAsync("This lease has already ended");
        });
    }

    [Fact]
    public async Task The_buttons_and_the_error_of_a_long_dialog_stay_visible()
    {
        static string Lines(string word) => string.Join('\n', Enumerable.Range(0, 60).Select(i => $"{word} {i}"));
        await store.PutAsync("conflict", Lines("old"));
        await Chromium.VisitAsync(store.Page("keys?key=conflict"), async page =>
        {
            await page.SetViewportSizeAsync(1_366, 500);
            await page.GetByRole(AriaRole.Button, new() { Name = "Edit" }).ClickAsync();
            await Expect(page.GetByRole(AriaRole.Textbox, new() { Name = "Value" })).ToBeFocusedAsync();
            await page.GetByRole(AriaRole.Textbox, new() { Name = "Value" }).FillAsync(Lines("mine"));
            await store.PutAsync("conflict", Lines("theirs"));
            await page.Keyboard.PressAsync("Control+Enter");
            foreach (var (width, height) in new[] { (1_366, 800), (Chromium.Phone, 600) })
            {
                await page.SetViewportSizeAsync(width, height);
                foreach (var part in new[] { page.GetByText("Someone else has saved"), page.DialogButton("Save"), page.DialogButton("Cancel") })
                {
                    await Expect(part).ToBeInViewportAsync(new() { Ratio = 1 });
                }
            }
        });
    }

    [Fact]
    public Task Joining_members_show_their_stage() => Chromium.VisitAsync(store.Page("members"), async page =>
    {
        // Real joins pass these stages too quickly.
        await page.RouteAsync("**/console/api/cluster*", async route =>
        {
            var response = await route.FetchAsync();
            var view = JsonNode.Parse(await response.TextAsync())!;
            var leader = view["members"]![0]!;
            foreach (var (id, isConnected, lag) in new[] { ("a", false, 0), ("b", true, 5_000), ("c", true, 3) })
            {
                var learner = leader.DeepClone();
                (learner["id"], learner["name"], learner["isLearner"], learner["isJoining"], learner["isConnected"]) = (id, id, true, true, isConnected);
                leader["figures"]!["lags"]![id] = lag;
                view["members"]!.AsArray().Add(learner);
                view["votersAfterRemoving"]![id] = view["voters"]!.DeepClone();
            }

            await route.FulfillAsync(new() { Response = response, Body = view.ToJsonString() });
        });

        await Expect(page.GetByText("joining:")).ToHaveTextAsync(["joining: not connected", "joining: catching up", "joining: waiting for promotion"]);
        await page.UnrouteAllAsync(new() { Behavior = UnrouteBehavior.Wait });
    });

    [Fact]
    public Task A_member_is_added_and_removed_and_a_snapshot_is_whole() => Chromium.VisitAsync(store.Page("members"), async page =>
    {
        await page.GetByRole(AriaRole.Button, new() { Name = "Add a member" }).ClickAsync();
        await Expect(page.GetByRole(AriaRole.Button, new() { Name = "Add", Exact = true })).ToBeDisabledAsync();
        await page.GetByLabel("Peer URL").FillAsync("http://127.0.0.1:1");
        await page.GetByRole(AriaRole.Button, new() { Name = "Add", Exact = true }).ClickAsync();
        await Expect(page.GetByRole(AriaRole.Region, new() { Name = "Command to start the member" }))
            .ToContainTextAsync(new Regex("--name=(.+) .*--initial-cluster=.*\\1=http://127.0.0.1:1"));
        await page.DialogButton("Close").ClickAsync();
        var row = page.GetByRole(AriaRole.Row).Filter(new() { HasText = "not started yet" });
        await row.ChooseAsync("Remove");
        await page.GetByRole(AriaRole.Dialog).GetByRole(AriaRole.Button, new() { Name = "Remove" }).ClickAsync();
        await Expect(row).ToHaveCountAsync(0);

        // The page also follows changes by other clients.
        await store.CallAsync("/v3/cluster/member/add", new() { ["peerURLs"] = new JsonArray("http://127.0.0.1:1"), ["isLearner"] = true });
        await Expect(row).ToHaveCountAsync(1);
        await row.ChooseAsync("Remove");
        await page.GetByRole(AriaRole.Dialog).GetByRole(AriaRole.Button, new() { Name = "Remove" }).ClickAsync();
        await Expect(row).ToHaveCountAsync(0);

        await page.GetByRole(AriaRole.Button, new() { Name = "Download a snapshot" }).ClickAsync();
        await DownloadAndRestoreAsync(page);
    });

    /// <summary>A megabyte fits into the node's socket buffer, but not into the browser's. So the node finishes sending long before
    /// the page has received the snapshot. A larger one would make the node wait for the page.</summary>
    [Fact]
    public async Task A_snapshot_is_whole_for_a_slow_reader()
    {
        await store.PutAsync("large/0", new string('x', 1_000_000));
        await Chromium.VisitAsync(store.Page("members"), async page =>
        {
            await page.GetByRole(AriaRole.Button, new() { Name = "Download a snapshot" }).ClickAsync();
            await page.EvaluateAsync(
                """
                () => {
                  const decode = atob;
                  let isFirst = true;
                  window.atob = text => {
                    for (const end = performance.now() + 5_000; isFirst && performance.now() < end;) {}
                    isFirst = false;
                    return decode(text);
                  };
                }
                """);
            await DownloadAndRestoreAsync(page);

            // The page assembles a larger snapshot from several blobs.
            for (var i = 1; i < 5; i++)
            {
                await store.PutAsync($"large/{i}", new string('x', 1_000_000));
            }

            await page.GetByRole(AriaRole.Button, new() { Name = "Download a snapshot" }).ClickAsync();
            await DownloadAndRestoreAsync(page);
        });
    }

    [Fact]
    public async Task Windows_text_stays_text_and_broken_JSON_needs_a_second_thought()
    {
        await store.PutAsync("editor/windows", "\uFEFFone\r\ntwo\r\n");
        await store.PutAsync("editor/json", """{"port":80}""");
        await Chromium.VisitAsync(store.Page("keys?prefix=editor/&key=editor/windows"), async page =>
        {
            var value = page.GetByRole(AriaRole.Textbox, new() { Name = "Value" });
            await page.GetByRole(AriaRole.Button, new() { Name = "Edit" }).ClickAsync();
            await Expect(value).ToHaveValueAsync("one\ntwo\n");
            await value.FillAsync("one\nthree\n");
            await page.GetByRole(AriaRole.Button, new() { Name = "Save" }).ClickAsync();
            await Expect(page.GetByText("Key saved.")).ToBeVisibleAsync();
            Assert.Equal("\uFEFFone\r\nthree\r\n", await store.GetAsync("editor/windows"));

            await page.GetByRole(AriaRole.Treeitem, new() { Name = "editor/json" }).ClickAsync();
            await Expect(page.Locator(".details h2")).ToHaveTextAsync("editor/json");
            await page.GetByRole(AriaRole.Button, new() { Name = "Edit" }).ClickAsync();
            await value.FillAsync("""{"port":}""");
            await Expect(page.GetByText("The value was valid JSON, and no longer is")).ToBeVisibleAsync();
            await Expect(page.GetByRole(AriaRole.Button, new() { Name = "Save anyway" })).ToBeVisibleAsync();
            await value.FillAsync("""{"port":81}""");
            await Expect(page.GetByRole(AriaRole.Region, new() { Name = "Changes" })).ToContainTextAsync("-   \"port\": 80+   \"port\": 81");
            await page.GetByRole(AriaRole.Button, new() { Name = "Save", Exact = true }).ClickAsync();
            // The notice of the first change may still be visible.
            await Expect(page.GetByRole(AriaRole.Dialog)).ToHaveCountAsync(0);
            Assert.Equal("""{"port":81}""", await store.GetAsync("editor/json"));
        });
    }

    [Fact]
    public async Task YAML_is_checked_while_one_types()
    {
        await store.PutAsync("editor/app.yaml", "a:\n    b: 1 # one\n");
        await Chromium.VisitAsync(store.Page("keys?key=editor/app.yaml"), async page =>
        {
            var value = page.GetByRole(AriaRole.Textbox, new() { Name = "Value" });
            await Expect(page.Locator(".value .name")).ToHaveTextAsync(["a", "b"]);
            await page.GetByRole(AriaRole.Button, new() { Name = "Edit" }).ClickAsync();
            await value.FillAsync("a:\n    b: 1 # one\n  c: 2\n");
            await Expect(page.GetByRole(AriaRole.Dialog)).ToContainTextAsync("This is not valid YAML. Line 3: ");
            await Expect(page.GetByRole(AriaRole.Button, new() { Name = "Save anyway" })).ToBeVisibleAsync();
            await value.FillAsync("a:\n    b: 1 # one\n    c: 2\n");
            await page.GetByRole(AriaRole.Button, new() { Name = "Save", Exact = true }).ClickAsync();
            await Expect(page.GetByText("Key saved.")).ToBeVisibleAsync();
            Assert.Equal("a:\n    b: 1 # one\n    c: 2\n", await store.GetAsync("editor/app.yaml"));
        });
    }

    private static Task<string> CurrentRowAsync(IPage page) => page.EvaluateAsync<string>(
        "document.getElementById(document.activeElement.getAttribute('aria-activedescendant'))?.textContent ?? ''");

    /// <summary>Confirms the download of a snapshot. A restore verifies its checksum.</summary>
    private static async Task DownloadAndRestoreAsync(IPage page)
    {
        var download = await page.RunAndWaitForDownloadAsync(() =>
            page.GetByRole(AriaRole.Button, new() { Name = "Download", Exact = true }).ClickAsync());
        var directory = Directory.CreateTempSubdirectory("kv-console-");
        try
        {
            await Command.RunAsync(
                Tools.EtcdUtl, "snapshot", "restore", await download.PathAsync(), "--data-dir", Path.Combine(directory.FullName, "data"));
        }
        finally
        {
            directory.Delete(recursive: true);
        }
    }
}
