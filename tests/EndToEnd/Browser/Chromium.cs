using Deque.AxeCore.Playwright;
using Harness;
using Microsoft.Playwright;
using Xunit;

namespace Browser;

/// <summary>One Chromium for all tests. Each visit uses its own profile.</summary>
internal static class Chromium
{
    public const int Phone = 375;

    public const int Wide = 1_600;

    /// <summary>Prevents Chromium from contacting update servers, and lets it send tickets to the tests' own
    /// domain.</summary>
    private static readonly string[] Arguments =
    [
        "--disable-gpu", "--disable-quic", "--no-first-run", "--disable-background-networking", "--disable-component-update",
        "--disable-sync", "--auth-server-allowlist=*.corp.example",
    ];

    private static readonly Lazy<Task<IBrowser>> Started = new(StartAsync);

    /// <summary>Opens a page, and fails if the browser reports errors.</summary>
    /// <param name="url">The URL of the page.</param>
    /// <param name="look">The actions of the visitor.</param>
    /// <param name="scheme">The visitor's color scheme.</param>
    /// <param name="width">The width of the window.</param>
    /// <param name="expected">Parts of the messages of expected errors.</param>
    public static async Task VisitAsync(
        string url, Func<IPage, Task> look, ColorScheme scheme = ColorScheme.Light, int width = Wide, params string[] expected)
    {
        var browser = await Started.Value;
        await using var profile = await browser.NewContextAsync(new()
        {
            ColorScheme = scheme,
            ViewportSize = new() { Width = width, Height = 900 },
            IgnoreHTTPSErrors = true,
            Locale = "en-US",
            ReducedMotion = ReducedMotion.Reduce,
        });
        profile.SetDefaultTimeout((float)Eventually.TimeLimit.TotalMilliseconds);
        var page = await profile.NewPageAsync();
        var complaints = new List<string>();
        page.Console += (_, message) =>
        {
            if (message.Type is "error" or "warning")
            {
                complaints.Add($"{message.Type}: {message.Text} ({message.Location})");
            }
        };
        page.PageError += (_, error) => complaints.Add(error);
        await page.GotoAsync(url);
        try
        {
            await look(page);
        }
        catch (TimeoutException timeout)
        {
            // Unlike the text, this shows disabled buttons and progress bars, so a lost click differs from a stalled action.
            var shown = await page.Locator("body, dialog[open]").Last.AriaSnapshotAsync()
                .ContinueWith(read => read.IsCompletedSuccessfully ? read.Result : "nothing, because it hangs", TaskScheduler.Default);
            throw new TimeoutException(
                $"{timeout.Message}\nThe page shows: {shown.ReplaceLineEndings(" | ")}\nErrors: {string.Join("; ", complaints)}", timeout);
        }

        complaints.RemoveAll(complaint => expected.Any(part => complaint.Contains(part, StringComparison.Ordinal)));
        Assert.Empty(complaints);
    }

    /// <summary>Selects an item of the menu in a part of the page.</summary>
    public static async Task ChooseAsync(this ILocator part, string item)
    {
        await part.Locator(".more").ClickAsync();
        await part.GetByRole(AriaRole.Button, new() { Name = item }).ClickAsync();
    }

    /// <summary>Returns the cells below a heading.</summary>
    public static ILocator Column(this IPage page, string heading) => page.Locator($"td[data-heading='{heading}']");

    /// <summary>Clicks the button with exactly this name.</summary>
    public static Task PressButtonAsync(this IPage page, string name) =>
        page.GetByRole(AriaRole.Button, new() { Name = name, Exact = true }).ClickAsync();

    /// <summary>Opens another page of the console by its link.</summary>
    public static Task NavigateAsync(this IPage page, string name) =>
        page.Locator("header").GetByRole(AriaRole.Link, new() { Name = name, Exact = true }).ClickAsync();

    /// <summary>Fails if the page breaks a rule of axe.</summary>
    public static async Task RequireAccessibleAsync(this IPage page) =>
        Assert.Empty((await page.RunAxe()).Violations.Select(violation =>
            $"{violation.Help}: {string.Join(' ', violation.Nodes.Select(node => node.Html))}"));

    /// <summary>Returns a button of the open dialog.</summary>
    public static ILocator DialogButton(this IPage page, string name) =>
        page.GetByRole(AriaRole.Dialog).GetByRole(AriaRole.Button, new() { Name = name, Exact = true });

    /// <summary>Presses Tab until a button or the tree with this name has the focus.</summary>
    public static Task TabToAsync(this IPage page, string name) => Eventually.Holds(
        async () =>
        {
            await page.Keyboard.PressAsync("Tab");
            return await page.EvaluateAsync<string>("document.activeElement.ariaLabel ?? document.activeElement.textContent") == name
                && await page.EvaluateAsync<bool>("document.activeElement.matches('button, summary, [role=tree]')");
        },
        $"the focus on {name}");

    private static async Task<IBrowser> StartAsync()
    {
        Assertions.SetDefaultExpectTimeout((float)Eventually.TimeLimit.TotalMilliseconds);
        var playwright = await Playwright.CreateAsync();
        return await playwright.Chromium.LaunchAsync(new() { ExecutablePath = Tools.Chromium, Args = Arguments });
    }
}
