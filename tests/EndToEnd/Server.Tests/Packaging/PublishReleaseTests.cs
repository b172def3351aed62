using Xunit;

namespace ServerTests.Packaging;

/// <summary>Tests publish-release.sh with a small release and a stand-in for GitHub.</summary>
[Trait("Needs", "linux")]
public sealed class PublishReleaseTests : IDisposable
{
    private const string Publish = "scripts/dev/publish-release.sh release \"$GITHUB_REF_NAME\"";

    private static readonly Dictionary<string, string> Login =
        new() { ["GH_REPO"] = "example/kv", ["GH_TOKEN"] = "fake-token" };

    private readonly ReleaseClone _clone = new();

    public PublishReleaseTests()
    {
        _clone.WriteSmallRelease("release", "linux-x64");
        File.WriteAllText(_clone.PathOf("CHANGELOG.md"), $"## {ReleaseClone.Version}\nFrom the changelog.\n");
    }

    public void Dispose() => _clone.Dispose();

    [Theory]
    [InlineData("", "From the changelog.")]
    [InlineData("From the web page.", "From the web page.")]
    public async Task An_existing_release_gets_the_files_and_keeps_its_own_text(string before, string after)
    {
        await File.WriteAllTextAsync(_clone.PathOf("notes"), before);
        await _clone.RunAsync("gh release create $GITHUB_REF_NAME --title Mine --notes-file notes", Login);

        await _clone.RunAsync(Publish, Login);

        AssertPublished("Mine", after);
    }

    [Fact]
    public async Task The_signature_of_the_checksums_is_published()
    {
        await _clone.RunAsync($"echo signature >release/SHA256SUMS.p7s; {Publish}", Login);

        Assert.Contains("SHA256SUMS.p7s", _clone.OnGitHub("assets"));
    }

    [Fact]
    public async Task A_second_run_publishes_the_draft_that_a_failed_upload_has_left()
    {
        Assert.Equal(1, (await _clone.TryAsync($"FAKE_FAILURE=upload {Publish}", Login)).ExitCode);
        Assert.Equal(["draft"], _clone.OnGitHub("state"));
        Assert.Equal(1, (await _clone.TryAsync($"FAKE_FAILURE=upload {Publish}", Login)).ExitCode);
        Assert.Equal(["draft"], _clone.OnGitHub("state"));

        await _clone.RunAsync(Publish, Login);

        AssertPublished($"Kv {ReleaseClone.Version}", "From the changelog.");
    }

    [Theory]
    [InlineData("export FAKE_FAILURE=lookup", "cannot look up the release v.*: HTTP 502")]
    [InlineData("GITHUB_REF_NAME=v0.0.1", "the tag must be v")]
    [InlineData("echo '## Unreleased' >CHANGELOG.md", "the top section of CHANGELOG.md must be")]
    [InlineData("mv release/*.nupkg release/kvnode.0.0.1.nupkg", "does not contain a release of Kv")]
    [InlineData("rm release/*.dbg.gz", "do not match SHA256SUMS")]
    [InlineData("rm release/SHA256SUMS", "do not match SHA256SUMS")]
    [InlineData("truncate -s 1 release/*.tar.gz", "do not match SHA256SUMS")]
    [InlineData("echo secret >release/key.pem", "release/key.pem is not in SHA256SUMS")]
    public async Task Nothing_is_published_if_a_check_fails(string change, string error)
    {
        var result = await _clone.TryAsync($"{change}; {Publish}", Login);

        Assert.Equal(1, result.ExitCode);
        Assert.Matches(error, result.Error);
        Assert.False(_clone.HasReleaseOnGitHub);
    }

    private void AssertPublished(string title, string notes)
    {
        var files = Directory.GetFiles(_clone.PathOf("release")).Select(Path.GetFileName);

        Assert.Equal(["published"], _clone.OnGitHub("state"));
        Assert.Equal([title], _clone.OnGitHub("title"));
        Assert.Equal([notes], _clone.OnGitHub("notes"));
        Assert.Equal(files.Order(), _clone.OnGitHub("assets").Order());
    }
}
