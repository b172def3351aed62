using System.Globalization;
using Harness;
using Microsoft.Playwright;
using Xunit;

namespace Browser;

/// <summary>Checks that the images in docs/console.md exist. KV_WRITE_GOLDENS=1 creates them from a cluster that has been working
/// for some minutes.</summary>
public sealed class PicturesTests
{
    private static readonly TimeSpan WorkTime = TimeSpan.FromMinutes(2);

    private static readonly (string Name, string Address)[] Pictures =
    [
        ("overview", "#/overview"),
        ("keys", "#/keys?folder=shop/features/"),
    ];

    private static readonly string Folder = Path.Combine(DocsPage.Repository, "docs", "images");

    [Fact]
    public async Task The_page_shows_each_in_light_and_dark()
    {
        if (DocsPage.IsWriting)
        {
            await TakeAsync();
        }

        var page = await File.ReadAllTextAsync(Path.Combine(DocsPage.Repository, "docs", "console.md"));
        foreach (var file in Pictures.SelectMany(picture => new[] { $"{picture.Name}-light.png", $"{picture.Name}-dark.png" }))
        {
            Assert.Contains($"images/{file}", page, StringComparison.Ordinal);
            Assert.True(File.Exists(Path.Combine(Folder, file)), $"{file}: KV_WRITE_GOLDENS=1 dotnet test tests/EndToEnd/Browser --filter PicturesTests");
        }
    }

    private static async Task TakeAsync()
    {
        using var cluster =
            await TestCluster.StartAsync(3, "--console-name=Staging", "--console-color=purple");
        await FillAsync(cluster);
        using var end = new CancellationTokenSource();
        var work = cluster.Nodes.Select((node, i) => WorkAsync(node.ClientUrl, 40 / (i + 1), end.Token)).ToArray();
        await Task.Delay(WorkTime);
        foreach (var scheme in new[] { ColorScheme.Light, ColorScheme.Dark })
        {
            foreach (var (name, address) in Pictures)
            {
                await Chromium.VisitAsync(
                    $"{cluster.Nodes[0].ClientUrl}/console/{address}",
                    async page =>
                    {
                        await page.SetViewportSizeAsync(1_280, 800);
                        await Team.SignInAsync(page, "anna");
                        await Assertions.Expect(page.Locator("main > div")).Not.ToBeEmptyAsync();
                        // Wait for data that is loaded after the page itself: the status of other members,
                        // and the changes of a folder.
                        await Task.Delay(TimeSpan.FromSeconds(3));
                        var path = Path.Combine(Folder, $"{name}-{scheme.ToString().ToLowerInvariant()}.png");
                        await page.ScreenshotAsync(new() { Path = path });
                    },
                    scheme);
            }
        }

        await end.CancelAsync();
        await Task.WhenAll(work);
    }

    /// <summary>Creates the sample data of a small shop.</summary>
    private static async Task FillAsync(TestCluster cluster)
    {
        using var node = await StatementTests.EnableAuthenticationAsync(cluster);
        foreach (var user in (string[])["anna", "deploy"])
        {
            await node.PostAsync("v3/auth/user/add", $$"""{"name":"{{user}}","password":"secret"}""");
            await node.PostAsync("v3/auth/user/grant", $$"""{"user":"{{user}}","role":"root"}""");
        }

        await PutAsync(node, "shop/settings", """{"currency":"EUR","delivery":{"free from":49.5,"days":[1,3]},"languages":["de","en","fr"],"open":true}""");
        foreach (var name in new[] { "basket", "catalogue", "checkout", "search" })
        {
            await LogInAsync(node, name == "checkout" ? "anna" : "deploy");
            node.UseHeader("kv-comment", Uri.EscapeDataString($"Enable the new {name}"));
            await PutAsync(node, $"shop/features/{name}", "on");
            await PutAsync(node, $"shop/services/{name}/n1", $$"""{"address":"10.0.0.{{name.Length}}:8080"}""");
        }
    }

    private static async Task WorkAsync(string url, int rate, CancellationToken end)
    {
        using var node = new JsonClient(url);
        await LogInAsync(node, "deploy");
        for (var i = 0; !end.IsCancellationRequested; i++)
        {
            // Varies the rate about once per minute.
            var pause = 1_000 / rate * (1.5 + Math.Sin(DateTimeOffset.UtcNow.ToUnixTimeSeconds() / 10.0));
            await PutAsync(node, $"shop/baskets/{i % 500}", i.ToString(CultureInfo.InvariantCulture));
            await node.PostAsync("v3/kv/range", $$"""{"key":"{{JsonClient.Base64("shop/settings")}}"}""", CancellationToken.None);
            await Task.Delay(TimeSpan.FromMilliseconds(pause), CancellationToken.None);
        }
    }

    private static async Task LogInAsync(JsonClient node, string user)
    {
        var login =
            await node.PostAsync("v3/auth/authenticate", $$"""{"name":"{{user}}","password":"secret"}""");
        node.UseToken((string?)login.Body["token"]);
    }

    private static Task<JsonReply> PutAsync(JsonClient node, string key, string value) => node.PostAsync(
        "v3/kv/put", $$"""{"key":"{{JsonClient.Base64(key)}}","value":"{{JsonClient.Base64(value)}}"}""");
}
