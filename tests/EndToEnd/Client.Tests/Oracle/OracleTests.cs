using Xunit.Abstractions;

namespace Kv.Client.Tests.Oracle;

/// <summary>Runs ordinary scripts with the previous release and with this one. Each script must leave the
/// same keys and files, or end with an error that names the fix.</summary>
[Trait("Tier", "releases")]
[Trait("Needs", "linux")]
public sealed class OracleTests(OracleTests.Releases releases, ITestOutputHelper output)
    : IClassFixture<OracleTests.Releases>
{
    /// <summary>The only changes of a successful result. Each has a phrase that the changelog repeats, and
    /// the reason why the result of the previous release was wrong.</summary>
    private static readonly Dictionary<string, string> Exceptions = new()
    {
        ["The text of a key object is its key"] =
            "The text was a path, so a filter did not exclude the keys that it named.",
        ["An import never removes a key"] =
            "A list or a null in a file removed stored keys, and -WhatIf did not show that.",
        ["An export includes expiring keys"] =
            "A generated config file lacked the backends that were registered with a time to live.",
        ["An imported or synced value is permanent"] =
            "A value that replaced an expiring key vanished later, or was skipped.",
        ["Test-Path ends the script if it cannot check a key"] =
            "With -ErrorAction, it was true for a missing key after any failure.",
        ["An undo reverts the whole command"] =
            "It reverted only the last revision of a pipeline, and reported success.",
        ["A command for many keys leaves out Kv's own keys"] =
            "Removing a folder released a lock, and a restore made a finished task run again.",
        ["Update-KvKey passes a number as a number"] =
            "The block compared numbers as text, so 9 was greater than 20.",
        ["Restart-KvNode keeps the flags of the previous start"] =
            "A restart silently turned off client certificates, the backup and the audit log.",
        ["A new task runs only an occurrence of the last hour"] =
            "A task that was installed on a Tuesday ran at once for a Sunday three weeks earlier.",
        ["An idle kvctl task run prints nothing"] = "cron sent 288 mails a day.",
        ["Differences mask passwords in every column"] =
            "Selecting Before or After wrote the passwords to the log of a pipeline.",
        ["An export writes booleans and numbers without quotes"] =
            "Programs read the text false as true.",
        ["An export to .psd1 is a PowerShell data file"] =
            "It replaced a program's settings with JSON lines.",
        ["A line break in TOML and CSV is LF"] =
            "A checkout with CRLF changed the values.",
        ["Differences show white space"] =
            "A changed line break gave an equal Before and After.",
        ["kvctl exec reads every --prefix"] =
            "It dropped all but the last prefix.",
        ["kvctl exec does not pass on its password or token"] =
            "The program could use all keys of kvctl's user.",
    };

    public static TheoryData<string> Names => [.. Script.All.Select(script => script.Name)];

    [Fact]
    public void There_are_at_least_100_distinct_scripts()
    {
        Assert.InRange(Script.All.Count, 100, int.MaxValue);
        Assert.Distinct(Script.All.Select(script => script.Name));
        Assert.Distinct(Script.All.Select(script => script.Code));
    }

    [Fact]
    public void The_scripts_use_exactly_the_listed_exceptions() => Assert.Equal(
        Exceptions.Keys.Order(),
        Script.All.Select(script => script.Exception).OfType<string>().Distinct().Order());

    [Fact]
    public void The_changelog_lists_each_exception()
    {
        var changelog = File.ReadAllText(Path.Combine(DocsPage.Repository, "CHANGELOG.md"));
        var newest = changelog.Split("\n## ")[1].Replace("`", "").Replace('\n', ' ');

        Assert.DoesNotContain(
            Exceptions.Keys, phrase => !newest.Contains(phrase, StringComparison.OrdinalIgnoreCase));
    }

    [Theory]
    [MemberData(nameof(Names))]
    public async Task A_script_has_the_same_result_or_ends_with_an_error(string name)
    {
        var script = Script.All.Single(script => script.Name == name);

        var outcomes =
            await Task.WhenAll(releases.Previous.RunAsync(script), releases.Current.RunAsync(script));

        var (previous, current) = (outcomes[0], outcomes[1]);
        Describe("previous release", previous, current);
        Describe("this release", current, previous);
        AssertErrors(script.PreviousError, previous);
        if (script.NewEnding is { } ending)
        {
            Assert.Null(previous.Ending);
            Assert.Contains(ending, current.Ending);
            return;
        }

        AssertErrors(script.PreviousError, current);
        Assert.Equal(previous.Ending is null, current.Ending is null);
        Assert.Equal(script.Differences, current.DifferencesFrom(previous));
        Assert.Equal(script.Exception is not null, script.Differences.Length > 0);
    }

    /// <summary>A script that fails by mistake would have the same result with any release.</summary>
    private static void AssertErrors(string? expected, Outcome outcome)
    {
        if (expected is null)
        {
            Assert.Equal("", outcome.AllErrors);
        }
        else
        {
            Assert.Contains(expected, outcome.AllErrors);
        }
    }

    private void Describe(string release, Outcome outcome, Outcome other)
    {
        var end = outcome.Ending is null ? "completed" : "ended";
        output.WriteLine($"{release}: {end} {outcome.AllErrors}");
        foreach (var name in outcome.DifferencesFrom(other))
        {
            output.WriteLine($"  {name} = {outcome.State.GetValueOrDefault(name, "(absent)")}");
        }
    }

    public sealed class Releases : IAsyncLifetime
    {
        internal Release Previous { get; private set; } = null!;

        internal Release Current { get; private set; } = null!;

        public async Task InitializeAsync()
        {
            Previous = await Release.StartAsync($"{DocsPage.Repository}/artifacts/previous/0.7.0");
            Current = await Release.StartAsync($"{DocsPage.Repository}/artifacts");
        }

        public Task DisposeAsync()
        {
            Previous?.Dispose();
            Current?.Dispose();
            return Task.CompletedTask;
        }
    }
}
