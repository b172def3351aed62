using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Harness;
using Kv.Ctl.Tests.Comparison;
using Xunit;

namespace Kv.Ctl.Tests;

/// <summary>What etcdctl 3.5 does not have.</summary>
[Collection(OneByOne.Name)]
public sealed class ExtraTests(TwoStores servers)
{
    private readonly Cli _ctl = new(servers.KvUrl);

    [Fact]
    public async Task Old_values_are_found_by_time_and_compared()
    {
        await _ctl.RunAsync("put", "extra/a", "1");
        var before = await _ctl.RevisionAsync();
        // The node records which revision was current every second.
        await Eventually.Holds(async () => (await _ctl.TryAsync("get", "extra/a", "--as-of=0s")).ExitCode == 0, "the node has recorded a revision");
        await _ctl.RunAsync("put", "extra/a", "line\n2");
        await _ctl.RunAsync("put", "extra/b", "3");
        Assert.Equal($"-extra/a\t1\n+extra/a\tline\\n2\n+extra/b\t3\n", await _ctl.RunAsync("diff", before, "--prefix=extra/"));
        Assert.Equal("", await _ctl.RunAsync("diff", before, before, "--prefix=extra/"));
        Assert.Contains("invalid time \"yesterday-ish\"", (await _ctl.TryAsync("get", "extra/a", "--as-of=yesterday-ish")).Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Changes_are_listed_with_their_comments()
    {
        await _ctl.RunAsync("put", "commented/a", "1", "--comment=first");
        await _ctl.RunAsync("del", "commented/a", "--comment=two\nlines");

        Assert.Matches(
            @"^\d+\t20\S+Z\t\ttwo\\x0alines\n  DELETE commented/a\n\d+\t\S+\t\tfirst\n  PUT commented/a\n$",
            await _ctl.RunAsync("changes", "commented/", "--prefix"));
        var newest = await _ctl.RunAsync("changes", "commented/a", "--limit=1", "--write-out=json");
        Assert.Equal("two\nlines", (string?)JsonNode.Parse(newest)!["comment"]);
    }

    [Fact]
    public async Task A_streamed_range_prints_the_same_as_a_plain_one()
    {
        var value = new string('v', 400_000);
        using var json = new JsonClient(servers.KvUrl);
        for (var i = 0; i < 12; i++)
        {
            var key = JsonClient.Base64($"streamed/{i}");
            await json.PostAsync("/v3/kv/put", $$"""{"key":"{{key}}","value":"{{value}}"}""");
        }

        foreach (var flag in new[] { "--limit=11", "--count-only", "--write-out=json" })
        {
            string[] get = ["get", "streamed/", "--prefix", flag];
            Assert.Equal(await ReadAsync(get), await ReadAsync([.. get, "--stream"]));
        }

        Assert.Equal("12\n", await _ctl.RunAsync("del", "streamed/", "--prefix"));
        var sorted = await _ctl.TryAsync("get", "a", "--stream", "--order=DESCEND");
        Assert.Contains(
            "RangeStream does not support custom sort orders", sorted.Error, StringComparison.Ordinal);

        // The lease of another test may expire in between.
        async Task<string> ReadAsync(string[] words) =>
            Regex.Replace(await _ctl.RunAsync(words), "\"revision\":[0-9]+", "");
    }

    [Fact]
    public async Task Options_lists_the_global_flags() =>
        Assert.Contains("--auth-jwt-token", await _ctl.RunAsync("options"), StringComparison.Ordinal);

    [Fact]
    public async Task Suggestions_are_commands_flags_values_and_keys()
    {
        await _ctl.RunAsync("put", "suggested/key", "1");
        Assert.StartsWith("member\tManages the members", await SuggestAsync("mem"), StringComparison.Ordinal);
        Assert.StartsWith("grant\t", await SuggestAsync("lease", "g"), StringComparison.Ordinal);
        Assert.StartsWith("--write-out\t", await SuggestAsync("get", "--wr"), StringComparison.Ordinal);
        Assert.Equal("json\n", await SuggestAsync("get", "a", "-w", "j"));
        Assert.Equal("suggested/key\n", await SuggestAsync($"--endpoints={servers.KvUrl}", "--command-timeout=1m", "get", "sugg"));
    }

    [Fact]
    [Trait("Needs", "linux")]
    public async Task Keys_and_values_may_be_any_bytes()
    {
        var ctl = $"{KvCtl.InShell} --endpoints={servers.KvUrl}";
        var line = $"{ctl} put $'k\\xff\\xc3ü😀' $'\\x80\\xfe' && {ctl} get $'k\\xff\\xc3ü😀' --hex";
        Assert.Equal("OK\n\\x6b\\xff\\xc3\\xc3\\xbc\\xf0\\x9f\\x98\\x80\n\\x80\\xfe\n", await Command.RunAsync("bash", "-c", line));
    }

    [Fact]
    public async Task A_raw_value_is_printed_without_a_line_break()
    {
        await _ctl.RunAsync("put", "raw", "1");
        Assert.Equal("1", await _ctl.RunAsync("get", "raw", "--raw"));
        var missing = await _ctl.TryAsync("get", "not raw", "--raw");
        Assert.Equal(1, missing.ExitCode);
        Assert.Contains("there is no key \"not raw\"", missing.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--help", "COMMANDS")]
    [InlineData("lease", "keep-alive")]
    [InlineData("help get", "--as-of")]
    [InlineData("--endpoints x help lease grant", "<ttl>")]
    [InlineData("--peers=x --help", "cluster-health")]
    public async Task Help_is_shown(string line, string expected)
    {
        var (code, output, error) = await InProcess.RunAsync("", line.Split(' '));
        Assert.Equal((0, ""), (code, error));
        Assert.Contains(expected, Encoding.UTF8.GetString(output), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("lease", "foo")]
    [InlineData("get", "--nothing", "a")]
    [InlineData("get", "-z", "a")]
    [InlineData("get", "a", "--limit")]
    [InlineData("nothing")]
    public async Task A_mistake_ends_with_1_and_names_the_help(params string[] arguments)
    {
        var result = await InProcess.RunAsync("", arguments);
        Assert.Equal(1, result.ExitCode);
        Assert.Contains("--help' for usage", result.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("gte a", "get")]
    [InlineData("get --limt=1 a", "--limit")]
    public async Task A_typing_error_is_corrected(string line, string meant) =>
        Assert.Contains($"; did you mean {meant}?\n", (await InProcess.RunAsync("", line.Split(' '))).Error, StringComparison.Ordinal);

    private static async Task<string> SuggestAsync(params string[] words) =>
        Encoding.UTF8.GetString((await InProcess.RunAsync("", ["__complete", .. words])).Output);
}
