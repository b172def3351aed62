using System.Text;
using System.Text.Json.Nodes;
using Harness;
using Microsoft.Playwright;
using Xunit;
using static Microsoft.Playwright.Assertions;

namespace Browser;

/// <summary>Tests that restores and imports leave secrets and expiring keys alone.</summary>
public sealed class OtherKindsTests(Store store) : IClassFixture<Store>
{
    [Fact]
    public async Task A_restore_keeps_secrets_unless_they_are_selected_and_then_compares_as_equal()
    {
        var leaked = await PutSecretAsync("app/password", "leaked");
        await store.PutAsync("app/pool", "1");
        var past = await store.RevisionAsync();
        var rotated = await PutSecretAsync("app/password", "rotated");
        await store.PutAsync("app/pool", "2");
        await Chromium.VisitAsync(store.Page($"keys?folder=app/&revision={past}"), async page =>
        {
            var dialog = page.GetByRole(AriaRole.Dialog);
            await page.Locator(".details").ChooseAsync("Restore");
            await Expect(dialog).ToContainTextAsync("It leaves out 1 differing secret.");
            await Expect(dialog).ToContainTextAsync("-ExcludeSecrets");
            await page.RequireAccessibleAsync();
            await page.DialogButton("Restore").ClickAsync();
            await Expect(page.GetByText("Folder restored.")).ToBeVisibleAsync();
            Assert.Equal(rotated, await store.GetAsync("app/password"));

            await page.EvaluateAsync($"location.hash = '#/keys?folder=app/&revision={past}'");
            await page.ReloadAsync();
            await page.Locator(".details").ChooseAsync("Restore");
            await dialog.GetByLabel("Also restore the secrets").CheckAsync();
            await Expect(page.Locator(".planned li")).ToHaveTextAsync(["changeapp/passwordsecret"]);
            await page.DialogButton("Restore").ClickAsync();
            await Expect(page.GetByText("Folder restored.")).ToBeVisibleAsync();
            Assert.Equal(leaked, await store.GetAsync("app/password"));

            await page.EvaluateAsync($"location.hash = '#/keys?folder=app/&revision={past}'");
            await page.ReloadAsync();
            await page.PressButtonAsync("Compare");
            await Expect(page.GetByText("No key differs")).ToBeVisibleAsync();
        });
    }

    [Fact]
    public async Task An_earlier_version_of_one_secret_is_restored()
    {
        var first = await PutSecretAsync("single", "first");
        var past = await store.RevisionAsync();
        await PutSecretAsync("single", "second");
        await Chromium.VisitAsync(store.Page($"keys?key=single&revision={past}"), async page =>
        {
            await page.PressButtonAsync("Restore this value");
            await Expect(page.GetByRole(AriaRole.Dialog)).ToContainTextAsync("Restore-KvKey 'single'");
            await page.DialogButton("Restore").ClickAsync();
            await Expect(page.GetByText("Value restored.")).ToBeVisibleAsync();
            Assert.Equal(first, await store.GetAsync("single"));
        });
    }

    [Fact]
    public async Task An_import_warns_of_an_expiring_key_and_refuses_a_reference()
    {
        var lease = await store.CallAsync("/v3/lease/grant", new() { ["TTL"] = 3600 });
        await store.CallAsync(
            "/v3/kv/put", new() { ["key"] = JsonClient.Base64("leader"), ["lease"] = (string?)lease["ID"] });
        var reference = await PutSecretAsync("payroll", "secret");

        var takeover = await PreviewImportAsync("leader", "node2");
        var copy = await PreviewImportAsync("banner", reference);

        Assert.Contains("would make it permanent", (string?)takeover["surprise"], StringComparison.Ordinal);
        Assert.Contains("is a reference to a secret", (string?)copy["message"], StringComparison.Ordinal);
    }

    private async Task<JsonObject> PreviewImportAsync(string key, string value)
    {
        var row = new JsonObject { ["key"] = JsonClient.Base64(key), ["value"] = JsonClient.Base64(value) };
        var order = new JsonObject { ["action"] = "Import", ["rows"] = new JsonArray(row) };
        return (await store.Api.PostAsync("/console/api/preview", order.ToJsonString())).Body;
    }

    /// <summary>Returns the reference of the new version.</summary>
    private async Task<string> PutSecretAsync(string key, string text)
    {
        var secret = new JsonObject
        {
            ["key"] = JsonClient.Base64(key),
            ["value"] = JsonClient.Base64(text),
            ["type"] = "text",
        };
        var stored =
            await store.CallAsync("/v3/secrets/store", new() { ["secrets"] = new JsonArray(secret) });
        var reference = Encoding.UTF8.GetString(Convert.FromBase64String((string)stored["references"]![0]!));
        await store.PutAsync(key, reference);
        return reference;
    }
}
