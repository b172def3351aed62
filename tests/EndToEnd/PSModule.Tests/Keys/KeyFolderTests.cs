// Tests those rules for Windows' file system that do not need Windows.

using Kv.PowerShell.Commands;
using Kv.PowerShell.Local;
using PSModule.Tests.Hosting;

namespace PSModule.Tests.Keys;

public sealed class KeyFolderTests
{
    [Theory]
    [InlineData("symbolic link", 0xA000000C, true)]
    [InlineData("junction", 0xA0000003, true)]
    [InlineData("link of WSL", 0xA000001D, true)]
    [InlineData("file in OneDrive", 0x9000601A, false)]
    [InlineData("folder in OneDrive", 0x9000701A, false)]
    [InlineData("deduplicated file", 0x80000013, false)]
    public void Only_a_reparse_point_that_names_another_file_is_a_link(string kind, uint tag, bool isLink) =>
        Assert.True(FileLinks.IsLinkTag(tag) == isLink, kind);

    /// <summary>All systems remove the dot from this path, as Windows expands a short name.</summary>
    [Fact]
    public void An_export_works_below_a_path_that_the_system_spells_differently()
    {
        var parent = Directory.CreateDirectory(TestPaths.NewFolder()).FullName;
        var folder = Path.Combine(parent, ".", "out");

        KeyFolder.Write(folder, "/", false, false, [("db/host", "a"u8.ToArray())], Assert.Fail, false);

        Assert.Equal("a\n", File.ReadAllText(Path.Combine(parent, "out", "db", "host")));
    }
}
