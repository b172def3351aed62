using Harness;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Xunit;

namespace ServerTests.Scripts;

/// <summary>Builds a small project with the repository's settings and two feeds, which report an advisory about its
/// dependency.</summary>
[Trait("Tier", "faults")]
[Trait("Needs", "linux")]
public sealed class WarningTests : IAsyncLifetime
{
    private readonly string _directory = Directory.CreateTempSubdirectory("kv für A, B ").FullName;
    private WebApplication _feeds = null!;

    public async ValueTask InitializeAsync()
    {
        var url = $"http://127.0.0.1:{Ports.Free(1)[0]}";
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        _feeds = builder.Build();
        _feeds.Urls.Add(url);
        Serve("/{feed}/index.json", $$"""{"version":"3.0.0","resources":[{"@id":"{{url}}/pages","@type":"VulnerabilityInfo/6.7.0"}]}""");
        Serve("/pages", $$"""[{"@name":"base","@id":"{{url}}/base","@updated":"2026-01-01T00:00:00Z"}]""");
        Serve("/base", $$"""{"newtonsoft.json":[{"url":"{{url}}/advisory","severity":0,"versions":"[1.0.0, )"}]}""");
        await _feeds.StartAsync();

        foreach (var file in Directory.GetFiles(DocsPage.Repository, "Directory.*.props"))
        {
            Write(Path.GetFileName(file), await File.ReadAllTextAsync(file));
        }

        Write("nuget.config", $"""
            <configuration>
              <packageSources>
                <clear />
                <add key="public" value="{url}/public/index.json" allowInsecureConnections="true" />
                <add key="company" value="{url}/company/index.json" allowInsecureConnections="true" />
              </packageSources>
              <auditSources><clear /></auditSources>
            </configuration>
            """);
        // The build of the repository has put this package in the cache.
        Write("Small.csproj", """
            <Project Sdk="Microsoft.NET.Sdk">
              <PropertyGroup><TargetFramework>net11.0</TargetFramework></PropertyGroup>
              <ItemGroup><PackageReference Include="Newtonsoft.Json" /></ItemGroup>
            </Project>
            """);

        void Serve(string path, string json) => _feeds.MapGet(path, context => context.Response.WriteAsync(json));
    }

    public async ValueTask DisposeAsync()
    {
        await _feeds.DisposeAsync();
        Directory.Delete(_directory, recursive: true);
    }

    [Fact]
    public async Task Only_the_audit_fails_on_an_advisory()
    {
        await ExpectAsync(0, "warning NU1901", "STRICT_BUILD=1", "dotnet", "restore");
        await ExpectAsync(1, "error NU1901", Path.Combine(Tools.Scripts, "dev/audit.sh"), "Small.csproj");
    }

    [Fact]
    public async Task Only_a_strict_build_fails_on_warnings_and_analyzers()
    {
        Write("Small.cs", "namespace Small; public class Counter { public int Count; public static void Run() { int unused; } }");
        await ExpectAsync(0, "warning CS0168", "STRICT_BUILD=", "dotnet", "build", "--disable-build-servers");
        await ExpectAsync(1, "error CA1051", "STRICT_BUILD=1", "dotnet", "build", "--disable-build-servers");
    }

    private void Write(string name, string text) => File.WriteAllText(Path.Combine(_directory, name), text);

    private async Task ExpectAsync(int exitCode, string text, params string[] command)
    {
        var result = await Command.TryAsync(
            "env", ["-C", _directory, $"NUGET_HTTP_CACHE_PATH={_directory}/cache", "DOTNET_CLI_UI_LANGUAGE=en", .. command]);
        Assert.True(result.ExitCode == exitCode && result.Output.Contains(text, StringComparison.Ordinal), result.Error + result.Output);
    }
}
