using System.Text.RegularExpressions;
using Harness;

namespace Kv.Client.Tests;

/// <summary>Each folder of the client core may use only those before it in the list. Kv.Client imports no
/// namespace of the core globally, so a file names each folder that it uses.</summary>
public sealed partial class CoreLayerTests
{
    private static readonly string[] Layers =
    [
        "Text", "Messages", "Host", "Logins", "Members", "Calls", "Keys", "Settings", "Watches", "Leases",
        "Locks", "Secrets", "Changes", "Security", "Tasks",
    ];

    private static readonly string Root = Path.Combine(DocsPage.Repository, "Clients", "Core");

    private static IEnumerable<(string Layer, string Name, string Code)> Sources =>
        from layer in Layers
        from file in Directory.EnumerateFiles(Path.Combine(Root, layer), "*.cs", SearchOption.AllDirectories)
        select (layer, Path.GetRelativePath(Root, file), File.ReadAllText(file));

    [Fact]
    public void A_folder_uses_only_those_before_it() => Assert.Empty(
        from file in Sources
        from Match use in CoreNamespace().Matches(file.Code)
        where Layers.IndexOf(use.Groups[1].Value) > Layers.IndexOf(file.Layer)
        select $"{file.Name} uses {use.Value}");

    [Fact]
    public void Each_folder_has_its_own_namespace() => Assert.Empty(
        from file in Sources
        where !file.Code.Contains($"namespace Kv.Client.Core.{file.Layer};", StringComparison.Ordinal)
        select file.Name);

    [Fact]
    public void Every_folder_is_a_layer() =>
        Assert.Equal(Layers.Order(), Directory.GetDirectories(Root).Select(Path.GetFileName).Order());

    [GeneratedRegex(@"\bCore\.(\w+)")]
    private static partial Regex CoreNamespace();
}
