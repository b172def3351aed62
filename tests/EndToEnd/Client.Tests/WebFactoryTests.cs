using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Mvc.Testing;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Program = Kv.Client.Tests.WebFactoryTests;

namespace Kv.Client.Tests;

/// <summary>Connection strings that arrive after the application has added its settings.</summary>
[Collection(SharedServer.Name)]
public sealed class WebFactoryTests(SharedServer server)
{
    private const string Setting = "ConnectionStrings:kv";

    [Fact]
    public async Task The_factory_supplies_the_connection_string_as_a_setting()
    {
        await server.Client.PutAsync("web/Color", "blue");
        #region web factory
        await using var factory = new WebApplicationFactory<Program>().WithWebHostBuilder(
            web => web.UseSetting("ConnectionStrings:kv", server.ConnectionString));
        #endregion
        using var http = factory.WithWebHostBuilder(web => web.UseContentRoot(AppContext.BaseDirectory))
            .CreateClient();
        Assert.Equal("blue blue", await http.GetStringAsync("/"));
    }

    [Fact]
    public async Task The_factory_supplies_the_connection_string_in_ConfigureAppConfiguration()
    {
        await server.Client.PutAsync("web/Color", "blue");
        await using var factory = new WebApplicationFactory<Program>().WithWebHostBuilder(web => web
            .UseContentRoot(AppContext.BaseDirectory)
            .ConfigureAppConfiguration(sources => Add(sources, server.ConnectionString)));
        using var http = factory.CreateClient();
        Assert.Equal("blue blue", await http.GetStringAsync("/"));
        await Eventually.Holds(async () => await http.GetStringAsync("/health") == "Healthy", "healthy");
    }

    [Fact]
    public async Task Settings_follow_a_connection_string_that_a_later_source_overrides()
    {
        await server.Client.PutAsync("moved/Color", "blue");
        using var relay = FaultyRelay.To(server.Server.Endpoint);
        var builder = HostingTests.CreateBuilder(TestClients.Settings($"Endpoints={relay.Url}"));
        builder.AddKvConfiguration("kv", "moved/", configure: options => options.FailoverTimeout *= 2);
        Assert.Equal("blue", builder.Configuration["Color"]);
        relay.IsCut = true;
        await server.Client.Transaction().Delete("moved/Color").Put("moved/Size", "1").CommitAsync();
        Add(builder.Configuration, server.ConnectionString);
        using var host = builder.Build();
        Assert.Equal((null, "1"), (builder.Configuration["Color"], builder.Configuration["Size"]));
        await server.Client.PutAsync("moved/Size", "2");
        await Eventually.Holds(() => builder.Configuration["Size"] == "2", "the change arrives");
    }

    [Fact]
    public async Task A_connection_string_in_the_settings_does_not_redirect_their_source()
    {
        await server.Client.PutAsync("boot/ConnectionStrings/kv", "invalid");
        var builder = HostingTests.CreateBuilder(server.ConnectionString);
        builder.AddKvConfiguration("kv", "boot/");
        using var host = builder.Build();
        Assert.Equal("invalid", builder.Configuration[Setting]);
    }

    [Fact]
    public void A_connection_string_that_never_arrives_fails_the_build()
    {
        var builder = HostingTests.CreateBuilder("");
        builder.AddKvConfiguration("kv", "web/");
        var problem = Assert.Throws<InvalidOperationException>(builder.Build);
        Assert.Contains($"{Setting} is missing", problem.Message);
    }

    [Fact]
    public async Task Optional_settings_without_a_connection_string_are_skipped()
    {
        using var log = new TestLog();
        var builder = HostingTests.CreateBuilder("");
        builder.AddKvConfiguration("kv", "web/", optional: true, Timeout.InfiniteTimeSpan);
        builder.Configuration.AddKv(connectionString: null, "web/", optional: true);
        builder.Services.AddSingleton<ILoggerFactory>(log);

        using var host = builder.Build();

        await host.StartAsync();
        Assert.Equal(HealthStatus.Healthy, (await HostingTests.CheckAsync(host)).Status);
        Assert.Contains($"Skipping the optional settings under web/, because {Setting}", log.Text);
    }

    internal static void RunApplication(string[] arguments)
    {
        var builder = WebApplication.CreateSlimBuilder(arguments);
        builder.Logging.ClearProviders();
        builder.AddKvClient("kv");
        builder.AddKvConfiguration("kv", "web/");
        var app = builder.Build();
        var color = app.Configuration["Color"];
        app.MapGet("/", async (IKvClient kv) => $"{color} {(await kv.GetAsync("web/Color"))?.Value}");
        app.MapHealthChecks("/health");
        app.Run();
    }

    private static void Add(IConfigurationBuilder sources, string connectionString) =>
        sources.AddInMemoryCollection([new(Setting, connectionString)]);
}
