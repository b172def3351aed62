using System.Diagnostics;
using Harness;
using Microsoft.Playwright;
using Xunit;

namespace Browser;

/// <summary>Tests the console of a cluster with authentication and TLS.</summary>
[Trait("Tier", "ci")]
public sealed class SignInTests : IAsyncLifetime
{
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("kv-browser-");
    private TestCluster _cluster = null!;

    private string Console => $"{_cluster.Nodes[0].ClientUrl}/console/";

    public async ValueTask InitializeAsync()
    {
        using var authority = new TestCertificates(_directory.FullName);
        var issued = authority.IssueNode("node");
        _cluster = TestCluster.PlanSecure(
            1, "--cert-file", issued.Certificate, "--key-file", issued.Key, "--peer-cert-file", issued.Certificate,
            "--peer-key-file", issued.Key, "--peer-trusted-ca-file", authority.AuthorityFile, "--bcrypt-cost=4");
        await _cluster.StartAllAsync();
    }

    public ValueTask DisposeAsync()
    {
        _cluster.Dispose();
        _directory.Delete(recursive: true);
        return ValueTask.CompletedTask;
    }

    [Fact]
    public async Task Commands_name_the_authority_of_a_cluster_key()
    {
        var key = Path.Combine(_directory.CreateSubdirectory("key").FullName, "kv.key");
        using var creation = Process.Start(Tools.KvNode, ["cluster-key", key]);
        await creation.WaitForExitAsync();
        using var cluster = TestCluster.PlanSecure(1, "--cluster-key-file", key, "--console=write");
        await cluster.StartAllAsync();
        await Chromium.VisitAsync($"{cluster.Nodes[0].ClientUrl}/console/#/leases", async page =>
        {
            await page.GetByRole(AriaRole.Button, new() { Name = "Grant a lease" }).ClickAsync();
            await Assertions.Expect(page.GetByRole(AriaRole.Dialog)).ToContainTextAsync(" -CACertificateFile ca.crt; New-KvLease");
            await Assertions.Expect(page.GetByRole(AriaRole.Dialog)).ToContainTextAsync(" --cacert=ca.crt lease grant");
        });
    }

    [Fact]
    public Task One_signs_in_and_out_and_the_token_stays_in_the_tab() => Chromium.VisitAsync(
        Console,
        async page =>
        {
            // Send the same requests as the page. The node does not request a client certificate.
            foreach (var (path, body) in new[]
            {
                ("user/add", """{"name":"root","password":"secret"}"""),
                ("user/grant", """{"user":"root","role":"root"}"""),
                ("enable", "{}"),
            })
            {
                var answer = await page.APIRequest.PostAsync(new Uri(new Uri(Console), "/v3/auth/" + path).ToString(), new() { DataString = body });
                Assert.True(answer.Ok, await answer.TextAsync());
            }

            await page.ReloadAsync();
            await page.GetByLabel("User").FillAsync("root");
            await page.GetByLabel("Password").FillAsync("wrong");
            await page.Keyboard.PressAsync("Enter");
            await Assertions.Expect(page.GetByRole(AriaRole.Alert)).ToContainTextAsync("invalid user ID or password");

            await page.GetByLabel("Password").FillAsync("secret");
            await page.Keyboard.PressAsync("Enter");
            await Assertions.Expect(page.GetByRole(AriaRole.Status).First).ToContainTextAsync("The member is healthy");
            Assert.DoesNotContain("token", page.Url, StringComparison.Ordinal);
            Assert.Equal(0, await page.EvaluateAsync<int>("localStorage.length + document.cookie.length"));

            await page.GetByRole(AriaRole.Button, new() { Name = "Sign out" }).ClickAsync();
            await Assertions.Expect(page.GetByLabel("User")).ToBeFocusedAsync();
            Assert.Equal(0, await page.EvaluateAsync<int>("sessionStorage.length"));
        },
        expected: ["status of 400", "status of 401"]);
}
