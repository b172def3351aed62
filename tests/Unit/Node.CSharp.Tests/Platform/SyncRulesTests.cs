using System.Text.RegularExpressions;
using Harness;
using Xunit;

namespace Kv.Node.Tests.Platform;

/// <summary>Keeps syncs whose failure would go unnoticed out of kvnode, kvctl and the module.</summary>
public sealed partial class SyncRulesTests
{
    private static readonly string[] Projects = ["Node.CSharp", "Clients/Ctl.CSharp", "PSModule", "Common/Shared.CSharp"];

    /// <summary>These only wrap a rename, so the rule applies to their callers.</summary>
    private static readonly string[] Wrappers = ["FileInUse.cs", "WindowsDeletion.cs"];

    /// <summary>Its files end with their program, and the next start writes them again.</summary>
    private static readonly string[] Temporary = ["FileDirectory.cs"];

    private static IEnumerable<(string Name, string Text)> Sources =>
        from project in Projects
        from path in Directory.EnumerateFiles(Path.Combine(DocsPage.Repository, project), "*.cs", SearchOption.AllDirectories)
        let name = Path.GetRelativePath(DocsPage.Repository, path)
        where !name.Split(Path.DirectorySeparatorChar).Any(part => part is "obj" or "bin" or "DiskSync.cs")
        select (name, File.ReadAllText(path));

    [Fact]
    public void Only_DiskSync_syncs() => Assert.Empty(
        from source in Sources
        from Match use in OtherSync().Matches(source.Text)
        select $"{source.Name}: {use.Value}");

    [Fact]
    public void Code_that_renames_also_syncs_a_directory() => Assert.Empty(
        from source in Sources
        where !Wrappers.Concat(Temporary).Contains(Path.GetFileName(source.Name))
        where Rename().IsMatch(source.Text) && !DirectorySync().IsMatch(source.Text)
        select source.Name);

    /// <summary>The log has its own Flush method, which uses DiskSync.</summary>
    [GeneratedRegex("""[Ff]lushToDisk|(?<![Ll]og|[Ww]al)\.Flush\([^)]|"f(data)?sync"|FlushFileBuffers""")]
    private static partial Regex OtherSync();

    [GeneratedRegex(@"\b(File|Directory|FileInUse)\.(Move|Replace)\(|WindowsDeletion\.Delete\(|\.MoveTo\(")]
    private static partial Regex Rename();

    [GeneratedRegex(@"DiskSync\.(Name|Directory)\(")]
    private static partial Regex DirectorySync();
}
