using Deque.AxeCore.Playwright;
using Harness;
using Microsoft.Playwright;
using Xunit;
using static Microsoft.Playwright.Assertions;

namespace Browser;

/// <summary>Tests the page of scheduled tasks.</summary>
public sealed class TasksTests(Store store) : IClassFixture<Store>
{
    private const string Rarely =
        "kv-task 1\nschedule; cron=0 0 29 2 MON; zone=UTC; machine=m; first=1; seen=1";
    private const string Run = "\nrun; at=1456704000000; start=1456704001000; machine=web1; outcome=";

    [Theory]
    [InlineData(ColorScheme.Light, Chromium.Wide)]
    [InlineData(ColorScheme.Dark, Chromium.Phone)]
    public Task It_shows_unhealthy_tasks_first_each_with_its_runs(ColorScheme scheme, int width) =>
        Chromium.VisitAsync(store.Page("tasks"), LookAsync, scheme, width);

    private async Task LookAsync(IPage page)
    {
        const string Failure = $"{Run}Failed; attempt=1; end=1456704091000; error=<i>no printer";
        await store.PutAsync("kv-tasks/backup/record", $"{Rarely}{Failure}{Run}Succeeded; attempt=2");
        await store.PutAsync("kv-tasks/cleanup/record", $"{Rarely}{Run}Running; attempt=1; lease=7");
        await store.PutAsync("kv-tasks/invoices/record", Rarely + Failure);
        await store.PutAsync(
            "kv-tasks/report/record", $"{Rarely.Replace("29 2 MON", "* * *")}{Run}Succeeded; attempt=1");

        await Expect(page.Column("State").Locator(".badge"))
            .ToHaveTextAsync(["interrupted", "failed", "missed", "succeeded"]);
        await Expect(page.GetByRole(AriaRole.Status).Filter(new() { HasText = "4 tasks, 3 unhealthy" }))
            .ToBeVisibleAsync();
        await Expect(page.Column("Recent runs").Nth(2).Locator(".mark.warn")).ToHaveCountAsync(10);
        Assert.Empty((await page.RunAxe()).Violations.Select(violation => violation.Help));

        await page.GetByRole(AriaRole.Button, new() { Name = "Show the runs of backup" }).ClickAsync();
        await Expect(page.Column("Outcome")).ToHaveTextAsync(["succeeded attempt 2", "failed<i>no printer"]);
        await Expect(page.Column("Duration").Last).ToHaveTextAsync("1 min 30 s");
    }

    [Fact]
    public Task It_shows_the_output_of_a_failure_only_on_request() =>
        Chromium.VisitAsync(store.Page("tasks?prefix=print"), async page =>
        {
            await store.PutAsync("kv-tasks/print/record", $"{Rarely}{Run}Failed; attempt=1");
            var result = await KvCtl.TryWithInputAsync(
                "<b>out of paper", $"--endpoints={store.Url}", "secret", "put", "kv-tasks/print/output");
            Assert.Equal("", result.Error);

            await page.GetByRole(AriaRole.Button, new() { Name = "Show the runs of print" }).ClickAsync();
            await Expect(page.Column("Outcome")).ToHaveCountAsync(1);
            await Expect(page.Locator("pre")).ToHaveCountAsync(0);
            await page.GetByRole(AriaRole.Button, new() { Name = "Show the output" }).ClickAsync();

            await Expect(page.Locator("pre")).ToHaveTextAsync("<b>out of paper");
            Assert.Empty((await page.RunAxe()).Violations.Select(violation => violation.Help));
            await KvCtl.RunAsync($"--endpoints={store.Url}", "task", "remove", "print");
        });
}
