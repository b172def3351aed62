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
        ["a boolean is stored as true or false"] = "An export quoted False, so programs read it as true.",
        ["a comparison omits keys with equal values"] = "A correct restore looked like a failed one.",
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

        public async ValueTask InitializeAsync()
        {
            Previous = await Release.StartAsync($"{DocsPage.Repository}/artifacts/previous/0.8.0");
            Current = await Release.StartAsync($"{DocsPage.Repository}/artifacts");
        }

        public ValueTask DisposeAsync()
        {
            Previous?.Dispose();
            Current?.Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
