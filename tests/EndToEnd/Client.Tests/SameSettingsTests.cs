using System.Text.Json;
using Kv.Client.Tests.Faults;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Kv.Client.Tests;

/// <summary>One ASP.NET program, which gets its settings in each way that Kv offers.</summary>
[Collection(SharedServer.Name)]
[Trait("Tier", "extended")]
public sealed class SameSettingsTests(SharedServer server) : IDisposable
{
    /// <summary>The first argument with which the test assembly runs as the program.</summary>
    internal const string Mode = "print-settings";

    private const string Base = """
        {
          // Comments are allowed.
          "Shop": {
            "Title": "Käse & \"Brot\"\nsince 1990",
            "IsOpen": true,
            "Agent": "007",
            "Version": "1.10",
            "Mail": { "Host": "test-relay", "Port": 25 },
            "Replicas": [{ "Host": "a", "Port": 1 }, { "Host": "b", "Port": 2 }]
          }
        }
        """;

    private const string Production = """
        { "Shop": { "IsOpen": false, "Discount": -0.25, "Mail": { "Host": "live-relay" } } }
        """;

    private readonly string _folder = Directory.CreateTempSubdirectory("kv-settings-").FullName;

    private static string[] Program => ["dotnet", typeof(BlockedDriver).Assembly.Location, Mode];

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task A_program_reads_the_same_settings_from_files_keys_variables_and_an_export()
    {
        var files = Directory.CreateDirectory($"{_folder}/files").FullName;
        var export = Directory.CreateDirectory($"{_folder}/export").FullName;
        var empty = Directory.CreateDirectory($"{_folder}/empty").FullName;
        await File.WriteAllTextAsync($"{files}/appsettings.json", Base);
        await File.WriteAllTextAsync($"{files}/appsettings.Production.json", Production);
        await Command.RunAsync("dotnet", Pwsh.Arguments($"""
            $null = Connect-KvCluster {server.Server.Endpoint}
            Set-Location '{files}'
            Sync-KvKey appsettings.json, appsettings.Production.json same/all/ -Delete
            Sync-KvKey appsettings.json same/base/
            Sync-KvKey appsettings.Production.json same/production/
            Export-KvKey '{export}/appsettings.json' -Prefix same/all/
            """));
        string[] exec = [.. KvCtl.Words, $"--endpoints={server.Server.Endpoint}", "exec"];

        string[] settings =
        [
            await RunAsync([.. Program, files]),
            await RunAsync([.. Program, empty, server.ConnectionString]),
            await RunAsync([.. exec, "--prefix=same/all", "--", .. Program, empty]),
            await RunAsync(
                [.. exec, "--prefix=same/base", "--prefix=same/production", "--", .. Program, empty]),
            await RunAsync([.. Program, export]),
        ];

        var expected = new Shop
        {
            Title = "Käse & \"Brot\"\nsince 1990",
            IsOpen = false,
            Agent = "007",
            Version = "1.10",
            Discount = -0.25m,
            Mail = new("live-relay", 25),
            Replicas = [new("a", 1), new("b", 2)],
        };
        Assert.All(settings, one => Assert.Equal(JsonSerializer.Serialize(expected), one));

        static Task<string> RunAsync(string[] words) => Command.RunAsync(words[0], words[1..]);
    }

    /// <param name="arguments">The folder with the settings files, and optionally a connection
    /// string.</param>
    internal static void RunApplication(string[] arguments)
    {
        var builder = WebApplication.CreateBuilder(
            new WebApplicationOptions { ContentRootPath = arguments[0], EnvironmentName = "Production" });
        builder.Logging.ClearProviders();
        if (arguments is [_, var connection])
        {
            builder.Configuration["ConnectionStrings:kv"] = connection;
            builder.AddKvConfiguration("kv", "same/all/");
        }

        builder.Services.Configure<Shop>(builder.Configuration.GetSection("Shop"));
        using var app = builder.Build();
        Console.Write(JsonSerializer.Serialize(app.Services.GetRequiredService<IOptions<Shop>>().Value));
    }

    private sealed record Address(string Host, int Port);

    private sealed class Shop
    {
        public string? Title { get; set; }

        public bool? IsOpen { get; set; }

        public string? Agent { get; set; }

        public string? Version { get; set; }

        public decimal Discount { get; set; }

        public Address? Mail { get; set; }

        public Address[] Replicas { get; set; } = [];
    }
}
