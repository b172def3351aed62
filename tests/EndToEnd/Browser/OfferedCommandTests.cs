using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Harness;
using Microsoft.Playwright;
using Xunit;
using static Microsoft.Playwright.Assertions;

namespace Browser;

/// <summary>Runs each command that the console offers, on a cluster with users, and checks its
/// effect.</summary>
public sealed class OfferedCommandTests : IAsyncLifetime
{
    private TestCluster _cluster = null!;
    private JsonClient _api = null!;
    private IPage _page = null!;
    private string _tool = "";

    public static TheoryData<string> Both => ["kvctl", "PowerShell"];

    private string Url => _cluster.Nodes[0].ClientUrl;

    private ILocator Details => _page.Locator(".details");

    public async ValueTask InitializeAsync()
    {
        _cluster = await TestCluster.StartAsync(1, "--console=write", "--bcrypt-cost=4");
        _api = new JsonClient(Url);
        await CallAsync("auth/user/add", new { name = "root", password = UserTerminal.Password });
        await CallAsync("auth/user/grant", new { user = "root", role = "root" });
        await CallAsync("auth/enable", new { });
        await LogInAsync("root");
    }

    public ValueTask DisposeAsync()
    {
        _api.Dispose();
        _cluster.Dispose();
        return ValueTask.CompletedTask;
    }

    [Theory]
    [MemberData(nameof(Both))]
    public Task Commands_for_a_key(string tool) => VisitAsync(tool, async () =>
    {
        await OpenAsync("keys");
        await ClickAsync("Add key");
        await _page.Locator("#edit-key").FillAsync("-it's");
        await _page.GetByRole(AriaRole.Textbox, new() { Name = "Value" }).FillAsync("one");
        await RunAsync("one");
        Assert.Equal("one", await GetAsync("-it's"));

        // The command reads a long value from a file.
        var (first, text) = (await RevisionAsync(), new string('x', 5_000));
        await File.WriteAllTextAsync(Path.Combine(_cluster.Directory, "value.bin"), text);
        await OpenAsync("keys?key=-it's");
        await ClickAsync("Edit");
        await _page.GetByRole(AriaRole.Textbox, new() { Name = "Value" }).FillAsync(text);
        await RunAsync("value.bin");
        Assert.Equal(text, await GetAsync("-it's"));

        await OpenAsync($"keys?key=-it's&revision={first}");
        await ClickAsync("Restore this value");
        await RunAsync("one");
        Assert.Equal("one", await GetAsync("-it's"));

        await OpenAsync("keys?key=-it's");
        await Details.ChooseAsync("Copy to");
        await _page.GetByLabel("Copy to").FillAsync("copy");
        await RunAsync("copy");
        Assert.Equal("one", await GetAsync("copy"));

        await Details.ChooseAsync("Delete");
        await RunAsync();
        Assert.Null(await GetAsync("-it's"));
    });

    [Theory]
    [MemberData(nameof(Both))]
    public Task Commands_for_a_folder(string tool) => VisitAsync(tool, async () =>
    {
        await PutAsync("old/a", "1");
        await OpenAsync("keys?folder=old/");
        await Details.ChooseAsync("Rename");
        await _page.GetByLabel("New name").FillAsync("new/");
        await RunAsync("new/");
        Assert.Equal((null, "1"), (await GetAsync("old/a"), await GetAsync("new/a")));

        await OpenAsync("keys?folder=new/");
        await Details.ChooseAsync("Delete");
        await RunAsync();
        Assert.Null(await GetAsync("new/a"));
    });

    [Fact]
    public Task Commands_that_only_PowerShell_has() => VisitAsync("PowerShell", async () =>
    {
        await PutAsync("app/a", "1");
        var first = await RevisionAsync();
        await PutAsync("app/a", "2");
        await OpenAsync("keys?folder=app/");
        await ClickAsync("Export");
        await RunAsync();

        await OpenAsync($"keys?folder=app/&revision={first}");
        await Details.ChooseAsync("Restore");
        await RunAsync();
        Assert.Equal("1", await GetAsync("app/a"));

        await OpenAsync("keys?folder=app/");
        await ClickAsync("Import");
        await _page.GetByRole(AriaRole.Dialog).GetByLabel("Folder").FillAsync("");
        await _page.GetByLabel("File from").SetInputFilesAsync(Path.Combine(_cluster.Directory, "app.jsonl"));
        await RunAsync("app.jsonl");
        Assert.Equal("2", await GetAsync("app/a"));
    });

    [Fact]
    public Task The_command_for_an_undo_has_the_same_effect() => VisitAsync("PowerShell", async () =>
    {
        await PutAsync("app/a", "1");
        await PutAsync("app/a", "2");
        var bad = long.Parse(await RevisionAsync());
        await PutAsync("app/b", "later");
        await OpenAsync("keys");
        await UndoTests.ReviewUndoAsync(_page, bad);
        await RunAsync("Undo-KvChange");
        Assert.Equal(("1", "later"), (await GetAsync("app/a"), await GetAsync("app/b")));

        await OpenAsync($"keys?revision={bad}");
        await Details.ChooseAsync("Restore");
        await RunAsync("Restore-KvKey");
        Assert.Equal(("2", null), (await GetAsync("app/a"), await GetAsync("app/b")));
    });

    [Theory]
    [InlineData("key=app/a", "Delete")]
    [InlineData("folder=app/", "Delete")]
    [InlineData("key=app/a", "Rename")]
    public Task The_command_for_kvctl_records_the_comment(string selection, string action) =>
        VisitAsync("kvctl", async () =>
        {
            await PutAsync("app/a", "1");
            await OpenAsync($"keys?{selection}");
            await Details.ChooseAsync(action);
            if (action == "Rename")
            {
                await _page.GetByLabel("New name").FillAsync("app/b");
            }

            await _page.GetByLabel("Comment").FillAsync("it's $1");
            await RunAsync("--comment");
            var history = await CallAsync("changes/list", new { key = JsonClient.Base64("app/a") });
            Assert.Equal("it's $1", (string?)history["changes"]![0]!["comment"]);
        });

    /// <summary>A shell would cut the name at the zero byte, and kvctl would delete other keys.</summary>
    [Fact]
    public Task A_folder_with_a_zero_byte_gets_no_command_for_kvctl() => VisitAsync("PowerShell", async () =>
    {
        await PutAsync("a\0b/1", "deleted");
        await PutAsync("ab", "kept");
        await OpenAsync("keys?folder=a%00b/");
        await Details.ChooseAsync("Delete");
        await Expect(_page.GetByText("This deletes the only key")).ToBeVisibleAsync();
        await Expect(_page.GetByRole(AriaRole.Region, new() { Name = "Command for kvctl" }))
            .ToBeHiddenAsync();
        await RunAsync();
        Assert.Equal((null, "kept"), (await GetAsync("a\0b/1"), await GetAsync("ab")));
    });

    [Theory]
    [MemberData(nameof(Both))]
    public Task Commands_for_leases_and_locks(string tool) => VisitAsync(tool, async () =>
    {
        await OpenAsync("leases");
        await ClickAsync("Grant a lease");
        await _page.GetByLabel("Time to live").FillAsync("6000");
        await RunAsync("6000");
        var lease = (string)(await CallAsync("lease/leases", new { }))["leases"]![0]!["ID"]!;

        await PutAsync("deploy/a", "kv-lock; user=anna; max=2", lease);
        await PutAsync("deploy/b", "kv-lock; user=bob; max=2", lease);
        await OpenAsync("locks");
        await _page.GetByRole(AriaRole.Button, new() { Name = "Release deploy" }).First.ClickAsync();
        await RunAsync(tool == "kvctl" ? "txn" : "Unlock-KvResource");
        Assert.Null(await GetAsync("deploy/a"));
        Assert.NotNull(await GetAsync("deploy/b"));

        await OpenAsync("leases");
        await _page.Locator("tbody").ChooseAsync("Renew");
        await RunAsync();
        await _page.Locator("tbody").ChooseAsync("Revoke");
        await RunAsync();
        Assert.Null(await GetAsync("deploy/b"));
    });

    [Theory]
    [MemberData(nameof(Both))]
    public Task Commands_for_users(string tool) => VisitAsync(tool, async () =>
    {
        await OpenAsync("users");
        foreach (var (kind, name) in new[] { ("user", "-anna"), ("role", "-ops") })
        {
            await ClickAsync($"Add a {kind}");
            await _page.GetByLabel("Name").FillAsync(name);
            await RunAsync(name);
        }

        await CallAsync("auth/user/changepw", new { name = "-anna", password = "other" });
        await ChooseAsync("Change the user -anna", "New password");
        await RunAsync();
        await CallAsync("auth/authenticate", new { name = "-anna", password = UserTerminal.Password });

        await ChooseAsync("Change the user -anna", "Grant a role");
        await _page.GetByLabel("Role", new() { Exact = true }).SelectOptionAsync("-ops");
        await RunAsync("-ops");
        await ClickAsync("Revoke the role -ops from -anna");
        await RunAsync();
        Assert.Null((await CallAsync("auth/user/get", new { name = "-anna" }))["roles"]);

        await ChooseAsync("Change the user -anna", "Delete");
        await RunAsync();
        await ChooseAsync("Change the role -ops", "Delete");
        await RunAsync();
        Assert.Equal("""["root"]""", (await CallAsync("auth/user/list", new { }))["users"]!.ToJsonString());
        Assert.DoesNotContain("-ops", (await CallAsync("auth/role/list", new { })).ToJsonString());

        await ChooseAsync("More", "Disable authentication");
        await RunAsync();
        _api.UseToken(null);
        Assert.Null((await CallAsync("auth/status", new { }))["enabled"]);
        await _page.EvaluateAsync("sessionStorage.clear()");
        await OpenAsync("users");
        await ClickAsync("Enable authentication");
        await RunAsync();
        await LogInAsync("root");
    });

    [Theory]
    [MemberData(nameof(Both))]
    public Task Commands_for_permissions(string tool) => VisitAsync(tool, async () =>
    {
        await CallAsync("auth/role/add", new { name = "ops" });
        await OpenAsync("users");
        await ChooseAsync("Change the role ops", "Allow keys");
        await _page.GetByLabel("Key", new() { Exact = true }).FillAsync("app/");
        await RunAsync("app/");
        await Expect(_page.GetByText("read all keys that begin with app/")).ToBeVisibleAsync();
        await RevokeAsync();

        // One key, a range, a range without an end, and all keys.
        foreach (var (key, end) in new[] { ("a", ""), ("a", "m"), ("a", "\0"), ("\0", "\0") })
        {
            var perm = new { key = JsonClient.Base64(key), range_end = JsonClient.Base64(end) };
            await CallAsync("auth/role/grant", new { name = "ops", perm });
            await OpenAsync("users");
            await RevokeAsync();
        }

        async Task RevokeAsync()
        {
            await ClickAsync("Revoke this permission");
            await RunAsync();
            Assert.Null((await CallAsync("auth/role/get", new { role = "ops" }))["perm"]);
        }
    });

    [Theory]
    [MemberData(nameof(Both))]
    public Task Commands_for_members(string tool) => VisitAsync(tool, async () =>
    {
        await PutAsync("a", "1");
        await OpenAsync("members");
        await ChooseAsync("More", "Compact the history");
        await RunAsync();
        var compacted = await _api.PostAsync("/v3/kv/range", """{"key":"YQ==","revision":1}""");
        Assert.Contains("compacted", compacted.Body.ToJsonString());

        await ClickAsync("Download a snapshot");
        await RunAsync();
        Assert.True(File.Exists(Path.Combine(_cluster.Directory, "snapshot.db")));

        var joiner = _cluster.PlanJoiner();
        await ClickAsync("Add a member");
        await _page.GetByLabel("Peer URL").FillAsync(joiner.PeerUrl);
        await RunAsync(joiner.PeerUrl);
        await joiner.Start().WhenReadyAsync();
        await _cluster.WhenAppliedAsync();
        await ChooseAsync($"Change {joiner.Name}", "Promote");
        await RunAsync();
        Assert.DoesNotContain("isLearner", (await CallAsync("cluster/member/list", new { })).ToJsonString());

        await ChooseAsync($"Change {joiner.Name}", "Make leader");
        await RunAsync();
        await Eventually.Holds(async () => await IsLeaderAsync(joiner.Name), "the new leader");
        await Expect(_page.GetByRole(AriaRole.Row).Filter(new() { HasText = joiner.PeerUrl }))
            .ToContainTextAsync("leader");
        await ChooseAsync($"Change {_cluster.Nodes[0].Name}", "Make leader");
        await RunAsync();

        await ChooseAsync($"Change {joiner.Name}", "Remove");
        await RunAsync();
        Assert.Single((await CallAsync("cluster/member/list", new { }))["members"]!.AsArray());
    });

    [Theory]
    [InlineData("NOSPACE", "compaction")]
    [InlineData("CORRUPT", "member remove")]
    public Task Commands_for_an_alarm(string alarm, string expected) => VisitAsync("kvctl", async () =>
    {
        await PutAsync("a", "1");
        string[] peerURLs = [_cluster.PlanJoiner().PeerUrl];
        var added = await CallAsync("cluster/member/add", new { peerURLs, isLearner = true });
        var memberID = (string)added["member"]!["ID"]!;
        await CallAsync("maintenance/alarm", new { action = "ACTIVATE", memberID, alarm });
        await OpenAsync("overview");

        var commands = await _page.Locator(".notice pre", new() { HasText = expected }).InnerTextAsync();
        await UserTerminal.RunAsync(_tool, commands, _cluster.Directory);

        Assert.Null((await CallAsync("maintenance/alarm", new { action = "GET" }))["alarms"]);
    });

    [Fact]
    public async Task Locks_and_leases_are_found_only_with_the_permission_to_read_their_keys()
    {
        await CallAsync("lease/grant", new { ID = 1, TTL = 6000 });
        await CallAsync("lease/grant", new { ID = 2, TTL = 6000 });
        await PutAsync("mine/1", "", "1");
        await PutAsync("other/secret", "");
        await PutAsync("other/1", "", "1");
        await PutAsync("hidden/2", "", "2");
        await CallAsync("auth/role/add", new { name = "ops" });
        foreach (var (key, end) in new[] { ("mine/", "mine0"), ("other/1", "") })
        {
            var perm = new { key = JsonClient.Base64(key), range_end = JsonClient.Base64(end) };
            await CallAsync("auth/role/grant", new { name = "ops", perm });
        }

        await CallAsync("auth/user/add", new { name = "anna", password = UserTerminal.Password });
        await CallAsync("auth/user/grant", new { user = "anna", role = "ops" });
        const string all = """{"key":"AA==","rangeEnd":"AA==","text":"Lw=="}""";
        await LogInAsync("anna");

        var queues = (await _api.PostAsync("/console/api/queues", all)).Body;
        var leases = (await _api.PostAsync("/console/api/leases", all)).Body;

        Assert.Equal("mine", JsonClient.Text(Assert.Single(queues["queues"]!.AsArray())!["name"]));
        Assert.Equal("mine/1", JsonClient.Text(Assert.Single(queues["contenders"]!.AsArray())!["key"]));
        Assert.Equal("""["1"]""", leases["leases"]!.ToJsonString());
        _api.UseToken(null);
        foreach (var path in new[] { "/console/api/queues", "/console/api/leases" })
        {
            Assert.Contains("user name is empty", (await _api.PostAsync(path, all)).Body.ToJsonString());
        }
    }

    private Task VisitAsync(string tool, Func<Task> look) => Chromium.VisitAsync(
        $"{Url}/console/",
        async page =>
        {
            (_page, _tool) = (page, tool);
            // Discards typed text when a dialog is closed.
            page.Dialog += (_, dialog) => dialog.AcceptAsync();
            await page.GetByLabel("User").FillAsync("root");
            await page.GetByLabel("Password").FillAsync(UserTerminal.Password);
            await page.Keyboard.PressAsync("Enter");
            await Expect(page.GetByRole(AriaRole.Button, new() { Name = "Sign out" })).ToBeVisibleAsync();
            await look();
        },
        // Switching authentication off or on ends the page's session.
        expected: ["status of 400", "status of 401"]);

    private async Task OpenAsync(string address)
    {
        // Leaving the console would end the login.
        await _page.EvaluateAsync("address => history.replaceState(null, '', `#/${address}`)", address);
        await _page.ReloadAsync();
    }

    private Task ClickAsync(string name) =>
        _page.GetByRole(AriaRole.Button, new() { Name = name, Exact = true }).ClickAsync();

    /// <summary>A menu closes when the page shows the effect of the previous command, and may get the item
    /// only then.</summary>
    private Task ChooseAsync(string menu, string item) => Eventually.Holds(
        async () =>
        {
            await _page.Keyboard.PressAsync("Escape");
            await ClickAsync(menu);
            return await _page.Locator(":popover-open button", new() { HasText = item })
                .EvaluateAllAsync<bool>("buttons => (buttons[0]?.click(), buttons.length > 0)");
        },
        $"the menu has the item {item}");

    /// <summary>Cancels the open dialog, and runs its command.</summary>
    /// <param name="part">A text that the command contains once it reflects the input.</param>
    private async Task RunAsync(string part = " ")
    {
        var line = _page.Locator($"dialog code[aria-label='Command for {_tool}']");
        await Expect(line).ToContainTextAsync(new Regex(part));
        var command = await line.TextContentAsync();
        await _page.DialogButton("Cancel").ClickAsync();
        await Expect(_page.GetByRole(AriaRole.Dialog)).ToHaveCountAsync(0);
        await UserTerminal.RunAsync(_tool, command!, _cluster.Directory);
    }

    private async Task LogInAsync(string name)
    {
        _api.UseToken(null);
        var login = await CallAsync("auth/authenticate", new { name, password = UserTerminal.Password });
        _api.UseToken((string?)login["token"]);
    }

    private async Task<JsonObject> CallAsync(string path, object request)
    {
        var (status, body) = await _api.PostAsync(
            $"/v3/{path}", JsonSerializer.Serialize(request));
        Assert.True((int)status == 200, $"{path}: {body}");
        return body;
    }

    private async Task PutAsync(string key, string value, string lease = "0") =>
        await CallAsync(
            "kv/put", new { key = JsonClient.Base64(key), value = JsonClient.Base64(value), lease });

    private async Task<string?> GetAsync(string key) =>
        (await CallAsync("kv/range", new { key = JsonClient.Base64(key) }))["kvs"] is { } rows
            ? JsonClient.Text(rows[0]!["value"])
            : null;

    private async Task<string> RevisionAsync() =>
        (string)(await CallAsync("maintenance/status", new { }))["header"]!["revision"]!;

    private async Task<bool> IsLeaderAsync(string name)
    {
        var leader = (string?)(await CallAsync("maintenance/status", new { }))["leader"];
        return (await CallAsync("cluster/member/list", new { }))["members"]!.AsArray()
            .Any(member => (string?)member!["ID"] == leader && (string?)member["name"] == name);
    }
}
