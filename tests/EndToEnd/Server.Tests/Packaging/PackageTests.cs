using System.Text.RegularExpressions;
using Harness;
using Xunit;

namespace ServerTests;

/// <summary>Tests the packages as users get them: the self-contained archive with its service, the
/// .NET tool and the PowerShell module.</summary>
[Trait("Tier", "packages")]
public sealed class PackageTests : IDisposable
{
    private static readonly string Packages = Path.Combine(Tools.Scripts, "../artifacts/release");

    private readonly string _directory = Directory.CreateTempSubdirectory("kv-package-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public async Task Packages_hold_a_program_that_runs()
    {
        var unpacked = await UnpackAsync("linux-x64");
        await InstalledServiceRuns(unpacked);
        await ToolRuns(Path.GetFileName(unpacked).Split('-')[1]);
        await ModuleRunsAsync(Packages, Path.Combine(_directory, "home"));
    }

    [Fact]
    public async Task The_installer_switches_between_the_builds()
    {
        var (native, portable) = (await UnpackAsync("linux-x64"), await UnpackAsync("linux-x64-portable"));
        var root = Path.Combine(_directory, "root");
        foreach (var build in new[] { portable, native, portable })
        {
            await Command.RunAsync($"{build}/install-service.sh", "--root", root);
            await Command.RunAsync($"{root}/usr/local/bin/kvnode", "--version");
            Assert.True(File.Exists($"{root}/usr/local/bin/kvnode.d/createdump"));
            var assemblies = Directory.GetFiles($"{root}/usr/local/bin/kvnode.d", "*.dll");
            Assert.Equal(build == native, assemblies is []);
        }
    }

    [Fact]
    public async Task A_node_that_is_built_after_the_release_starts()
    {
        var ports = Ports.Free(2);
        var url = $"http://127.0.0.1:{ports[0]}";
        using var node = ServerProcess.Start(Path.Combine(Packages, "../after-release/kvnode"),
        [
            "--data-dir", _directory, "--listen-client-urls", url, "--advertise-client-urls", url,
            "--listen-peer-urls", $"http://127.0.0.1:{ports[1]}",
        ]);
        await node.WhenReadyAsync();
        Assert.Equal("OK\n", await EtcdCtl.RunAsync(url, "put", "a", "1"));
    }

    [Fact]
    public async Task The_symbols_belong_to_the_native_program_and_name_its_methods()
    {
        var unpacked = await UnpackAsync("linux-x64");
        var symbols = $"{unpacked}/kvnode.dbg";
        File.Copy(Only("kvnode-*-linux-x64.dbg.gz"), $"{symbols}.gz");
        await Command.RunAsync("gunzip", $"{symbols}.gz");

        Assert.Equal(await BuildIdAsync($"{unpacked}/kvnode"), await BuildIdAsync(symbols));
        Assert.Contains("NodeHost__RunAsync", await Command.RunAsync(
            "sh", "-c", "nm \"$0\" | grep NodeHost", symbols), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_manual_links_only_to_files_in_the_archive()
    {
        var pages = Directory.GetFiles(await UnpackAsync("linux-x64"), "*.md", SearchOption.AllDirectories);
        Assert.NotEmpty(pages);
        Assert.Empty(
            from page in pages
            from link in Regex.Matches(File.ReadAllText(page), @"\]\(([\w./-]+)[#)]")
            where !Path.Exists(Path.Combine(Path.GetDirectoryName(page)!, link.Groups[1].Value))
            select $"{page}: {link.Groups[1]}");
    }

    [Fact]
    public async Task Every_file_has_a_checksum()
    {
        var verified = await Command.RunAsync("env", "-C", Packages, "LC_ALL=C", "sha256sum", "--check", "SHA256SUMS");
        Assert.Equal(
            Directory.GetFiles(Packages).Select(Path.GetFileName).Except(["SHA256SUMS"]).Select(name => $"{name}: OK").Order(),
            verified.TrimEnd().Split('\n').Order());
        Assert.Contains("kv/templates/members.yaml", await Command.RunAsync("tar", "-tf", Only("kv-*.tgz")), StringComparison.Ordinal);
    }

    private async Task<string> UnpackAsync(string system)
    {
        var archive = Only($"kvnode-*-{system}.tar.gz");
        await Command.RunAsync("tar", "-C", _directory, "-xzf", archive);
        return Path.Combine(_directory, Path.GetFileName(archive)[..^".tar.gz".Length]);
    }

    /// <summary>Installs the archive to a directory, then runs the command of the unit with the generated
    /// configuration.</summary>
    private async Task InstalledServiceRuns(string unpacked)
    {
        var root = Path.Combine(_directory, "root");
        var install = Path.Combine(unpacked, "install-service.sh");
        await Command.RunAsync(install, "--root", root);
        var unit = await File.ReadAllTextAsync(Path.Combine(root, "etc/systemd/system/kvnode.service"));
        Assert.Contains("Type=notify", unit, StringComparison.Ordinal);
        Assert.Contains("WatchdogSec=30s", unit, StringComparison.Ordinal);
        var start = unit.Split('\n').Single(line => line.StartsWith("ExecStart=", StringComparison.Ordinal))["ExecStart=".Length..].Split(' ');
        Assert.Equal(["/usr/local/bin/kvnode.d/kvnode", "--config-file", "/etc/kvnode/kvnode.yaml"], start);

        var settings = root + start[2];
        var ports = Ports.Free(2);
        var text = (await File.ReadAllTextAsync(settings))
            .Replace("/var/lib", root + "/var/lib", StringComparison.Ordinal)
            .Replace(":2379", $":{ports[0]}", StringComparison.Ordinal)
            .Replace(":2380", $":{ports[1]}", StringComparison.Ordinal);
        await File.WriteAllTextAsync(settings, text);
        Directory.CreateDirectory(root + "/var/lib/kvnode");
        using (var node = ServerProcess.Start(root + start[0], [start[1], settings], WithoutDotnet))
        {
            await node.WhenReadyAsync();
            foreach (var client in new[] { "kvctl", "etcdctl" })
            {
                var run = await Command.TryAsync(
                    $"{root}/usr/local/bin/{client}",
                    WithoutDotnet,
                    KvCtl.WithLimits($"--endpoints=http://127.0.0.1:{ports[0]}", "put", "a", "1"));
                Assert.True(run.ExitCode == 0, run.Error);
                Assert.Equal("OK\n", run.Output);
            }
        }

        // The upgrade and the removal keep the operator's files.
        await Command.RunAsync(install, "--root", root, "--from", unpacked);
        Assert.Equal(text, await File.ReadAllTextAsync(settings));
        await Command.RunAsync(install, "--root", root, "--uninstall");
        Assert.False(File.Exists(root + start[0]));
        Assert.True(File.Exists(settings));
        Assert.True(Directory.Exists(root + "/var/lib/kvnode/data"));
        var wrong = await Command.TryAsync(install, "--root", root, "--from", _directory);
        Assert.Equal(1, wrong.ExitCode);
        Assert.Contains("there is no kvnode in", wrong.Error, StringComparison.Ordinal);
    }

    private async Task ToolRuns(string version)
    {
        var tools = Path.Combine(_directory, "tools");
        foreach (var tool in new[] { "kvnode", "kvctl", "kvctl-etcdctl" })
        {
            await Command.RunAsync("dotnet", "tool", "install", tool, "--tool-path", tools, "--source", Packages, "--version", version);
        }

        foreach (var client in new[] { "kvctl", "etcdctl" })
        {
            Assert.Contains($"kvctl version: {version}", await Command.RunAsync(Path.Combine(tools, client), "version"), StringComparison.Ordinal);
        }

        Assert.Contains($"kvnode Version: {version}", await Command.RunAsync(Path.Combine(tools, "kvnode"), "--version"), StringComparison.Ordinal);
    }

    /// <summary>Installs, uses and removes the module in its own home folder, where no file of it may remain.</summary>
    internal static async Task ModuleRunsAsync(string packages, string home)
    {
        Directory.CreateDirectory(home);
        var user = Environment.GetFolderPath(Environment.SpecialFolder.UserProfile);
        var environment = new Dictionary<string, string>
        {
            ["HOME"] = home,
            // PowerShell is installed there as a .NET tool.
            ["DOTNET_CLI_HOME"] = Environment.GetEnvironmentVariable("DOTNET_CLI_HOME") ?? user,
            ["NUGET_PACKAGES"] = Environment.GetEnvironmentVariable("NUGET_PACKAGES") ?? Path.Combine(user, ".nuget/packages"),
        };
        var walk = await Command.TryAsync(
            "dotnet", environment, "pwsh", "-NoProfile", "-File",
            Path.Combine(Tools.Scripts, "../tests/EndToEnd/Server.Tests/Packaging/use-module.ps1"), packages);
        Assert.True(walk.ExitCode == 0, walk.Error + walk.Output);
        // Assert.Matches would show only the start of the output.
        Assert.True(Regex.IsMatch(walk.Output, "3 added, 0 changed, 0 removed.*\n.*nothing to do.*\nhello\nOK\n$"), walk.Error + walk.Output);
        Assert.DoesNotContain(
            Directory.EnumerateFiles(home, "*", SearchOption.AllDirectories), file => file.Contains("/Kv/", StringComparison.Ordinal));
    }

    private static Task<string> BuildIdAsync(string file) =>
        Command.RunAsync("sh", "-c", "LC_ALL=C readelf --notes \"$0\" | grep 'Build ID'", file);

    internal static string Only(string pattern) =>
        Directory.Exists(Packages) && Directory.GetFiles(Packages, pattern) is [var one]
            ? one
            : throw new InvalidOperationException($"not one {pattern} in {Packages}: run tests/EndToEnd/Server.Tests/Packaging/make-packages.sh");

    /// <summary>The environment of a machine without .NET.</summary>
    private static Dictionary<string, string> WithoutDotnet { get; } = new() { ["DOTNET_ROOT"] = "/nonexistent", ["PATH"] = "/usr/bin:/bin" };
}
