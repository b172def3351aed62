using System.Text.RegularExpressions;
using Kv.Node.Protocol;
using Xunit;
using static Harness.DocsPage;

namespace Kv.Node.Tests;

/// <summary>Checks that the version in Directory.Build.props identifies a release.</summary>
public sealed class ReleaseTests
{
    [Fact]
    public void The_changelog_starts_with_the_current_version() =>
        Assert.Equal(ProductVersion.Product, Regex.Match(File.ReadAllText(Path.Combine(Repository, "CHANGELOG.md")), @"\d+\.\d+\.\d+").Value);

    [Fact]
    public void The_chart_has_the_current_version() =>
        Assert.Contains($"version: {ProductVersion.Product}", File.ReadLines(Path.Combine(Repository, "deploy/helm/kv/Chart.yaml")));

    [Fact]
    public void The_newest_format_has_its_own_version()
    {
        var page = File.ReadAllText(Path.Combine(Repository, "docs/compatibility.md"));
        var versions = Regex.Matches(page, @"^\| \d+ \| ([\d.]+)", RegexOptions.Multiline).Select(row => Version.Parse(row.Groups[1].Value)).ToArray();

        Assert.Equal(Directory.GetFiles(Path.Combine(Repository, "tests/testdata/releases"), "format-*").Length, versions.Length);
        Assert.True(versions[^2] < versions[^1] && versions[^1] <= Version.Parse(ProductVersion.Product), "a new format needs a new version");
    }
}
