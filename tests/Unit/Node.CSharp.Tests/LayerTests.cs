using System.Text.RegularExpressions;
using Harness;
using Xunit;

namespace Kv.Node.Tests;

/// <summary>Checks the dependencies between the folders of Node.CSharp: each may only use those above it in the list, so that the
/// code can be read, changed and replaced from the top down.</summary>
public sealed partial class LayerTests
{
    private static readonly string[] Layers =
    [
        "Protocol", "Platform", "Options", "Diagnostics", "Net", "Storage", "Recording", "Engine", "Peers", "Api", "V2", "Console", "Hosting",
    ];

    private static readonly string[] Subsystems =
    [
        "Pipeline", "Snapshots", "Values", "Clocks", "Replication", "Leases", "Compaction", "Quotas", "Membership", "Joining", "Integrity",
        "Secrets", "Priorities", "EtcdInterop", "Backups", "Purging", "Startup",
    ];

    private static readonly string Root = Path.Combine(DocsPage.Repository, "Node.CSharp");

    private static IEnumerable<string> Sources =>
        Layers.SelectMany(layer => Directory.EnumerateFiles(Path.Combine(Root, layer), "*.cs", SearchOption.AllDirectories));

    [Fact]
    public void A_layer_uses_only_those_above_it() => RequireNone(
        from file in Sources
        let layer = Array.IndexOf(Layers, LayerOf(file))
        from Match use in OwnNamespace().Matches(Comment().Replace(File.ReadAllText(file), ""))
        where Array.IndexOf(Layers, use.Groups[1].Value) > layer
        select $"{Path.GetRelativePath(Root, file)} is in {Layers[layer]} and uses {use.Value}, which comes after it");

    [Fact]
    public void A_subsystem_of_the_engine_uses_only_those_before_it() => RequireNone(
        from subsystem in Subsystems.Index()
        from file in Directory.EnumerateFiles(Path.Combine(Root, "Engine", subsystem.Item), "*.cs", SearchOption.AllDirectories)
        let code = Comment().Replace(File.ReadAllText(file), "")
        from later in Subsystems.Skip(subsystem.Index + 1).Select(name => $"Engine.{name}").Append("NodeEngine")
        where code.Contains(later, StringComparison.Ordinal)
        select $"{Path.GetRelativePath(Root, file)} uses {later}, which comes after {subsystem.Item}");

    [Fact]
    public void Every_folder_of_the_engine_is_a_subsystem_except_the_request_catalog() => Assert.Equal(
        Subsystems.Append("Requests").Order(StringComparer.Ordinal),
        Directory.GetDirectories(Path.Combine(Root, "Engine")).Select(Path.GetFileName).Order(StringComparer.Ordinal));

    [Fact]
    public void A_namespace_is_the_folder_it_stands_in() => RequireNone(
        from file in Sources
        let folder = Path.GetRelativePath(Root, Path.GetDirectoryName(file)!).Replace(Path.DirectorySeparatorChar, '.')
        where !File.ReadLines(file).Contains($"namespace Kv.Node.{folder};")
        select $"{Path.GetRelativePath(Root, file)} is not in the namespace Kv.Node.{folder}");

    [Fact]
    public void Every_folder_with_code_is_a_layer() => RequireNone(
        Directory.EnumerateFiles(Root, "*.cs", SearchOption.AllDirectories)
            .Select(LayerOf)
            .Where(layer => layer is not ("bin" or "obj" or "Program.cs"))
            .Except(Layers)
            .Select(folder => $"{folder} is not in the list of layers"));

    [Fact]
    public void The_HTTP2_server_knows_nothing_about_gRPC() => RequireNone(
        from file in Directory.EnumerateFiles(Path.Combine(Root, "Api", "Http2"), "*.cs", SearchOption.AllDirectories)
        from Match use in Grpc().Matches(Comment().Replace(File.ReadAllText(file), ""))
        select $"{Path.GetRelativePath(Root, file)} uses {use.Value}");

    private static void RequireNone(IEnumerable<string> faults) =>
        Assert.True(!faults.Any(), string.Join(Environment.NewLine, faults.Distinct()));

    private static string LayerOf(string file) => Path.GetRelativePath(Root, file).Split(Path.DirectorySeparatorChar)[0];

    [GeneratedRegex(@"\bKv\.Node\.(\w+)")]
    private static partial Regex OwnNamespace();

    [GeneratedRegex(@"\w*(Grpc|Protobuf)\w*")]
    private static partial Regex Grpc();

    [GeneratedRegex("//.*")]
    private static partial Regex Comment();
}
