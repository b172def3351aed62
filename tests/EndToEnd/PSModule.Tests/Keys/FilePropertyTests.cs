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
    [InlineData("a.csv", false)]
    [InlineData("a.env", false)]
    [InlineData("a.jsonl", false)]
    [InlineData("folder/", false)]
    public void A_sync_after_an_export_changes_nothing(string name, bool asArray)
    {
        var path = Path.Combine(_folder, name);
        var isFolder = name.EndsWith('/');
        var exported = 0;
        for (var round = 0; round < 20; round++)
        {
            var keys = Enumerable.Range(0, 4).Select(_ => _prefix + Key(name)).Distinct().ToArray();
            var values = keys.Select(_ => string.Concat(_random.GetItems(Pieces, _random.Next(5)))).ToArray();
            _shell.Run("Remove-KvKey $a -Prefix -Force", _prefix).WithoutErrors();
            _shell.Run("0..($a.Count - 1) | % { Set-KvKey $a[$_] $b[$_] }", keys, values).WithoutErrors();

            var export = _shell.Run(
                $"Export-KvKey $a -Prefix $b -Force -AsArray:${asArray} -Delete:${isFolder}", path, _prefix);

            // Only these two formats cannot hold every text.
            if ((isFolder || name == "a.env") && export.Errors.Count > 0)
            {
                Assert.Equal("KvFormatUnfit", export.ErrorId);
                continue;
            }

            export.WithoutErrors();
            exported++;
            var sync = _shell.Run("Sync-KvKey $a $b -Delete -WhatIf", path, _prefix);
            Assert.Empty(sync.WithoutErrors().Output);
        }

        Assert.NotEqual(0, exported);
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

    private string Key(string file)
    {
        var parts = file == "a.env" ? 1 : _random.Next(1, 4);
        return string.Join('/', _random.GetItems<string>([.. Names, "0", "0", "1"], parts));
    }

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
