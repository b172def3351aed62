// Checks the dependencies between the folders of PSModule: each may only use those above it in the list, so that the module can
// be read and changed from the top down.

using System.Text.RegularExpressions;
using PSModule.Tests.Hosting;

namespace PSModule.Tests.Surface;

public sealed partial class LayerTests
{
    private static readonly string[] Layers =
    [
        "Errors", "Libraries", "Values", "Certificates", "Client", "Calls", "Access", "Model", "Local",
        "Remote", "Provider", "Commands",
    ];

    private static readonly string Root = Commands.Source("PSModule");

    [Fact]
    public void A_layer_uses_only_those_above_it() => Assert.Empty(
        from file in Layers.SelectMany(static layer => Directory.EnumerateFiles(Path.Combine(Root, layer), "*.cs", SearchOption.AllDirectories))
        let path = Path.GetRelativePath(Root, file)
        let layer = Array.IndexOf(Layers, path.Split(Path.DirectorySeparatorChar)[0])
        from Match use in NamespaceOfOurs().Matches(File.ReadAllText(file))
        where Array.IndexOf(Layers, use.Groups[1].Value) > layer
        select $"{path} uses {use.Value}, which comes after it");

    [Fact]
    public void Every_folder_with_code_is_a_layer() => Assert.Equal(
        Layers.Order(StringComparer.Ordinal),
        from folder in Directory.EnumerateDirectories(Root)
        let name = Path.GetFileName(folder)
        where name is not ("bin" or "obj" or "Properties" or "Help" or "Formats" or "Startup" or "Views")
            && Directory.EnumerateFiles(folder, "*.cs", SearchOption.AllDirectories).Any()
        orderby name
        select name);

    [Fact]
    public void No_cmdlet_contains_a_path_of_the_API() => Assert.Empty(
        from file in Directory.GetFiles(Path.Combine(Root, "Commands"), "*.cs", SearchOption.AllDirectories)
        from Match path in ApiPath().Matches(File.ReadAllText(file))
        select $"{Path.GetRelativePath(Root, file)} has {path.Value}");

    [GeneratedRegex("""
        "/?(v[23]/|kv/|console/|new\?)|"/(health|livez|metrics|readyz|version)
        """)]
    private static partial Regex ApiPath();

    [GeneratedRegex(@"\bKv\.PowerShell\.(\w+)")]
    private static partial Regex NamespaceOfOurs();
}
