using System.Text.RegularExpressions;
using Harness;
using Microsoft.Playwright;
using Xunit;
using static Microsoft.Playwright.Assertions;

namespace Browser;

/// <summary>Creates users in the console, and checks that they only see and change what they have permission for.</summary>
public sealed class RightsTests(Store store) : IClassFixture<Store>
{
    [Fact]
    public async Task A_user_who_may_only_read_a_folder_sees_no_more()
    {
        await store.PutAsync("a/1", "one");
        await store.PutAsync("a/one", "1");
        await store.PutAsync("b/1", "secret");
        await store.PutAsync("c", "3");
        var sockets = 0;
        await Chromium.VisitAsync(
            store.Page("users"),
            async page =>
            {
                await AddAsync(page, "Add a role", "reader");
                await AddUserAsync(page, "root", "root");
                await AddUserAsync(page, "anna", "reader");
                await RowOf(page, "reader").Last.ChooseAsync("Allow keys");
                await page.GetByLabel("Key", new() { Exact = true }).FillAsync("a/");
                await DoAsync(page, "Allow");
                await Expect(RowOf(page, "reader").Last).ToContainTextAsync("read all keys that begin with a/");
                await RowOf(page, "reader").Last.ChooseAsync("Allow keys");
                await page.GetByLabel("Key", new() { Exact = true }).FillAsync("c");
                await page.GetByLabel("and all keys that begin with it").UncheckAsync();
                await DoAsync(page, "Allow");
                await Expect(RowOf(page, "reader").Last).ToContainTextAsync("read c");
                await page.GetByRole(AriaRole.Button, new() { Name = "Enable authentication" }).ClickAsync();
                await DoAsync(page, "Enable authentication");

                await SignInAsync(page, "anna");
                await Expect(page.GetByText("anna does not have permission to see this.")).ToBeVisibleAsync();
                page.WebSocket += (_, _) => sockets++;
                await page.GetByRole(AriaRole.Link, new() { Name = "Keys" }).ClickAsync();
                await Expect(page.GetByRole(AriaRole.Treeitem)).ToHaveTextAsync(["a/2", "c1 B"]);
                await Expect(page.Locator(".moment").First).ToHaveTextAsync(new Regex("revision [1-9]"));
                // The page waits for changes with one connection.
                await Eventually.Holds(() => sockets > 0, "a connection");
                for (var i = 0; i < 6; i++)
                {
                    await page.WaitForRequestAsync("**/console/api/cluster*");
                }

                Assert.Equal(1, sockets);
                await page.GetByText("a/").ClickAsync();
                await page.GetByRole(AriaRole.Treeitem, new() { Name = "1 3 B" }).ClickAsync();
                await Expect(page.GetByRole(AriaRole.Region, new() { Name = "Value", Exact = true })).ToHaveTextAsync("one");

                await Expect(page.GetByRole(AriaRole.Button, new() { Name = "Hex" })).ToBeVisibleAsync();
                await Expect(page.GetByRole(AriaRole.Button, new() { Name = "Edit" })).ToHaveCountAsync(0);
                await Expect(page.GetByRole(AriaRole.Button, new() { Name = "Add key" })).ToHaveCountAsync(0);

                await page.GetByLabel("Search").FillAsync("1");
                await Expect(page.GetByRole(AriaRole.Treeitem)).ToHaveTextAsync(["a/13 B"]);
                await page.GetByLabel("Include values").CheckAsync();
                await Expect(page.GetByRole(AriaRole.Treeitem)).ToHaveTextAsync(["a/13 B", "a/one1 B"]);
                await page.EvaluateAsync("location.hash = '#/keys?prefix=b/'");
                await Expect(page.GetByText("anna does not have permission to do this.")).ToBeVisibleAsync();
                await Expect(page.GetByRole(AriaRole.Treeitem)).ToHaveCountAsync(0);

                await page.GetByRole(AriaRole.Link, new() { Name = "Watch" }).ClickAsync();
                await Expect(page.GetByText("Waiting for changes.")).ToBeVisibleAsync();
            },
            expected: ["403 (Forbidden)", "400 (Bad Request)"]);
    }

    private static async Task AddAsync(IPage page, string what, string name)
    {
        await page.GetByRole(AriaRole.Button, new() { Name = what }).ClickAsync();
        await page.GetByLabel("Name").FillAsync(name);
        await DoAsync(page, "Add");
        await Expect(RowOf(page, name).Last).ToBeVisibleAsync();
    }

    private static async Task AddUserAsync(IPage page, string name, string role)
    {
        await page.GetByRole(AriaRole.Button, new() { Name = "Add a user" }).ClickAsync();
        await page.GetByLabel("Name").FillAsync(name);
        await page.GetByLabel("Password").FillAsync("secret");
        await Expect(page.DialogButton("Add")).ToBeDisabledAsync();
        await page.GetByLabel("Type it again").FillAsync("secret");
        await DoAsync(page, "Add");
        await page.GetByRole(AriaRole.Button, new() { Name = $"Change the user {name}" }).ClickAsync();
        await page.GetByRole(AriaRole.Button, new() { Name = "Grant a role" }).ClickAsync();
        await page.GetByLabel("Role", new() { Exact = true }).SelectOptionAsync(role);
        await DoAsync(page, "Grant");
        await Expect(RowOf(page, name).First.Locator(".badge")).ToContainTextAsync(role);
    }

    private static async Task SignInAsync(IPage page, string name)
    {
        await page.GetByRole(AriaRole.Textbox, new() { Name = "User" }).FillAsync(name);
        await page.GetByLabel("Password").FillAsync("secret");
        await page.Keyboard.PressAsync("Enter");
    }

    private static Task DoAsync(IPage page, string name) =>
        page.GetByRole(AriaRole.Dialog).GetByRole(AriaRole.Button, new() { Name = name, Exact = true }).ClickAsync();

    /// <summary>Returns the rows with a name. Users come before roles.</summary>
    private static ILocator RowOf(IPage page, string name) =>
        page.GetByRole(AriaRole.Row).Filter(new() { Has = page.Locator("td:first-child", new() { HasText = name }) });
}
