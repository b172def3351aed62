using Harness;
using Xunit;

namespace ServerTests.Packaging;

/// <summary>Tests release-notes.sh, and check-tag.sh, which calls it before a release is built.</summary>
[Trait("Needs", "linux")]
public sealed class ReleaseNotesTests : IDisposable
{
    private readonly ReleaseClone _clone = new();

    public void Dispose() => _clone.Dispose();

    [Theory]
    [InlineData("New.\n\n## 1.2.2\n\nOld.", "New.")]
    [InlineData("\n\n### Added\nText.", "### Added\nText.")]
    [InlineData("One\ntwo.\n\nThree.", "One two.\n\nThree.")]
    [InlineData("- One\n  two.\n  - Three.\n1. Four\n   five.", "- One two.\n  - Three.\n1. Four five.")]
    [InlineData("Use\n-Force or\n1.5 GB.", "Use -Force or 1.5 GB.")]
    [InlineData("Text:\n| a |\n| - |\n| b |", "Text:\n| a |\n| - |\n| b |")]
    [InlineData("Run:\n```\n## a comment\nb\n```\nText.", "Run:\n```\n## a comment\nb\n```\nText.")]
    [InlineData("100 %s of a\\n", "100 %s of a\\n")]
    public async Task The_notes_are_the_top_section_without_wrapped_lines(string section, string notes)
    {
        var result = await NotesAsync($"# Changelog\n\n## 1.2.3\n{section}\n");

        Assert.Equal(new(0, $"{notes}\n", ""), result);
    }

    [Theory]
    [InlineData("[a](docs/a.md#b), [c](c.md)", "[a](/o/kv/blob/v1/docs/a.md#b), [c](/o/kv/blob/v1/c.md)")]
    [InlineData("[a](#older)", "[a](/o/kv/blob/v1/CHANGELOG.md#older)")]
    [InlineData("[a](https://example.org/a) [b](/b)", "[a](https://example.org/a) [b](/b)")]
    [InlineData("```\n[int](a)\n```\n[b](c)", "```\n[int](a)\n```\n[b](/o/kv/blob/v1/c)")]
    public async Task Relative_links_lead_to_the_files_of_the_release(string section, string notes)
    {
        var result = await NotesAsync($"## 1.2.3\n{section}\n", "/o/kv/blob/v1");

        Assert.Equal(new(0, $"{notes}\n", ""), result);
    }

    [Theory]
    [InlineData("## Unreleased\nNew.\n## 1.2.3\nOld.\n", "must be '## 1.2.3', but is '## Unreleased'")]
    [InlineData("## 1.2.30\nNew.\n", "must be '## 1.2.3', but is '## 1.2.30'")]
    [InlineData("# Changelog\n", "must be '## 1.2.3', but is ''")]
    [InlineData("## 1.2.3\n\n \n## 1.2.2\nOld.\n", "the section 1.2.3 of CHANGELOG.md is empty")]
    public async Task A_wrong_or_empty_top_section_is_refused(string changelog, string error)
    {
        var result = await NotesAsync(changelog);

        Assert.Equal((1, ""), (result.ExitCode, result.Output));
        Assert.Contains(error, result.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(125_000, 0, "^$")]
    [InlineData(125_001, 1, "the notes have 125001 bytes, but GitHub's maximum is 125000")]
    public async Task The_notes_must_fit_into_the_limit_of_GitHub(int bytes, int exitCode, string error)
    {
        var result = await NotesAsync($"## 1.2.3\n{new string('x', bytes - 1)}\n");

        Assert.Equal(exitCode, result.ExitCode);
        Assert.Matches(error, result.Error);
    }

    [Theory]
    [InlineData("scripts/dev/check-tag.sh v0.0.1", "the tag must be v")]
    [InlineData("scripts/dev/check-tag.sh \"${GITHUB_REF_NAME#v}\"", "the tag must be v")]
    [InlineData("scripts/dev/check-tag.sh \"$GITHUB_REF_NAME\"", "but is '## Unreleased'")]
    [InlineData("scripts/release.sh --tag", "the tag must be v")]
    [InlineData("scripts/release.sh --tag \"$GITHUB_REF_NAME\"", "but is '## Unreleased'")]
    public async Task A_tag_that_cannot_be_published_is_refused_before_the_build(string command, string error)
    {
        await File.WriteAllTextAsync(_clone.PathOf("CHANGELOG.md"), "## Unreleased\nNew.\n");
        // If the check were missing, release.sh would install its tools.
        File.Delete(_clone.PathOf("scripts/dev/install.sh"));

        var result = await _clone.TryAsync(command);

        Assert.Equal(1, result.ExitCode);
        Assert.Contains(error, result.Error, StringComparison.Ordinal);
    }

    private async Task<CommandResult> NotesAsync(string changelog, string url = "")
    {
        await File.WriteAllTextAsync(_clone.PathOf("CHANGELOG.md"), changelog);
        return await _clone.TryAsync($"scripts/dev/release-notes.sh 1.2.3 {url}");
    }
}
