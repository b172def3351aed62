using Harness;
using Microsoft.Playwright;
using Xunit;
using static Microsoft.Playwright.Assertions;

namespace Browser;

/// <summary>Tests that the console never loses text that the user has typed.</summary>
public sealed class UnsavedTextTests : IAsyncLifetime
{
    private readonly TestCluster _cluster = TestCluster.Plan(1, "--bcrypt-cost=4");

    private Node Node => _cluster.Nodes[0];

    public async ValueTask InitializeAsync()
    {
        await _cluster.StartAllAsync();
        using var api = new JsonClient(Node.ClientUrl);
        foreach (var (path, body) in new[]
        {
            ("kv/put", $$"""{"key":"{{JsonClient.Base64("a")}}","value":"{{JsonClient.Base64("old")}}"}"""),
            ("auth/user/add", """{"name":"root","password":"secret"}"""),
            ("auth/user/grant", """{"user":"root","role":"root"}"""),
            ("auth/enable", "{}"),
        })
        {
            Assert.Equal(System.Net.HttpStatusCode.OK, (await api.PostAsync("v3/" + path, body)).Status);
        }
    }

    public ValueTask DisposeAsync()
    {
        _cluster.Dispose();
        return ValueTask.CompletedTask;
    }

    /// <summary>A restart ends all sessions.</summary>
    [Fact]
    public Task It_survives_the_end_of_the_session_and_a_change_by_someone_else() => Chromium.VisitAsync(
        $"{Node.ClientUrl}/console/#/keys?key=a",
        async page =>
        {
            await SignInAsync(page);
            await page.GetByRole(AriaRole.Button, new() { Name = "Edit" }).ClickAsync();
            await page.GetByRole(AriaRole.Textbox, new() { Name = "Value" }).FillAsync("mine");
            // The page learns the node's name with the first status after the login.
            await Expect(page.Locator("header").First).ToContainTextAsync("n1");
            Node.Kill();
            await Expect(page.GetByText("n1 is not responding.")).ToBeVisibleAsync();
            await Node.Start().WhenReadyAsync();
            await Expect(page.GetByText("The text that you have typed is kept.")).ToBeVisibleAsync();
            await SignInAsync(page);

            await WriteAsync("theirs");
            await page.GetByRole(AriaRole.Textbox, new() { Name = "Value" }).PressAsync("Control+Enter");
            await Expect(page.GetByText("Someone else has saved revision")).ToBeVisibleAsync();
            await Expect(page.GetByRole(AriaRole.Region, new() { Name = "Changes" })).ToHaveTextAsync("- theirs+ mine");
            await page.DialogButton("Overwrite their version").ClickAsync();
            await Expect(page.GetByRole(AriaRole.Region, new() { Name = "Value", Exact = true })).ToHaveTextAsync("mine");
        },
        expected: ["net::ERR_", "status of 401", "status of 400", "WebSocket"]);

    [Fact]
    public Task Leaving_it_needs_a_confirmation_and_the_session_does_not_end_while_the_form_is_open() => Chromium.VisitAsync(
        $"{Node.ClientUrl}/console/#/keys?key=a",
        async page =>
        {
            await SignInAsync(page);
            await page.GetByRole(AriaRole.Button, new() { Name = "Edit" }).ClickAsync();
            var value = page.GetByRole(AriaRole.Textbox, new() { Name = "Value" });
            await value.FillAsync("mine");
            var questions = 0;
            page.Dialog += async (_, dialog) =>
            {
                questions++;
                await dialog.DismissAsync();
            };
            await page.Keyboard.PressAsync("Escape");
            await page.EvaluateAsync("location.hash = '#/leases'");
            await Eventually.Holds(() => questions == 2, "two questions");
            await Expect(value).ToHaveValueAsync("mine");
            Assert.Contains("#/keys", page.Url, StringComparison.Ordinal);

            // Requests with the token renew the session.
            for (var i = 0; i < 3; i++)
            {
                var request = await page.WaitForRequestAsync("**/console/api/cluster*");
                Assert.NotNull(await request.HeaderValueAsync("authorization"));
            }
        },
        expected: ["status of 400"]);

    private static async Task SignInAsync(IPage page)
    {
        await page.GetByRole(AriaRole.Textbox, new() { Name = "User" }).FillAsync("root");
        await page.GetByLabel("Password").FillAsync("secret");
        await page.Keyboard.PressAsync("Enter");
        await Expect(page.GetByLabel("Password")).ToHaveCountAsync(0);
    }

    private async Task WriteAsync(string value)
    {
        using var api = new JsonClient(Node.ClientUrl);
        var login = await api.PostAsync("v3/auth/authenticate", """{"name":"root","password":"secret"}""");
        api.UseToken((string)login.Body["token"]!);
        await api.PostAsync("v3/kv/put", $$"""{"key":"{{JsonClient.Base64("a")}}","value":"{{JsonClient.Base64(value)}}"}""");
    }
}
