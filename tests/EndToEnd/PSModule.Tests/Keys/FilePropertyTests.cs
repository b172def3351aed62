// Tests random files against a model of layers, and random keys in a round trip through each format.

using System.Text.Json.Nodes;
using Harness;
using PSModule.Tests.Hosting;

namespace PSModule.Tests.Keys;

[Collection(NodeFixture.Name)]
public sealed class FilePropertyTests(NodeFixture nodes) : IDisposable
{
    private static readonly string[] Names = ["a", "ab", "b", "c.d"];

    private static readonly string[] Pieces =
        [.. "a1 #'\"\\${`\n\r\t,=-~ä".Select(character => $"{character}"), ": ", "null"];

    /// <summary>Values that a format may take for another type, or for syntax.</summary>
    private static readonly string[] Words =
    [
        "true", "false", "False", "0", "-0", "007", "-12", "1.10", "0.5", "1e3", "0.0000001", "10MB",
        "9007199254740993", "0.1234567890123456789", "a\r\nb", "\u2019\u201C\n", "\u2018", "$(a)\t", "a\0",
    ];

    private readonly Random _random = new(TestSeed.Value);
    private readonly Shell _shell = nodes.Connect();
    private readonly string _folder = Directory.CreateDirectory(TestPaths.NewFolder()).FullName;
    private readonly string _prefix = $"{Guid.NewGuid():N}/";

    public void Dispose()
    {
        _shell.Run("Remove-KvKey $a -Prefix -Force", _prefix);
        _shell.Dispose();
    }

    [Fact]
    public void Layers_combine_like_a_JSON_merge_patch()
    {
        for (var round = 0; round < 100; round++)
        {
            JsonNode? model = null;
            List<string> paths = [];
            for (var count = _random.Next(1, 4); paths.Count < count;)
            {
                var layer = Map(depth: 3);
                paths.Add(Path.Combine(_folder, $"{paths.Count}.{Pick(["json", "yaml"])}"));
                File.WriteAllText(paths[^1], layer.ToJsonString());
                model = Merge(model, layer);
            }

            const string Script = "Sync-KvKey $a $b -WhatIf | % { $_.Key + '=' + $_.After.Value }";
            var keys = _shell.Run(Script, paths.ToArray(), _prefix).WithoutErrors().As<string>();
            Assert.Equal(Flatten(model, _prefix.TrimEnd('/')).Order(), keys.Order());
        }
    }

    [Theory]
    [InlineData("a.json", false)]
    [InlineData("a.json", true)]
    [InlineData("a.yaml", false)]
    [InlineData("a.yaml", true)]
    [InlineData("a.toml", false)]
    [InlineData("a.toml", true)]
    [InlineData("a.psd1", false)]
    [InlineData("a.psd1", true)]
    [InlineData("a.csv", false)]
    [InlineData("a.env", false)]
    [InlineData("a.jsonl", false)]
    [InlineData("folder/", false)]
    public void An_export_fails_or_imports_to_the_same_keys(string name, bool asArray)
    {
        var path = Path.Combine(_folder, name);
        var isFolder = name.EndsWith('/');
        var exported = 0;
        for (var round = 0; round < 60; round++)
        {
            var keys = Enumerable.Range(0, 4).Select(_ => _prefix + Key()).Distinct().ToArray();
            var values = keys.Select(_ => Value()).ToArray();
            _shell.Run("Remove-KvKey $a -Prefix -Force", _prefix).WithoutErrors();
            _shell.Run("0..($a.Count - 1) | % { Set-KvKey $a[$_] $b[$_] }", keys, values).WithoutErrors();

            var export = _shell.Run(
                $"Export-KvKey $a -Prefix $b -Force -AsArray:${asArray} -Delete:${isFolder}", path, _prefix);

            // Only these formats cannot hold every name and text.
            if (name is "folder/" or "a.env" or "a.csv" or "a.psd1" && export.Errors.Count > 0)
            {
                Assert.Equal("KvFormatUnfit", export.ErrorId);
                continue;
            }

            export.WithoutErrors();
            exported++;
            var sync = _shell.Run("Sync-KvKey $a $b -Delete -WhatIf", path, _prefix);
            Assert.Empty(sync.WithoutErrors().Output);
            _shell.Run("Remove-KvKey $b -Prefix -Force", path, _prefix).WithoutErrors();
            var import = name == "a.jsonl" ? "Import-KvKey $a" : "Import-KvKey $a -Prefix $b";
            var imported = _shell.Run(
                $"$null = {import}; Get-KvKey $b -Prefix | % {{ $_.Key + '=' + $_.Value }}", path, _prefix);
            Assert.Equal(
                keys.Zip(values, (key, value) => $"{key}={value}").Order(StringComparer.Ordinal),
                imported.WithoutErrors().As<string>().Order(StringComparer.Ordinal));
        }

        Assert.InRange(exported, 10, int.MaxValue);
    }

    private static JsonNode? Merge(JsonNode? earlier, JsonNode? later)
    {
        if (later is not JsonObject patch)
        {
            return later?.DeepClone();
        }

        var merged = earlier?.DeepClone() as JsonObject ?? [];
        foreach (var (name, value) in patch)
        {
            merged[name] = Merge(merged[name], value);
        }

        return merged;
    }

    private static IEnumerable<string> Flatten(JsonNode? node, string key) => node switch
    {
        null => [],
        JsonObject map => map.SelectMany(entry => Flatten(entry.Value, $"{key}/{entry.Key}")),
        JsonArray list => list.SelectMany((item, index) => Flatten(item, $"{key}/{index}")),
        _ => [$"{key}={node}"],
    };

    private string Pick(string[] choices) => choices[_random.Next(choices.Length)];

    private string Key() => string.Join(
        '/', _random.GetItems<string>([.. Names, "A", "a__b", "0", "0", "1"], _random.Next(1, 4)));

    private string Value() =>
        _random.Next(2) == 0 ? Pick(Words) : string.Concat(_random.GetItems(Pieces, _random.Next(5)));

    private JsonObject Map(int depth) =>
        new(Names.Where(_ => _random.Next(2) == 0).ToDictionary(name => name, _ => Node(depth - 1)));

    private JsonNode? Node(int depth) => _random.Next(depth > 0 ? 7 : 3) switch
    {
        0 => null,
        1 or 2 => JsonValue.Create(_random.Next(100)),
        3 or 4 => new JsonArray([.. Enumerable.Range(0, _random.Next(4)).Select(_ => Node(depth - 1))]),
        _ => Map(depth),
    };
}
