using System.Text.RegularExpressions;
using Harness;
using Xunit;

namespace ServerTests.Packaging;

/// <summary>Tests the release workflow by running its steps, with stand-ins for GitHub and Docker.</summary>
[Trait("Needs", "linux")]
public sealed class WorkflowTests : IDisposable
{
    private static readonly ReleaseWorkflow Workflow = ReleaseWorkflow.Current;
    private static readonly string[] AllSystems = Workflow.Jobs["install"].Systems();

    private readonly ReleaseClone _clone = new();

    public void Dispose() => _clone.Dispose();

    [Fact]
    [Trait("Tier", "packages")]
    public async Task The_workflow_checks_and_publishes_the_real_release()
    {
        string[] systems = ["linux-x64", "linux-x64-portable"];
        Directory.CreateSymbolicLink(
            _clone.PathOf("artifacts/release"), Path.Combine(DocsPage.Repository, "artifacts/release"));

        var output = await new WorkflowRun(_clone, systems).RunAsync(Workflow);

        Assert.Equal(systems.Select(ReleaseClone.ArchiveOf), Find(@"(\S+): three nodes kept", output));
        await AssertPublishedAsync();
    }

    [Fact]
    public async Task The_workflow_checks_the_archive_of_every_system_and_publishes_all_files()
    {
        _clone.WriteSmallRelease("artifacts/release", AllSystems);

        var output = await new WorkflowRun(_clone, AllSystems).RunAsync(Workflow);

        Assert.Equal(AllSystems.Select(ReleaseClone.ArchiveOf), Find(@"checked (\S+)", output));
        await AssertPublishedAsync();
    }

    [Fact]
    public async Task The_workflow_has_a_job_for_every_system_that_is_built()
    {
        var script = await File.ReadAllTextAsync(_clone.PathOf("scripts/release.sh"));
        var built = await _clone.RunAsync($"echo {Assert.Single(Find(@"\|\| set -- (.*)", script))}");

        Assert.Equal(built.TrimEnd().Split(' ').Order(), AllSystems.Order());
    }

    [Fact]
    public void Every_command_of_the_workflow_is_one_call_of_a_script() => Assert.All(
        Workflow.Jobs.Values.SelectMany(job => job.Steps).Where(step => step.Uses is null),
        step => Assert.Matches("""^scripts/[\w/-]+\.sh( [\w/-]+| "\$\w+")*$""", step.Run));

    [Fact]
    public void The_tier_packages_builds_its_release_with_the_script_of_the_workflow()
    {
        var script = Path.Combine(DocsPage.Repository, "tests/EndToEnd/Server.Tests/Packaging/make-packages.sh");

        Assert.Contains(Workflow.Jobs["build"].Steps, step => step.Run == "scripts/release.sh");
        Assert.Matches(@"(?m)^[^#\n]*scripts/release\.sh", File.ReadAllText(script));
    }

    [Theory]
    [InlineData("someone/upload-release@v1", null, null, "action someone/upload-release@v1")]
    [InlineData(null, "scripts/dev/audit.sh", "runner.os == 'Windows'", "condition runner.os == 'Windows'")]
    [InlineData(null, "scripts/dev/audit.sh ${{ github.sha }}", null, "expression ${{ github.sha }}")]
    public async Task A_step_that_the_tests_cannot_run_is_reported(
        string? action, string? command, string? condition, string expected)
    {
        ReleaseWorkflow.Step step = new() { Uses = action, Run = command, If = condition };
        ReleaseWorkflow workflow = new() { Jobs = { ["new"] = new() { Steps = [step] } } };

        var error = await Assert.ThrowsAsync<NotSupportedException>(
            () => new WorkflowRun(_clone, []).RunAsync(workflow));

        Assert.Contains(expected, error.Message, StringComparison.Ordinal);
    }

    private async Task AssertPublishedAsync()
    {
        var files = Directory.GetFiles(_clone.PathOf("artifacts/release")).Select(Path.GetFileName);
        var notes = await _clone.RunAsync(
            $"scripts/dev/release-notes.sh {ReleaseClone.Version} /example/kv/blob/v{ReleaseClone.Version}");

        Assert.Equal(["published"], _clone.OnGitHub("state"));
        Assert.Equal([$"v{ReleaseClone.Version}"], _clone.OnGitHub("tag"));
        Assert.Equal([$"Kv {ReleaseClone.Version}"], _clone.OnGitHub("title"));
        Assert.Equal(notes.TrimEnd('\n').Split('\n'), _clone.OnGitHub("notes"));
        Assert.Equal(files.Order(), _clone.OnGitHub("assets").Order());
    }

    private static IEnumerable<string> Find(string pattern, string text) =>
        Regex.Matches(text, pattern).Select(match => match.Groups[1].Value);
}
