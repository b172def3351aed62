using System.Text;
using Harness;
using Microsoft.Playwright;
using Xunit;
using static Microsoft.Playwright.Assertions;

namespace Browser;

/// <summary>Tests what dialogs say before a change, and after a refusal.</summary>
public sealed class DialogTextTests(Store store, Team team) : IClassFixture<Store>, IClassFixture<Team>
{
    [Theory]
    [InlineData("list.json", """[{"a":1},]""", false, "This is not valid JSON")]
    [InlineData("flow.yaml", "{a: 1}", false, null)]
    [InlineData("password", "secret\n", true, "ends with a line break")]
    public Task The_editor_checks_a_value_by_its_kind(string key, string text, bool isSecret, string? why) =>
        Chromium.VisitAsync(store.Page("keys"), async page =>
        {
            await FillAsync(page, key, text);
            await page.GetByLabel("Store as a secret").SetCheckedAsync(isSecret);
            if (why is not null)
            {
                await Expect(page.Locator("dialog .warn")).ToContainTextAsync(why);
                return;
            }

            await page.DialogButton("Save").ClickAsync();
            await Expect(page.GetByText("Key saved.")).ToBeVisibleAsync();
        });

    [Fact]
    public Task A_new_key_with_an_existing_name_says_so() =>
        Chromium.VisitAsync(store.Page("keys"), async page =>
        {
            await store.PutAsync("taken", "old");
            await FillAsync(page, "taken", "new");
            await page.DialogButton("Save").ClickAsync();

            await Expect(page.Locator("dialog .fault"))
                .ToContainTextAsync("A key with this name already exists.");
            await Expect(page.Locator("dialog .fault")).ToBeFocusedAsync();
            await page.DialogButton("Overwrite the existing key").ClickAsync();
            await Expect(page.GetByText("Key saved.")).ToBeVisibleAsync();
        });

    [Fact]
    public async Task A_preview_shows_the_end_of_a_long_name()
    {
        const string IsEndVisible = """
            name => name.firstChild.getBoundingClientRect().right < name.getBoundingClientRect().right + 2
            """;
        var folder = $"long/{new string('w', 200)}/";
        await store.PutAsync($"{folder}end", "");
        await Chromium.VisitAsync(store.Page($"keys?folder={folder}"), async page =>
        {
            await page.Locator(".details").ChooseAsync("Delete");
            Assert.True(await page.Locator("dialog .name").EvaluateAsync<bool>(IsEndVisible));
        });
    }

    [Fact]
    public async Task An_import_names_all_expiring_keys_that_become_permanent()
    {
        await store.CallAsync("/v3/lease/grant", new() { ["ID"] = 7, ["TTL"] = 600 });
        foreach (var key in (string[])["up/a", "up/b"])
        {
            await store.CallAsync("/v3/kv/put", new() { ["key"] = JsonClient.Base64(key), ["lease"] = 7 });
        }

        await Chromium.VisitAsync(store.Page("keys?folder=up/"), async page =>
        {
            await page.PressButtonAsync("Export");
            var saved = await page.RunAndWaitForDownloadAsync(() => page.DialogButton("Export").ClickAsync());
            var content = Encoding.UTF8.GetBytes(await File.ReadAllTextAsync(await saved.PathAsync()));
            await page.PressButtonAsync("Import");
            await page.Locator("#key-file")
                .SetInputFilesAsync(new FilePayload { Name = "up.jsonl", MimeType = "", Buffer = content });

            await Expect(page.Locator("dialog .warn"))
                .ToContainTextAsync("2 expiring keys become permanent: up/a, up/b.");
        });
    }

    [Fact]
    public Task The_dialog_of_a_snapshot_names_the_data_key() =>
        Chromium.VisitAsync(store.Page("members"), async page =>
        {
            await page.PressButtonAsync("Download a snapshot");
            await Expect(page.Locator(".what")).ToContainTextAsync("also needs the data key");
        });

    [Fact]
    public Task A_refused_renewal_gives_its_reason() =>
        Chromium.VisitAsync(store.Page("leases?id=8"), async page =>
        {
            const string Refusal = """{"error":{"grpc_code":7,"message":"etcdserver: permission denied"}}""";
            await store.CallAsync("/v3/lease/grant", new() { ["ID"] = 8, ["TTL"] = 600 });
            await page.RouteAsync(
                "**/lease/keepalive", route => route.FulfillAsync(new() { Body = Refusal, Status = 403 }));
            await page.Column("Actions").ChooseAsync("Renew");
            await page.DialogButton("Renew").ClickAsync();

            await Expect(page.Locator("dialog .fault")).ToContainTextAsync("not have permission");
        }, expected: "status of 403");

    [Fact]
    public async Task The_dialogs_for_access_guard_against_mistakes()
    {
        string[] enable = ["exclude-secrets"];
        await team.CallAsync("security/role", new { role = "deploy", is_new = true, enable });
        await team.CallAsync("auth/user/add", new { name = "boss", password = "secret" });
        foreach (var (user, role) in new[] { ("boss", "root"), ("anna", "deploy") })
        {
            await team.CallAsync("auth/user/grant", new { user, role });
        }

        await team.VisitAsync("boss", 0, "users", async page =>
        {
            var deploy = page.GetByRole(AriaRole.Region, new() { Name = "Roles" }).GetByRole(AriaRole.Row)
                .Filter(new() { HasText = "deploy" });
            await Expect(deploy).ToContainTextAsync("excludes secrets");
            await deploy.ChooseAsync("Allow keys");
            await page.Locator("#key").FillAsync("shop/*");
            await Expect(page.Locator("dialog .fault")).ToContainTextAsync("has no wildcards");
            await page.ReloadAsync();

            await page.GetByRole(AriaRole.Row).Filter(new() { HasText = "anna" }).ChooseAsync("Grant a role");
            await Expect(page.Locator("#role")).ToHaveValueAsync("");
            await page.DialogButton("Cancel").ClickAsync();

            await page.PressButtonAsync("Revoke the role root from boss");
            await Expect(page.Locator("dialog .warn")).ToContainTextAsync("This locks you out");
        });
    }

    private static async Task FillAsync(IPage page, string key, string text)
    {
        await page.PressButtonAsync("Add key");
        await page.Locator("#edit-key").FillAsync(key);
        await page.Locator("#edit-value").FillAsync(text);
    }
}
