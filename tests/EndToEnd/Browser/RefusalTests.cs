using Harness;
using Microsoft.Playwright;
using Xunit;
using static Microsoft.Playwright.Assertions;

namespace Browser;

/// <summary>Tests that a refusal says what to do, and not what the server has said.</summary>
public sealed class RefusalTests(Store store) : IClassFixture<Store>
{
    [Fact]
    public async Task A_compacted_revision_is_explained()
    {
        await store.PutAsync("a", "1");
        await store.PutAsync("a", "2");
        await store.CallAsync("/v3/kv/compaction", new() { ["revision"] = await store.RevisionAsync() });
        await Chromium.VisitAsync(
            store.Page("keys?revision=1"),
            async page =>
            {
                await Expect(page.Locator(".fault").First).ToHaveTextAsync(
                    "That revision is no longer in the history, which has been compacted. "
                    + "Choose a later one.");
                await Expect(page.Locator("main")).Not.ToContainTextAsync("mvcc");
            },
            expected: "status of 400");
    }

    [Theory]
    [InlineData("user", " anna")]
    [InlineData("user", "anna\u00a0")]
    [InlineData("role", "ops ")]
    public Task A_new_name_cannot_begin_or_end_with_a_space(string kind, string name) =>
        Chromium.VisitAsync(store.Page("users"), async page =>
        {
            await page.PressButtonAsync($"Add a {kind}");
            await page.GetByLabel("Name").FillAsync(name);
            await RequireRefusalAsync(page, "Add", "A name cannot begin or end with a space.");
        });

    [Fact]
    public Task A_long_password_is_refused_before_it_is_sent() =>
        Chromium.VisitAsync(store.Page("users"), async page =>
        {
            await page.PressButtonAsync("Add a user");
            await page.GetByLabel("Name").FillAsync("anna");
            await page.GetByLabel("Password").FillAsync(new string('ä', 37));
            await page.GetByLabel("Type it again").FillAsync(new string('ä', 37));
            await RequireRefusalAsync(page, "Add", "at most 72 bytes. Choose a shorter one.");
        });

    [Fact]
    public Task Authentication_cannot_be_enabled_without_root() =>
        Chromium.VisitAsync(store.Page("users"), async page =>
        {
            await page.PressButtonAsync("Enable authentication");
            await RequireRefusalAsync(page, "Enable authentication", "Add the user root");
        });

    [Fact]
    public async Task A_name_that_is_taken_says_what_to_do()
    {
        await store.CallAsync("/v3/auth/role/add", new() { ["name"] = "taken" });
        await Chromium.VisitAsync(
            store.Page("users"),
            async page =>
            {
                await page.PressButtonAsync("Add a role");
                await page.GetByLabel("Name").FillAsync("taken");
                await page.DialogButton("Add").ClickAsync();
                await Expect(page.Locator("dialog .fault"))
                    .ToHaveTextAsync("A role with this name already exists. Choose another name.");
            },
            expected: ["status of 400", "status of 412"]);
    }

    [Fact]
    public Task A_button_whose_request_fails_before_its_dialog_says_so() => Chromium.VisitAsync(
        store.Page("users"),
        async page =>
        {
            await store.PutAsync("unread", "1");
            var revision = await store.RevisionAsync();
            await page.EvaluateAsync($"location.hash = '#/keys?key=unread&revision={revision}'");
            await Expect(page.Locator(".value")).ToHaveTextAsync("1");
            await page.RouteAsync("**/v3/kv/range", route => route.AbortAsync());
            await page.PressButtonAsync("Restore this value");
            await Expect(page.Locator(".notices .bad")).ToContainTextAsync("The node is not responding.");
        },
        expected: "net::ERR_");

    private static async Task RequireRefusalAsync(IPage page, string button, string text)
    {
        await Expect(page.Locator("dialog .fault")).ToContainTextAsync(text);
        await Expect(page.DialogButton(button)).ToBeDisabledAsync();
    }
}
