using System.Text.RegularExpressions;
using Kv.Client.Tests.Faults;

namespace Kv.Client.Tests.Packages;

/// <summary>Installs the packages from scripts/package-client.sh into a new web application.</summary>
[Trait("Tier", "packages")]
[Trait("Runs", "alone")]
public sealed class PackageTests(PackageTests.Application application, FaultyCluster.OfKv cluster)
    : IClassFixture<PackageTests.Application>, IClassFixture<FaultyCluster.OfKv>
{
    [Fact]
    public async Task Three_instances_keep_one_leader_and_current_settings_through_a_rolling_restart()
    {
        await cluster.RunAsync("put", "settings/Color", "first");
        using var http = new HttpClient();
        var urls = Ports.Free(3).Select(port => $"http://127.0.0.1:{port}").ToList();
        var instances = urls.ConvertAll(
            url => application.Start($"--urls={url}", $"--ConnectionStrings:kv={cluster.ConnectionString}"));
        await Task.WhenAll(instances.Select(instance => instance.WhenLoggedAsync("Application started")));
        await Eventually.Holds(() => Count("instance leads") > 0, "an instance leads");

        foreach (var member in cluster.Members)
        {
            member.Process!.Terminate();
            await member.Process.WhenExitedAsync();
            await cluster.RunAsync("put", "settings/Color", member.Name);
            await WhenServedAsync("/", member.Name);
            await cluster.StartAsync(member);
        }

        await cluster.OutlastLocksAsync();
        await WhenServedAsync("/health", "Healthy");
        Assert.Equal((1, 0), (Count("instance leads"), Count("no longer leads")));

        var leader = instances.Single(instance => instance.Log.Contains("instance leads"));
        leader.Terminate();
        Assert.Equal(0, await leader.WhenExitedAsync());
        await Eventually.Holds(() => (Count("instance leads"), Count("no longer leads")) == (2, 1), "another instance takes over");

        int Count(string text) => instances.Sum(instance => Regex.Count(instance.Log, text));

        Task WhenServedAsync(string path, string text) => Task.WhenAll(urls.Select(url => Eventually.Holds(
            async () => await (await http.GetAsync(url + path)).Content.ReadAsStringAsync() == text, $"{url}{path} returns {text}")));
    }

    [Fact]
    public async Task The_test_server_comes_with_its_package_and_ends_with_a_killed_parent()
    {
        using var http = new HttpClient();
        var parent = application.Start("server");
        await parent.WhenLoggedAsync("http://");
        var url = $"{parent.Log}/version";
        Assert.Contains("etcdserver", await http.GetStringAsync(url));
        parent.Kill();
        await Eventually.Holds(async () => await Record.ExceptionAsync(() => http.GetStringAsync(url)) is HttpRequestException, "the server ends");
    }

    public sealed class Application : IAsyncLifetime
    {
        private readonly string _directory = Directory.CreateTempSubdirectory("kv-app-").FullName;
        private readonly List<ServerProcess> _started = [];

        public async ValueTask InitializeAsync()
        {
            // Other packages come from the cache, and ours must not end up in it.
            var cache = (await Command.RunAsync("dotnet", "nuget", "locals", "global-packages", "--list")).Split(": ")[1].Trim();
            File.Copy(Path.Combine(DocsPage.Repository, "tests/EndToEnd/Client.Tests/Packages/Program.cs"), Path.Combine(_directory, "Program.cs"));
            await File.WriteAllTextAsync(Path.Combine(_directory, "App.csproj"), $"""
                <Project Sdk="Microsoft.NET.Sdk.Web">
                  <PropertyGroup>
                    <TargetFramework>net11.0</TargetFramework>
                    <ImplicitUsings>enable</ImplicitUsings>
                    <InvariantGlobalization>true</InvariantGlobalization>
                    <RestoreSources>{DocsPage.Repository}/artifacts/packages;{cache}</RestoreSources>
                    <RestorePackagesPath>obj/packages</RestorePackagesPath>
                  </PropertyGroup>
                  <ItemGroup>
                    <PackageReference Include="Kv.Client.Hosting;Kv.Testing" Version="{typeof(KvClient).Assembly.GetName().Version!.ToString(3)}" />
                  </ItemGroup>
                </Project>
                """);
            await Command.RunAsync("dotnet", "build", _directory, "-warnaserror", "--disable-build-servers");
        }

        public ValueTask DisposeAsync()
        {
            _started.ForEach(process => process.Dispose());
            Directory.Delete(_directory, recursive: true);
            return ValueTask.CompletedTask;
        }

        internal ServerProcess Start(params string[] arguments)
        {
            _started.Add(ServerProcess.Start("dotnet", [Path.Combine(_directory, "bin/Debug/net11.0/App.dll"), .. arguments]));
            return _started[^1];
        }
    }
}
