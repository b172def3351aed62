using System.Text.RegularExpressions;
using Harness;
using Kv.PlantedBugs;
using Xunit;

namespace Kv.Node.Tests;

/// <summary>Checks the patches in tests/Simulation/Mutants without building them.</summary>
public sealed partial class PlantedBugsTests
{
    [Fact]
    public void Every_patch_applies_and_is_enabled_by_its_name()
    {
        var patched = string.Concat(ScratchCopy.PatchedFiles(DocsPage.Repository).Values);

        Assert.NotEmpty(Bug.All);
        Assert.All(Bug.All, bug => Assert.Matches($"Mutants.Has[ (]\"{bug.Name}\"", patched));
    }

    [Fact]
    public void The_exhaustive_checker_must_find_every_bug_in_Raft_and_its_rules() => Assert.All(
        from bug in Bug.All
        where bug.Simulator != SimulatorKind.Secrets // The checker's members have no data keys.
        where bug.Simulator == SimulatorKind.None
            || bug.Hunks.All(hunk => hunk.File.Split('/') is ["Core.FSharp", "Raft" or "Rules", _])
        select bug,
        bug => Assert.Equal(2, bug.Exhaustive.Count));

    [Theory]
    [InlineData("Core.FSharp")]
    [InlineData("Node.CSharp")]
    [InlineData("Clients/Client.CSharp")]
    [InlineData("Clients/Core")]
    [InlineData("Clients/Ctl.CSharp")]
    [InlineData("PSModule")]
    [InlineData("Common/Shared.CSharp")]
    public void Product_code_has_no_variants_for_tests(string project) => Assert.Empty(
        from name in ScratchCopy.Sources(DocsPage.Repository, project)
        where Path.GetExtension(name) is ".cs" or ".fs"
        from Match use in Variant().Matches(File.ReadAllText(Path.Combine(DocsPage.Repository, name)))
        select $"{name}: {use.Value}");

    [Fact]
    public void Patches_may_share_their_context() =>
        Assert.Equal("new\na\nx\n\ny\n", Apply("new\na\n\nb\n", " a\n+x\n\n b", " a\n\n-b\n+y"));

    [Theory]
    [InlineData("a\nchanged\n", "occurs 0 times")]
    [InlineData("a\nb\na\nb\n", "occurs 2 times")]
    [InlineData("a\nb\n", "removes the same line")]
    public void An_outdated_ambiguous_or_conflicting_patch_is_rejected(string source, string reason) => Assert.Contains(
        reason, Assert.Throws<InvalidDataException>(() => Apply(source, " a\n-b", "-b\n+c")).Message, StringComparison.Ordinal);

    private static string Apply(string source, params string[] hunks) =>
        Hunk.Apply(source, hunks.SelectMany(hunk => Hunk.Parse("A.patch", $"A bug.\n--- a/f\n+++ b/f\n@@ -1 +1 @@\n{hunk}\n")));

    /// <summary>Files that the module shares may depend on the target framework.</summary>
    [GeneratedRegex(@"^\s*#\s*(el)?if\b(?! NET$).*|\bMutants\b", RegexOptions.Multiline)]
    private static partial Regex Variant();
}
