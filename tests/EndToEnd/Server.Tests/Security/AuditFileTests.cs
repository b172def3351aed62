using System.Net;
using Harness;
using Xunit;

namespace ServerTests;

/// <summary>Tests what other programs and a failing disk do to the file of the audit log.</summary>
[Trait("Needs", "linux")]
public sealed class AuditFileTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("kv-audit-").FullName;

    private string Folder => Path.Combine(_directory, "logs");

    private string Log => Path.Combine(Folder, "audit.log");

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public async Task Calls_after_a_deletion_or_a_rename_are_found()
    {
        using var cluster = await StartAsync();
        await CtlAsync(cluster, "put", "before", "1");
        Assert.Contains("before", await CtlAsync(cluster, "audit", "before"));

        File.Delete(Log);
        await CtlAsync(cluster, "put", "deleted", "1");
        Assert.Contains("Write", await CtlAsync(cluster, "audit", "deleted"));

        File.Move(Log, Log + ".1");
        await File.WriteAllTextAsync(Log, "");
        await CtlAsync(cluster, "put", "renamed", "1");
        Assert.Contains("Write", await CtlAsync(cluster, "audit", "renamed"));
        Assert.DoesNotContain("renamed", await File.ReadAllTextAsync(Log + ".1"));
    }

    [Fact]
    public async Task A_failed_write_shows_in_the_verdict_and_the_metric_until_the_lines_are_written()
    {
        using var cluster = await StartAsync();
        using var http = new HttpClient();
        async Task<HttpStatusCode> HealthAsync() =>
            (await http.GetAsync($"{cluster.Endpoints}/health")).StatusCode;

        Directory.Move(Folder, Folder + ".away");
        await CtlAsync(cluster, "put", "during", "1");

        await Eventually.Holds(
            async () => await HealthAsync() != HttpStatusCode.OK, "the member is unhealthy");
        Assert.True((await Scrape.OfAsync(http, cluster.Endpoints))["kv_audit_log_dropped_lines_total"] > 0);
        var health = await KvCtl.TryAsync($"--endpoints={cluster.Endpoints}", "endpoint", "health");
        Assert.Contains($"the audit log {Log} cannot be written", health.Output + health.Error);
        Directory.Move(Folder + ".away", Folder);
        await Eventually.Holds(async () => await HealthAsync() == HttpStatusCode.OK, "the member is healthy");
        Assert.Contains("Write", await CtlAsync(cluster, "audit", "during"));
    }

    /// <summary>A page of a search ends after 8 MiB, so the first pages have no entry.</summary>
    [Fact]
    public async Task A_search_finds_a_single_call_behind_several_pages_of_others()
    {
        Directory.CreateDirectory(Folder);
        var padding = new string('x', 1_000);
        string Line(string key) =>
            $$"""{"time":"{{DateTime.UtcNow:O}}","rpc":"etcdserverpb.KV/Put","key":"{{key}}","result":"OK"}""";
        await File.WriteAllLinesAsync(Log, [Line("needle"), .. Enumerable.Repeat(Line(padding), 18_000)]);
        using var cluster = await StartAsync();

        Assert.Single(
            (await CtlAsync(cluster, "audit", "needle")).Split('\n'), line => line.Contains("needle"));
        var found = await Command.RunAsync("dotnet", Pwsh.Arguments($"""
            $null = Connect-KvCluster {cluster.Endpoints}
            (Get-KvAuditEvent needle -WarningAction Ignore).Action
            """));
        Assert.Equal("Write", found.Trim());
    }

    private static Task<string> CtlAsync(TestCluster cluster, params string[] arguments) =>
        KvCtl.RunAsync([$"--endpoints={cluster.Endpoints}", .. arguments]);

    private Task<TestCluster> StartAsync()
    {
        Directory.CreateDirectory(Folder);
        return TestCluster.StartAsync(1, "--audit-log", Log);
    }
}
