using System.Text;
using Harness;
using Microsoft.Playwright;
using Xunit;
using static Microsoft.Playwright.Assertions;

namespace Browser;

/// <summary>Keys and values with any content must be shown as text, with invisible characters escaped.</summary>
public sealed class HostileContentTests(Store store) : IClassFixture<Store>
{
    private const string Markup = "<img src=x onerror=\"hacked=1\"><script>hacked=1</script>";

    /// <summary>An image of one pixel.</summary>
    private const string Pixel = "iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNkYPhfDwAChwGA60e6kgAAAABJRU5ErkJggg==";

    public static TheoryData<string, string> Texts => new()
    {
        { Markup, Markup },
        { "javascript:hacked=1", "javascript:hacked=1" },
        { "</pre></style>{{7*7}}${hacked=1}", "</pre></style>{{7*7}}${hacked=1}" },
        { "\u202Etxt.exe\u0000\u001B[2J\r", "\\u202etxt.exe\\u0000\\u001b[2J\\u000d" },
        { "שלום/مرحبا", "שלום/مرحبا" },
        { " ", " " },
        { "%2e%2e/?&#'\"\\", "%2e%2e/?&#'\"\\" },
    };

    [Theory]
    [MemberData(nameof(Texts))]
    public async Task Text_is_shown_as_it_is(string text, string shown)
    {
        await store.PutAsync("hostile/" + text, text);
        await Chromium.VisitAsync(store.Page("keys?separator=&prefix=hostile/"), async page =>
        {
            var row = page.GetByRole(AriaRole.Treeitem).Filter(new() { HasText = shown.Trim() }).First;
            await row.ClickAsync();
            await HasTextAsync(page.Locator(".details h2"), "hostile/" + shown);
            await HasTextAsync(page.GetByRole(AriaRole.Region, new() { Name = "Value", Exact = true }).Locator("pre"), shown);
            // The URL leads to the same key.
            await page.ReloadAsync();
            await HasTextAsync(page.Locator(".details h2"), "hostile/" + shown);
            Assert.False(await page.EvaluateAsync<bool>("'hacked' in window"));
        });
    }

    [Fact]
    public async Task Bytes_pictures_and_long_values_are_shown()
    {
        await store.PutAsync([.. "binary/"u8, 0xff, 0x00, 0xc3], [0xff, 0x00, 0xc3, 0x28]);
        await store.PutAsync("binary/picture"u8.ToArray(), Convert.FromBase64String(Pixel));
        await store.PutAsync("binary/svg", $"<svg xmlns='http://www.w3.org/2000/svg'>{Markup}</svg>");
        await store.PutAsync("binary/long", new string('x', 1_000_000));
        await Chromium.VisitAsync(store.Page("keys?prefix=binary/"), async page =>
        {
            var value = page.GetByRole(AriaRole.Region, new() { Name = "Value", Exact = true });
            await page.GetByText("\\xff\\u0000\\xc3").ClickAsync();
            await Expect(value).ToContainTextAsync("000000  ff 00 c3 28");

            await page.GetByText("binary/picture").ClickAsync();
            await page.WaitForFunctionAsync("document.querySelector('.value img')?.naturalWidth === 1");

            await page.GetByText("binary/svg").ClickAsync();
            await Expect(value).ToContainTextAsync(Markup);

            await page.GetByText("binary/long").ClickAsync();
            await page.GetByRole(AriaRole.Button, new() { Name = "Show all 1,000,000 bytes" }).ClickAsync();
            await page.WaitForFunctionAsync("document.querySelector('.value pre').textContent.length === 1_000_000");
            Assert.False(await page.EvaluateAsync<bool>("'hacked' in window"));
        });
    }

    /// <summary>The commands to copy must write exactly the same key and value to the same node, in a shell and in
    /// PowerShell.</summary>
    [Fact]
    public async Task The_lines_to_copy_mean_the_same()
    {
        byte[] name = [.. "it's “x” ‘y’ $HOME `a` \\ \"q\" %s \u202E\n"u8, 0x00, 0xff];
        var key = Convert.ToBase64String(name);
        await store.PutAsync(name, name);
        await Chromium.VisitAsync(store.Page($"keys?key64={Uri.EscapeDataString(key)}"), async page =>
        {
            // Discards the text.
            page.Dialog += (_, dialog) => dialog.AcceptAsync();
            // On a slow machine, the commands follow the text with a delay.
            await page.EvaluateAsync("() => { let ms = 0; performance.now = () => ms += 100; }");
            foreach (var (tool, run) in new (string, Func<string, Task<string>>)[] { ("kvctl", InShellAsync), ("PowerShell", InPowerShellAsync) })
            {
                await page.GetByRole(AriaRole.Button, new() { Name = "Edit", Exact = true }).ClickAsync();
                byte[] value = [.. name, .. Encoding.UTF8.GetBytes(tool)];
                await page.GetByRole(AriaRole.Textbox, new() { Name = "Value" }).FillAsync(Convert.ToHexString(value));
                await page.GetByText("Equivalent commands").ClickAsync();
                var command = page.GetByRole(AriaRole.Region, new() { Name = $"Command for {tool}" });
                await Expect(command).Not.ToHaveTextAsync("…");
                await run(await command.InnerTextAsync());
                Assert.Equal(value, await store.GetAsync(name));
                // The key has changed since the dialog was opened.
                await page.GetByRole(AriaRole.Button, new() { Name = "Save" }).ClickAsync();
                await Expect(page.GetByRole(AriaRole.Alert).Last).ToContainTextAsync("Someone else has saved revision");
                await page.Keyboard.PressAsync("Escape");
                await Expect(page.GetByRole(AriaRole.Dialog)).ToHaveCountAsync(0);
            }
        });
    }

    /// <summary>Waits for exactly this text. Playwright's own check ignores white space.</summary>
    private static Task HasTextAsync(ILocator element, string text) => Expect(element).ToHaveJSPropertyAsync("textContent", text);

    private Task<string> InShellAsync(string line) =>
        Command.RunAsync("bash", "-c", $"kvctl() {{ ETCDCTL_API=3 '{Tools.NewEtcdCtl}' {string.Join(' ', EtcdCtl.TimeoutFlags)} \"$@\"; }}; {line}");

    internal static Task<string> InPowerShellAsync(string line) => Command.RunAsync("dotnet", Pwsh.Arguments(line));
}
