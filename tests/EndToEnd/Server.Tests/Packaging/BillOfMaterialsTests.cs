using System.Text.Json.Nodes;
using System.Xml.Linq;
using Harness;
using Xunit;

namespace ServerTests.Packaging;

/// <summary>Compares the release's bills of materials with independent lists of its contents.</summary>
[Trait("Tier", "packages")]
public sealed class BillOfMaterialsTests
{
    private readonly JsonNode _bill = Read($"kv-{ReleaseClone.Version}.cdx.json");

    [Fact]
    public void The_bill_has_every_library_that_has_a_licence_notice()
    {
        var noticed = File.ReadLines(Path.Combine(DocsPage.Repository, "THIRD-PARTY-NOTICES.txt"))
            .Skip(2).TakeWhile(line => line.Length > 0).Select(line => line.Split(' ')[0]).ToList();

        Assert.Contains("uPlot", noticed);
        Assert.Equal([".NET"], noticed.Except(Values(_bill, "name"), StringComparer.OrdinalIgnoreCase));
    }

    [Fact]
    public void The_libraries_have_the_versions_of_their_NuGet_packages()
    {
        var expected =
            from package in XDocument.Load(Path.Combine(DocsPage.Repository, "Directory.Packages.props"))
                .Descendants("PackageVersion")
            let id = package.Attribute("Include")!.Value
            where id is "Newtonsoft.Json" or "YamlDotNet" or "System.CommandLine" or "AWSSDK.S3"
            select $"pkg:nuget/{id}@{package.Attribute("Version")!.Value}";

        Assert.Equal(4, expected.Intersect(Values(_bill, "purl")).Count());
        Assert.Contains("Microsoft.NETCore.App.Runtime.linux-x64", Values(_bill, "name"));
    }

    [Fact]
    public void Each_component_is_listed_once_and_each_dependency_is_a_component()
    {
        var components = Values(_bill, "bom-ref");
        var needed = _bill["dependencies"]!.AsArray().SelectMany(entry => entry!["dependsOn"]!.AsArray());

        Assert.Equal("CycloneDX", (string?)_bill["bomFormat"]);
        Assert.Equal(ReleaseClone.Version, (string?)_bill["metadata"]!["component"]!["version"]);
        Assert.Distinct(Values(_bill, "purl"));
        Assert.Equal(components.Order(), needed.Select(name => (string)name!).Distinct().Order());
    }

    [Fact]
    public void The_bill_of_the_image_has_its_Debian_packages() => Assert.Contains(
        Values(Read("kvnode-*-image.cdx.json"), "purl"),
        purl => purl.StartsWith("pkg:deb/debian/libc6@", StringComparison.Ordinal));

    private static JsonNode Read(string pattern) =>
        JsonNode.Parse(File.ReadAllText(PackageTests.Only(pattern)))!;

    private static List<string> Values(JsonNode bill, string property) =>
        [.. bill["components"]!.AsArray().Select(component => (string?)component![property] ?? "")];
}
