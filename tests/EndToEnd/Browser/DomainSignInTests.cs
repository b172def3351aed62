using Harness;
using Microsoft.Playwright;
using Xunit;
using static Microsoft.Playwright.Assertions;

namespace Browser;

/// <summary>Tests the sign-in with a domain account, in a browser whose policy trusts the domain.</summary>
[Trait("Tier", "domain")]
public sealed class DomainSignInTests : IAsyncLifetime
{
    private const string Button = "Sign in with your domain account";

    private readonly DomainCluster _cluster = new(3, "--cors=*");

    public async ValueTask InitializeAsync() => await _cluster.StartAsync(clockSkew: 10);

    public ValueTask DisposeAsync()
    {
        _cluster.Dispose();
        return ValueTask.CompletedTask;
    }

    [Fact]
    public async Task A_member_of_a_nested_group_signs_in_and_stays_signed_in_after_the_ticket_ends()
    {
        await DomainCluster.BecomeAsync("anna", lifetime: "20s");
        await Chromium.VisitAsync(
            $"{_cluster.Urls[0]}/console/#/keys",
            async page =>
            {
                await page.GetByRole(AriaRole.Button, new() { Name = Button }).ClickAsync();
                await Expect(page.GetByTitle("anna@CORP.EXAMPLE")).ToHaveTextAsync("ops");
                var first = await TokenAsync(page);
                await DomainCluster.BecomeAsync("anna");
                await Eventually.Holds(
                    async () => await TokenAsync(page) is { } token && token != first,
                    "the login is renewed");

                // The page follows changes over a WebSocket, which also needs the token.
                await _cluster.AsRootAsync("put first 1");
                await Expect(page.GetByRole(AriaRole.Tree)).ToContainTextAsync("first");
                await _cluster.AsRootAsync("put second 2");
                await Expect(page.GetByRole(AriaRole.Tree)).ToContainTextAsync("second");

                await page.GetByRole(AriaRole.Link, new() { Name = "Leases" }).ClickAsync();
                await page.GetByRole(AriaRole.Button, new() { Name = "Grant a lease" }).ClickAsync();
                var dialog = Expect(page.GetByRole(AriaRole.Dialog));
                await dialog.ToContainTextAsync(" -UseDefaultCredentials -User 'ops'; New-KvLease");
                await dialog.ToContainTextAsync(" --identity=kerberos --user=ops lease grant");
                await page.DialogButton("Cancel").ClickAsync();

                // A copy of the tab must not renew the ended login with the browser's ticket.
                var stored = await SignOutTests.SignOutAsync(page);
                await SignOutTests.RestoreAsync(page, stored);
                await Expect(page.Locator(".sign-in")).ToContainTextAsync("signed out in another tab");
            },
            expected: "status of 401");

        static Task<string?> TokenAsync(IPage page) =>
            page.EvaluateAsync<string?>("sessionStorage.getItem('kv-token')");
    }

    [Fact]
    public async Task The_form_explains_a_missing_rule_and_a_missing_ticket()
    {
        await DomainCluster.BecomeAsync("bob");
        await Chromium.VisitAsync(
            $"{_cluster.Urls[2]}/console/",
            async page =>
            {
                await page.GetByRole(AriaRole.Button, new() { Name = Button }).ClickAsync();
                await Expect(page.GetByRole(AriaRole.Alert)).ToContainTextAsync(
                    "no rule in the identity file");
                File.Delete(DomainCluster.TicketFile);
                await page.GetByRole(AriaRole.Button, new() { Name = Button }).ClickAsync();
                await Expect(page.GetByRole(AriaRole.Alert)).ToContainTextAsync("klist");
                await Expect(page.GetByRole(AriaRole.Alert)).ToContainTextAsync("your browser");
            },
            expected: ["status of 400", "status of 401"]);
    }

    [Fact]
    public async Task A_page_of_another_origin_gets_no_token()
    {
        await DomainCluster.BecomeAsync("anna");
        await Chromium.VisitAsync(
            $"{_cluster.Urls[1]}/version",
            async page =>
            {
                const string LogIn =
                    "url => fetch(url, { method: 'POST', credentials: 'include' })"
                    + ".then(r => r.status, () => 0)";
                Assert.Equal(200, await page.EvaluateAsync<int>(LogIn, $"{_cluster.Urls[1]}/kv/kerberos"));
                Assert.Equal(0, await page.EvaluateAsync<int>(LogIn, $"{_cluster.Urls[0]}/kv/kerberos"));
                await _cluster.Nodes[0].Process!.WhenLoggedAsync("pages of other origins cannot log in");
            },
            expected: ["CORS policy", "ERR_FAILED", "status of 404"]);
    }
}
