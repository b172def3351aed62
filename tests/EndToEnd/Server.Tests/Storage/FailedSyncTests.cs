using System.Text.Json.Nodes;
using Harness;
using Xunit;

namespace ServerTests;

/// <summary>No program reports a file as saved if the disk fails to sync it or its directory.</summary>
[Trait("Tier", "interop")]
public sealed class FailedSyncTests : IAsyncLifetime
{
    private const string IOError = "5";
    private const string Unsupported = "22";
    private const string Reason = "Input/output error";

    private readonly TestCluster _cluster = TestCluster.Plan(1);
    private readonly HttpClient _http = new();

    private Node Node => _cluster.Nodes[0];

    private string Root => Path.Combine(_cluster.Directory, "saved");

    public async ValueTask InitializeAsync()
    {
        Directory.CreateDirectory(Root);
        var library = Path.Combine(_cluster.Directory, "failing-sync.so");
        await Command.RunAsync("/usr/bin/gcc", "-shared", "-fPIC", "-o", library, Path.Combine(DocsPage.Repository, "tests/EndToEnd/Server.Tests/Storage/failing-sync.c"), "-ldl");
        (Node.Environment["LD_PRELOAD"], Node.Environment["SYNC_ROOT"]) = (library, Root);
    }

    public ValueTask DisposeAsync()
    {
        _http.Dispose();
        _cluster.Dispose();
        return ValueTask.CompletedTask;
    }

    [Theory]
    [InlineData("file")]
    [InlineData("directory")]
    public async Task Backups_and_commands_report_the_failure(string kind)
    {
        var backup = $"{Root}/backup";
        await File.WriteAllTextAsync($"{Root}.{kind}", IOError);
        await Node.Start("--backup-to", backup).WhenReadyAsync();
        await Eventually.Holds(
            async () => await StatusAsync("latest") is not null || (await StatusAsync("problem"))!.Contains(Reason, StringComparison.Ordinal),
            "the first upload has ended");
        Assert.Null(await StatusAsync("latest"));

        File.Delete($"{Root}.{kind}");
        await Eventually.Holds(async () => await StatusAsync("latest") is not null, "the backup resumes");

        await File.WriteAllTextAsync($"{Root}.{kind}", IOError);
        await AssertFailsAsync(
            Tools.KvCtl,
            KvCtl.WithLimits("--endpoints", Node.ClientUrl, "snapshot", "save", $"{Root}/kvctl.db"));
        await AssertFailsAsync(Tools.KvNode, "snapshot", "save", $"{Root}/kvnode.db", "--endpoints", Node.ClientUrl);
        await AssertFailsAsync(Tools.KvNode, "snapshot", "restore", "--from", backup, "--to-file", $"{Root}/restored.db");
        await AssertFailsAsync(Tools.KvNode, "certificate", $"{Root}/node.crt");
    }

    [Fact]
    public async Task Cmdlets_report_the_failure()
    {
        await Node.Start().WhenReadyAsync();

        var result = await Command.TryAsync("dotnet", Node.Environment, Pwsh.Arguments($$"""
            $null = Connect-KvCluster {{Node.ClientUrl}}
            Set-KvKey app/db/host one
            Set-Location '{{Root}}'
            foreach ($kind in 'file', 'directory') {
                Set-Content "{{Root}}.$kind" {{IOError}}
                foreach ($save in { Save-KvSnapshot "$kind.db" }, { Export-KvKey "$kind.json" -Prefix app/ }, { Export-KvKey "$kind/" -Prefix app/ }) {
                    try { $null = & $save; "saved: $save" } catch { "$($_.FullyQualifiedErrorId) $_" }
                }
                Remove-Item "{{Root}}.$kind"
            }
            """));

        var lines = result.Output.Trim().Split('\n');
        Assert.True(lines.Length == 6, result.Output + result.Error);
        Assert.All(lines, line => Assert.Matches($"KvFileFailed.*{Reason}", line));
    }

    [Fact]
    public async Task A_share_that_cannot_sync_directories_accepts_backups()
    {
        await File.WriteAllTextAsync($"{Root}.directory", Unsupported);

        await Node.Start("--backup-to", Root).WhenReadyAsync();

        await Eventually.Holds(async () => await StatusAsync("latest") is not null, "the backup has a snapshot");
    }

    private async Task<string?> StatusAsync(string field) => (string?)JsonNode.Parse(await _http.GetStringAsync($"{Node.ClientUrl}/kv/backup"))![field];

    private async Task AssertFailsAsync(string program, params string[] arguments)
    {
        var result = await Command.TryAsync(program, Node.Environment, arguments);
        Assert.Contains(Reason, result.Error, StringComparison.Ordinal);
        Assert.NotEqual(0, result.ExitCode);
    }
}
