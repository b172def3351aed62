using System.IO.Compression;
using System.Xml.Linq;
using Harness;
using Xunit;

namespace ServerTests.Packaging;

/// <summary>Checks the packages of the release against the rules that a NuGet gallery applies to an upload,
/// so that users can put them into their own feed.</summary>
[Trait("Tier", "packages")]
public sealed class GalleryTests
{
    private static readonly string[] Urls = ["iconUrl", "projectUrl", "licenseUrl"];
    private static readonly string[] Files = ["icon", "readme"];

    private static readonly Dictionary<string, int> MaximumLengths = new()
    {
        ["authors"] = 4000,
        ["copyright"] = 4000,
        ["description"] = 4000,
        ["releaseNotes"] = 35_000,
        ["summary"] = 4000,
        ["tags"] = 4000,
        ["title"] = 256,
    };

    [Theory]
    [InlineData("Kv")]
    [InlineData("Kv.Client")]
    [InlineData("Kv.Client.Hosting")]
    [InlineData("Kv.Protocol")]
    [InlineData("Kv.Testing")]
    [InlineData("kvctl")]
    [InlineData("kvctl-etcdctl")]
    [InlineData("kvnode")]
    public void A_gallery_accepts_the_metadata_of_the_package(string id)
    {
        using var package = ZipFile.OpenRead(
            Path.Combine(DocsPage.Repository, $"artifacts/release/{id}.{ReleaseClone.Version}.nupkg"));
        using var manifest = package.GetEntry($"{id}.nuspec")!.Open();
        var fields = XDocument.Load(manifest).Root!.Elements().First().Elements()
            .ToDictionary(field => field.Name.LocalName, field => field.Value);

        Assert.NotEmpty(fields["authors"]);
        Assert.NotEmpty(fields["description"]);
        Assert.All(Urls.Intersect(fields.Keys), name => Assert.Matches("^https?://", fields[name]));
        Assert.All(Files.Intersect(fields.Keys), name => Assert.NotNull(package.GetEntry(fields[name])));
        Assert.All(
            MaximumLengths.Keys.Intersect(fields.Keys),
            name => Assert.InRange(fields[name].Length, 0, MaximumLengths[name]));
    }
}
