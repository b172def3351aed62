using System.Security.Cryptography;
using System.Xml.Linq;
using Harness;

namespace ServerTests.Packaging;

/// <summary>A temporary clone at the tag of the current version, with a copy of the changelog and links to
/// the real scripts. Its commands get the stand-ins for gh and docker from the folder fakes.</summary>
internal sealed class ReleaseClone : IDisposable
{
    private static readonly string Fakes =
        Path.Combine(DocsPage.Repository, "tests/EndToEnd/Server.Tests/Packaging/fakes");

    private readonly string _state = Directory.CreateTempSubdirectory("kv-release-").FullName;

    public ReleaseClone()
    {
        // A fresh copy of a script can fail with "Text file busy" while another test starts a process.
        foreach (var script in Directory.GetFiles(Tools.Scripts, "*", SearchOption.AllDirectories))
        {
            File.CreateSymbolicLink(PathOf(Path.GetRelativePath(DocsPage.Repository, script)), script);
        }

        foreach (var file in new[] { "CHANGELOG.md", "Directory.Build.props" })
        {
            File.Copy(Path.Combine(DocsPage.Repository, file), PathOf(file));
        }
    }

    public static string Version { get; } = XDocument
        .Load(Path.Combine(DocsPage.Repository, "Directory.Build.props"))
        .Descendants("Version").Single().Value;

    /// <summary>Returns the full path of a file in the clone, and creates the file's folder.</summary>
    public string PathOf(string file)
    {
        var path = Path.Combine(_state, "a clone", file);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        return path;
    }

    /// <summary>Returns the lines of a part of the release on the fake GitHub, such as its notes.</summary>
    public string[] OnGitHub(string part) => File.ReadAllLines(Path.Combine(_state, "release", part));

    public bool HasReleaseOnGitHub => Directory.Exists(Path.Combine(_state, "release"));

    /// <summary>Writes small files with the names of a release. They contain no programs, so check-archive.sh
    /// is replaced by a stand-in that prints the name of its archive.</summary>
    public void WriteSmallRelease(string folder, params string[] systems)
    {
        string[] names =
        [
            $"kvnode.{Version}.nupkg", $"kvnode-{Version}-image.tar", $"kvnode-{Version}-image-arm64.tar",
            .. systems.Select(ArchiveOf),
            .. systems.Select(system => $"kvnode-{Version}-{system}.dbg.gz"),
        ];
        foreach (var name in names)
        {
            File.WriteAllText(PathOf($"{folder}/{name}"), name);
        }

        File.WriteAllLines(PathOf($"{folder}/SHA256SUMS"), names.Select(name => $"{Checksum(name)}  {name}"));
        File.Delete(PathOf("scripts/dev/check-archive.sh"));
        File.CreateSymbolicLink(PathOf("scripts/dev/check-archive.sh"), $"{Fakes}/check-archive.sh");

        string Checksum(string name) =>
            Convert.ToHexStringLower(SHA256.HashData(File.ReadAllBytes(PathOf($"{folder}/{name}"))));
    }

    public static string ArchiveOf(string system) =>
        $"kvnode-{Version}-{system}.{(system is "win-x64" ? "zip" : "tar.gz")}";

    /// <summary>Runs shell commands like a step of a workflow.</summary>
    public Task<CommandResult> TryAsync(string commands, Dictionary<string, string>? variables = null)
    {
        var environment = new Dictionary<string, string>
        {
            ["PATH"] = $"{Fakes}:{Environment.GetEnvironmentVariable("PATH")}",
            ["FAKE_STATE"] = _state,
            ["GITHUB_REF_NAME"] = $"v{Version}",
            ["GH_REPO"] = "",
            ["GH_TOKEN"] = "",
        };
        foreach (var (name, value) in variables ?? [])
        {
            environment[name] = value;
        }

        return Command.TryAsync(
            "env", environment, "-C", PathOf("."), "bash", "-e", "-o", "pipefail", "-c", commands);
    }

    /// <summary>Runs shell commands that must succeed, and returns their output.</summary>
    public async Task<string> RunAsync(string commands, Dictionary<string, string>? variables = null)
    {
        var result = await TryAsync(commands, variables);
        return result.ExitCode == 0
            ? result.Output
            : throw new InvalidOperationException(
                $"{commands} ended with {result.ExitCode}: {result.Error}{result.Output}");
    }

    public void Dispose() => Directory.Delete(_state, recursive: true);
}
