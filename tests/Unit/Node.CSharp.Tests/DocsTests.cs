// Checks the parts of docs/ that are generated from the node's tables.
using System.Reflection;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using Kv.Common.Protos;
using Kv.Common.Protos.Elections;
using Kv.Common.Protos.Health;
using Kv.Common.Protos.Locks;
using Kv.Node.Api.Auth;
using Kv.Node.Api.Grpc;
using Kv.Node.Api.Json;
using Kv.Node.Diagnostics;
using Kv.Node.Hosting;
using Kv.Node.Options;
using Kv.Node.Protocol;
using Kv.Node.Tests.Http;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Xunit;
using static Harness.DocsPage;

namespace Kv.Node.Tests;

public sealed class DocsTests
{
    [Fact]
    public void The_index_lists_every_page()
    {
        var docs = Path.Combine(Repository, "docs");
        var pages = Directory.GetFiles(docs, "*.md", SearchOption.AllDirectories).Select(page => Path.GetRelativePath(docs, page).Replace('\\', '/'));
        Assert.All(pages.Except(["README.md"]), page => Assert.Contains($"]({page})", File.ReadAllText(Path.Combine(docs, "README.md")), StringComparison.Ordinal));
    }

    [Fact]
    public void Links_lead_to_files_and_headings()
    {
        var pages = Directory.GetFiles(Path.Combine(Repository, "docs"), "*.md", SearchOption.AllDirectories)
            .Concat(Directory.GetFiles(Repository, "*.md"))
            .ToDictionary(path => path, path => Regex.Replace(File.ReadAllText(path), "^```.*?^```", "", RegexOptions.Multiline | RegexOptions.Singleline));
        foreach (var (page, text) in pages)
        {
            foreach (var link in Regex.Matches(text, @"\]\((?!http)([^)#]*)#?([^)]*)\)").Select(match => match.Groups))
            {
                var target = Path.GetFullPath(Path.Combine(Path.GetDirectoryName(page)!, link[1].Value.Length > 0 ? link[1].Value : page));
                Assert.True(File.Exists(target), $"{page}: {link[0]}");
                Assert.True(link[2].Length == 0 || Headings(pages[target]).Contains(link[2].Value), $"{page}: {link[0]}");
            }
        }

        // Converts headings to anchors like GitHub.
        static IEnumerable<string> Headings(string text) => Regex.Matches(text, "^#+ (.*)$", RegexOptions.Multiline)
            .Select(match => Regex.Replace(match.Groups[1].Value.ToLowerInvariant(), @"[^\w\- ]", "").Replace(' ', '-'));
    }

    [Fact]
    public void Alerts_are_documented_and_use_existing_metrics()
    {
        var rules = File.ReadAllText(Path.Combine(Repository, "deploy/alerts.yaml"));
        var page = File.ReadAllText(Path.Combine(Repository, "docs/monitoring.md"));
        var names = Regex.Matches(rules, @"\b(Kv|etcd_|kv_|process_)\w+?(?=(_bucket)?\b)");
        Assert.NotEmpty(names);
        Assert.All(names, name => Assert.Contains($"| `{name.Value}` |", page, StringComparison.Ordinal));
    }

    [Fact]
    public void The_licences_of_all_libraries_that_are_shipped_are_there()
    {
        using var node = JsonDocument.Parse(File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "kvnode.deps.json")));
        var libraries = node.RootElement.GetProperty("libraries").EnumerateObject()
            .Where(library => library.Value.GetProperty("type").GetString() == "package").Select(library => library.Name.Split('/')[0])
            .Concat(Directory.GetFiles(Path.Combine(Repository, "Node.CSharp/Console/Web/lib"), "*.js")
                .Select(path => Path.GetFileName(path).Split('.')[0]))
            .Concat(References("PSModule.csproj")).Concat(References("Formats/Formats.csproj"))
            .Concat(References("Json.props"));
        var notices = File.ReadLines(Path.Combine(Repository, "THIRD-PARTY-NOTICES.txt")).Select(line => line.Split(' ')[0]).ToHashSet();
        Assert.Empty(libraries.Except(notices));

        static IEnumerable<string> References(string project) => Regex
            .Matches(File.ReadAllText(Path.Combine(Repository, "PSModule", project)), "PackageReference Include=\"([^\"]*)\"(?! PrivateAssets)")
            .Select(reference => reference.Groups[1].Value);
    }

    [Fact]
    public void Flags()
    {
        var current = FlagTable.Rows.Where(flag => !IsFormerName(flag.Name)).ToList();
        var groups = current
            .Where(flag => flag.Kind != FlagKind.Legacy && flag.NoEffect is null)
            .GroupBy(flag => flag.Group).OrderBy(group => group.Key)
            .Select(group => $"### {group.Key}\n\n" + Table(
                ["flag", "default", "meaning"],
                group.Select(flag => new[]
                {
                    Code($"--{flag.Name} {flag.Placeholder}".Trim()),
                    Code(flag.DefaultText),
                    flag.Help,
                })));
        var withoutEffect = Table(
            ["flag", "why"],
            current.Where(flag => flag.NoEffect is not null)
                .GroupBy(flag => flag.NoEffect!, flag => Code("--" + flag.Name))
                .Select(reason => new[] { string.Join(", ", reason), reason.Key }));
        HasPart("configuration.md", "flags", string.Join('\n', groups));
        HasPart("configuration.md", "flags without effect", withoutEffect);

        // etcd before 3.6 has these names.
        static bool IsFormerName(string flag) =>
            flag.StartsWith("experimental-", StringComparison.Ordinal) && FlagTable.Find(flag["experimental-".Length..]) is not null;
    }

    [Fact]
    public async Task Calls()
    {
        await using var node = await RunningNode.StartAsync();
        var builder = WebApplication.CreateSlimBuilder();
        builder.Services.AddClientApi(node.Engine);
        await using var app = builder.Build();
        var rpcs = app.Services.GetRequiredService<RpcCatalog>().All.Select(static rpc => rpc.Info)
            .Concat(app.Services.GetRequiredService<StreamCatalog>().All.Select(static rpc => rpc.Info))
            .ToList();

        HasPart("api.md", "calls", Table(
            ["gRPC", "JSON", "who may call"],
            rpcs.GroupBy(static rpc => rpc.Service).SelectMany(static service => service).Select(rpc => new[]
            {
                Code(rpc.Name),
                string.Join(", ", rpc.JsonPaths.Select(Code)),
                rpc.Access switch
                {
                    AccessRule.Open => "anyone",
                    AccessRule.User => "every user",
                    AccessRule.Audit => "root and auditors",
                    AccessRule.Root => "root",
                    _ => "by permission",
                },
            })));
        Assert.Equal(
            DeclaredMethods().Order(StringComparer.Ordinal),
            rpcs.Select(static rpc => rpc.Name).Order(StringComparer.Ordinal));
    }

    /// <summary>The methods declared in the protocol files.</summary>
    private static IEnumerable<string> DeclaredMethods() =>
        new[] { KV.Descriptor.File, V3LockReflection.Descriptor, V3ElectionReflection.Descriptor, HealthReflection.Descriptor }
            .Append(Common.Protos.Changes.ChangesReflection.Descriptor)
            .Append(Common.Protos.Secrets.SecretsReflection.Descriptor)
            .Append(Common.Protos.Security.SecurityReflection.Descriptor)
            .SelectMany(static file => file.Services)
            .SelectMany(static service => service.Methods)
            .Select(static method => $"{method.Service.FullName}/{method.Name}");

    [Fact]
    public async Task Every_path_on_the_page_is_served()
    {
        await using var node = await RunningNode.StartAsync(configure: options => options with { EnableV2 = true });
        var clientPort = File.ReadAllText(Path.Combine(Repository, "docs/api.md")).Split("\n## Peer port")[0];
        var paths = Regex.Matches(clientPort, "`(?:GET )?(/[^` …]+)[`…]").Select(match => match.Groups[1].Value).ToArray();
        Assert.Contains("/health", paths);
        foreach (var path in paths.Where(path => !path.StartsWith("/v3", StringComparison.Ordinal)))
        {
            Assert.False((await node.GetAsync(path)).Body.StartsWith("404", StringComparison.Ordinal), path);
        }
    }

    [Fact]
    public async Task Metrics()
    {
        // The metrics of HTTP endpoints belong to the process, all others to a node.
        await using var node = await RunningNode.StartAsync(configure: options => options with { Metrics = "extensive" });
        using var text = new MemoryStream();
        await node.Engine.Context.Metrics.ExportAsync(text, CancellationToken.None);
        await Prometheus.Metrics.DefaultRegistry.CollectAndExportAsTextAsync(text);
        var metrics = Regex.Matches(Encoding.UTF8.GetString(text.ToArray()), "^# HELP (\\S+) (.*)\n# TYPE \\S+ (\\S+)", RegexOptions.Multiline)
            .Select(match => (Name: match.Groups[1].Value, Help: match.Groups[2].Value, Type: match.Groups[3].Value))
            .DistinctBy(metric => metric.Name)
            .Where(metric => IsOwn(metric.Name))
            .OrderBy(metric => metric.Name, StringComparer.Ordinal);
        HasPart("monitoring.md", "metrics", Table(
            ["metric", "type", "meaning"], metrics.Select(metric => new[] { Code(metric.Name), metric.Type, metric.Help })));

        // Other metrics belong to libraries, and depend on what this process has tested before.
        static bool IsOwn(string name) =>
            Regex.IsMatch(name, "^(etcd|grpc|kv|os|process|promhttp)_") && !Regex.IsMatch(name, "^process_(num_threads|open_handles|private_memory_bytes|working_set_bytes)$");
    }

    [Fact]
    public void Log_events() => HasPart("logging.md", "log events", Table(
        ["event", "level", "message"],
        typeof(LogLevels).Assembly.GetTypes()
            .SelectMany(type => type.GetMethods(BindingFlags.Static | BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly))
            .Select(method => method.GetCustomAttribute<LoggerMessageAttribute>())
            .OfType<LoggerMessageAttribute>()
            .Where(message => message.Level >= LogLevel.Warning && !Regex.IsMatch(message.Message, @"^\{\w+\}$"))
            .OrderBy(message => message.EventId)
            .Select(message => new[] { $"{message.EventId}", LogLevels.NameOf(message.Level), message.Message })));

    [Fact]
    public void Errors()
    {
        var statuses = typeof(EtcdErrors).GetProperties(BindingFlags.Public | BindingFlags.Static)
            .Select(property => (EtcdException)property.GetValue(null)!)
            .OrderBy(error => error.Message, StringComparer.Ordinal)
            .GroupBy(error => error.Code, error => $"- {Code(error.Message)}\n")
            .OrderBy(status => status.Key)
            .Select(status =>
                $"### {status.Key} (HTTP {JsonErrors.HttpStatus(status.Key)})\n\n{string.Concat(status)}");
        HasPart("errors.md", "errors of the node", string.Join('\n', statuses));
    }
}
