using System.Management.Automation;
using System.Text.Json.Nodes;
using Kv.Client.Tests.Faults;
using Microsoft.Extensions.Configuration;

namespace Kv.Client.Tests;

/// <summary>Random layers of settings mean the same to a sync, an application, exec and an export.</summary>
[Collection(SharedServer.Name)]
[Trait("Tier", "extended")]
[Trait("Needs", "linux")]
public sealed class SettingsLawTests(SharedServer server) : IDisposable
{
    private const int Cases = 40;
    private const string Refused = "refused";

    private readonly Random _random = new(TestSeed.Value);
    private readonly string _folder = Directory.CreateTempSubdirectory("kv-layers-").FullName;
    private readonly PowerShell _shell = ModuleDriver.Connect(new([server.Server.Endpoint]));
    private int _values;

    public void Dispose()
    {
        _shell.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    [Fact]
    public async Task After_a_sync_every_reader_gets_the_same_settings_and_those_of_the_last_file()
    {
        var successes = 0;
        for (var i = 0; i < Cases; i++)
        {
            var (prefix, stored, first, last) = ($"law{i}/", NewFile(), NewFile(), NewFile());
            Assert.True(await SyncAsync(prefix, [stored]));
            if (!await SyncAsync(prefix, [first, last], _random.Next(3) == 0 ? "-Delete" : ""))
            {
                continue;
            }

            successes++;
            var application = Application(prefix);
            var export = $"{_folder}/{i}.export.env";
            await ModuleDriver.RunAsync(_shell, $"Export-KvKey '{export}' -Prefix {prefix}");
            var exported = await Command.RunAsync("sh", "-c", "set -a; . \"$0\"; env", export);
            Assert.Equal((application, application), (await ExecAsync(prefix), OfVariables(exported)));
            var (read, stated) = (application.Split(' '), Show(last.Values).Split(' '));
            Assert.Empty(stated.Except(read));
            // Nothing may remain above or below a value, as below a flag that is now false.
            var names = read.Select(pair => pair.Split('=')[0]).ToList();
            Assert.DoesNotContain(
                names, name => names.Exists(other => other.StartsWith(name + ':', StringComparison.Ordinal)));
        }

        Assert.InRange(successes, Cases / 10, Cases - 1);
    }

    [Fact]
    public async Task An_application_and_exec_combine_prefixes_like_a_sync_combines_their_files()
    {
        var successes = 0;
        for (var i = 0; i < Cases; i++)
        {
            var (first, last) = (NewFile(), NewFile());
            string[] prefixes = [$"first{i}/", $"last{i}/"];
            Assert.True(await SyncAsync(prefixes[0], [first]) && await SyncAsync(prefixes[1], [last]));

            var application = Application(prefixes);

            Assert.Equal(application, await ExecAsync(prefixes));
            if (application != Refused && await SyncAsync($"both{i}/", [first, last]))
            {
                successes++;
                Assert.Equal(Application($"both{i}/"), application);
            }
        }

        Assert.InRange(successes, Cases / 10, Cases - 1);
    }

    /// <summary>Leaves out the variables that a program inherits.</summary>
    private static string Show(IEnumerable<KeyValuePair<string, string?>> settings)
    {
        var generated = settings.Where(one => one.Key.StartsWith("kv", StringComparison.OrdinalIgnoreCase)
            && one.Value?.StartsWith("value", StringComparison.Ordinal) == true);
        var pairs = generated.Select(one => $"{one.Key.ToUpperInvariant()}={one.Value}");
        return string.Join(' ', pairs.Order(StringComparer.Ordinal));
    }

    /// <summary>Reads variables as .NET does, but keeps two that are one setting.</summary>
    private static string OfVariables(string lines) => Show(lines.Split('\n')
        .Select(line => line.Split('=', 2))
        .Select(pair => KeyValuePair.Create(pair[0].Replace("__", ":"), pair.ElementAtOrDefault(1))));

    private string Application(params string[] prefixes)
    {
        try
        {
            using var settings = new ConfigurationManager();
            settings.AddKv(server.ConnectionString, prefixes);
            return Show(settings.AsEnumerable());
        }
        catch (InvalidDataException)
        {
            return Refused;
        }
    }

    private async Task<string> ExecAsync(params string[] prefixes)
    {
        var flags = prefixes.Select(prefix => $"--prefix={prefix}");
        var result = await KvCtl.TryAsync(
            [$"--endpoints={server.Server.Endpoint}", "exec", .. flags, "--", "env"]);
        return result.ExitCode == 0 ? OfVariables(result.Output) : Refused;
    }

    private async Task<bool> SyncAsync(string prefix, Layer[] files, string flags = "") => bool.Parse(
        await ModuleDriver.RunAsync(_shell, $$"""
            try {
                Sync-KvKey {{string.Join(',', files.Select(file => $"'{file.Path}'"))}} {{prefix}} {{flags}}
                $true
            } catch {
                if ($_.FullyQualifiedErrorId -notmatch '^Kv(Conflict|ExportInvalid)') { throw }
                $false
            }
            """));

    /// <summary>Writes a file that has each of its settings once, in a random form and spelling.</summary>
    private Layer NewFile()
    {
        var tree = Map(["Kva", "Kvb", "Kvc"], depth: 2);
        var values = Flatten(tree, "").ToList();
        var path = $"{_folder}/{_values}";
        var (extension, text) = _random.Next(6) switch
        {
            0 => (".env", string.Concat(values.Select(one => $"{one.Key.Replace(":", "__")}={one.Value}\n"))),
            1 => (".json", System.Text.Json.JsonSerializer.Serialize(values.ToDictionary())),
            _ => (".json", tree.ToJsonString()),
        };
        File.WriteAllText(path + extension, text);
        return new(path + extension, values);
    }

    private JsonObject Map(string[] names, int depth)
    {
        _random.Shuffle(names);
        return new(names.Take(_random.Next(1, 3)).Select(name => KeyValuePair.Create(
            _random.Next(10) == 0 ? name.ToUpperInvariant() : name, (JsonNode?)Value(name, depth - 1))));
    }

    /// <summary>A name has mostly the same kind of value, as in real files.</summary>
    private JsonNode Value(string name, int depth)
    {
        var kind = _random.Next(6) == 0 ? _random.Next(3) : name[^1] % 3;
        var items = Enumerable.Range(0, _random.Next(1, 4));
        return kind switch
        {
            1 when depth >= 0 => Map(["a", "b", "c"], depth),
            2 when depth >= 0 => new JsonArray([.. items.Select(_ => Value("c", depth - 1))]),
            _ => $"value{++_values}",
        };
    }

    private static IEnumerable<KeyValuePair<string, string?>> Flatten(JsonNode? node, string name) =>
        node switch
        {
            JsonObject map => map.SelectMany(one => Flatten(one.Value, $"{name}:{one.Key}")),
            JsonArray list => list.SelectMany((item, index) => Flatten(item, $"{name}:{index}")),
            _ => [new(name[1..], (string?)node)],
        };

    /// <param name="Values">The values by their names in .NET.</param>
    private sealed record Layer(string Path, List<KeyValuePair<string, string?>> Values);
}
