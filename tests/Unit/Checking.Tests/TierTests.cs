using System.Text.RegularExpressions;
using System.Xml.Linq;
using Runner;
using Xunit;

namespace Checking.Tests;

/// <summary>Checks that no test falls between the tiers, and no tier between the workflows.</summary>
public sealed class TierTests
{
    public TierTests() =>
        Environment.CurrentDirectory = Path.Combine(AppContext.BaseDirectory, "../../../../../..");

    public static TheoryData<string> Names => [.. Tier.All.Select(tier => tier.Name)];

    [Theory]
    [MemberData(nameof(Names))]
    public void A_workflow_runs_the_tier(string name) =>
        Assert.Matches($@"tier: \[.*\b{name}\b", File.ReadAllText(".github/workflows/linux.yml"));

    [Fact]
    public void Each_part_is_in_exactly_one_tier() => Assert.Equal(
        Part.All.Select(part => part.Name).Order(),
        Tier.All.SelectMany(tier => Part.Named(tier.Name)).Select(part => part.Name).Order());

    [Fact]
    public void The_tier_that_a_test_names_runs_its_project()
    {
        var marks = (
            from file in Directory.GetFiles("tests", "*.?s", SearchOption.AllDirectories)
            from trait in Regex.Matches(File.ReadAllText(file), """Trait\("Tier", "(\w+)"\)""")
            let folders = file.Split(Path.DirectorySeparatorChar)
            select (Project: folders[2], Tier: trait.Groups[1].Value)).Distinct().ToList();

        // Planted bugs are copied into other projects.
        marks.RemoveAll(mark => mark.Tier == "mutants");
        Assert.NotEmpty(marks);
        Assert.All(marks, mark => Assert.Contains(mark.Project, ProjectsOf(mark.Tier)));
    }

    [Fact]
    public void The_standard_tier_builds_only_the_tests_that_it_runs()
    {
        var built = Regex.Matches(File.ReadAllText("tests/Standard.slnf"), @"tests.*\\(.+)\.[cf]sproj");
        Assert.Equal(ProjectsOf("standard").Order(), built.Select(match => match.Groups[1].Value).Order());
    }

    [Fact]
    public void Dotnet_test_selects_the_standard_and_extended_tests() => Assert.Equal(
        Part.Plain, XDocument.Load("tests/Directory.Build.props").Descendants("PlainTests").Single().Value);

    /// <summary>A script that prepares the tests can precede the command of a job.</summary>
    private static IEnumerable<string> ProjectsOf(string tier) =>
        from job in Enum.GetValues<Phase>().SelectMany(new Suites(Part.Named(tier)).In)
        let command = job.Command.SkipWhile(word => word != "dotnet").ToArray()
        where command is ["dotnet", "test", ..]
        select Path.GetFileNameWithoutExtension(command[2]);
}
