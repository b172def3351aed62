using System.Text.RegularExpressions;
using Harness;
using Xunit;

namespace ServerTests;

/// <summary>Runs the commands from docs/from-etcd.md unchanged, on a host that has all the addresses.</summary>
[Collection(nameof(TestHosts))]
[Trait("Tier", "system")]
public sealed class FromEtcdDocsTests : IDisposable
{
    private const int Old = 3;
    private const int Addresses = 7;

    private readonly string _directory = Directory.CreateTempSubdirectory("kv-from-etcd-").FullName;

    public void Dispose()
    {
        NodeLogs.Keep(_directory, NodeLogs.NewDirectory("page"));
        Directory.Delete(_directory, recursive: true);
    }

    [Fact]
    public async Task The_page_takes_a_cluster_from_etcd_and_back()
    {
        using var host = await TestHosts.MakeAsync(1);
        for (var i = 1; i <= Addresses; i++)
        {
            await host.TryAsync(0, "/usr/sbin/ip", "addr", "add", $"10.0.0.{i}/32", "dev", "lo");
        }

        var etcds = Enumerable.Range(1, Old).Select(i => StartEtcd(host, i)).ToArray();
        try
        {
            foreach (var etcd in etcds)
            {
                await etcd.WhenReadyAsync();
            }

            var script = Path.Combine(_directory, "page.sh");
            await File.WriteAllTextAsync(script, Script());
            var result = await host.TryAsync(0, "/usr/bin/timeout", "200", "/usr/bin/bash", script);
            Assert.True(result.ExitCode == 0, result.Output + result.Error);
            Assert.Equal("k1 k2 k3", result.Output.Trim().Split('\n')[^1]);
            foreach (var etcd in etcds)
            {
                await etcd.WhenExitedAsync();
            }
        }
        finally
        {
            Array.ForEach(etcds, etcd => etcd.Dispose());
        }
    }

    /// <summary>No member responds, and another cluster listens at etcdctl's default endpoint.</summary>
    [Fact]
    public async Task After_a_failed_step_the_next_ones_start_and_change_nothing()
    {
        using var host = await TestHosts.MakeAsync(1);
        await host.TryAsync(0, "/usr/sbin/ip", "addr", "add", "10.0.0.4/32", "dev", "lo");
        using var other = host.Start(0, Tools.KvNode, ["--data-dir", Path.Combine(_directory, "other")]);
        await other.WhenReadyAsync();
        var (before, members, steps, _) = Blocks();
        var script = Path.Combine(_directory, "page.sh");
        await File.WriteAllTextAsync(script, $"""
            cd {_directory}
            PATH={Path.GetDirectoryName(Tools.Etcd)}:{Path.GetDirectoryName(Tools.KvNode)}:$PATH
            export ETCDCTL_COMMAND_TIMEOUT=100ms
            {string.Concat(before)}
            {members[0]}
            {string.Concat(steps)}
            echo "endpoints: $ETCDCTL_ENDPOINTS"
            unset ETCDCTL_ENDPOINTS ETCDCTL_COMMAND_TIMEOUT
            etcdctl --endpoints http://127.0.0.1:2379 member list | wc -l
            """);

        var result = await host.TryAsync(0, "/usr/bin/timeout", "200", "/usr/bin/bash", script);

        Assert.Contains("--initial-cluster", result.Error, StringComparison.Ordinal);
        Assert.EndsWith("endpoints: http://10.0.0.1:2379,http://10.0.0.2:2379,http://10.0.0.3:2379\n1\n", result.Output, StringComparison.Ordinal);
    }

    private ServerProcess StartEtcd(TestHosts host, int i) => host.Start(0, Tools.Etcd,
    [
        "--name", $"e{i}", "--data-dir", Path.Combine(_directory, $"e{i}"),
        "--listen-client-urls", $"http://10.0.0.{i}:2379", "--advertise-client-urls", $"http://10.0.0.{i}:2379",
        "--listen-peer-urls", $"http://10.0.0.{i}:2380", "--initial-advertise-peer-urls", $"http://10.0.0.{i}:2380",
        "--initial-cluster", string.Join(',', Enumerable.Range(1, Old).Select(other => $"e{other}=http://10.0.0.{other}:2380")),
    ]);

    /// <summary>The commands of the page in the order of an operator who goes back once. He repeats refused commands, and leaves
    /// servers running.</summary>
    private string Script()
    {
        var (before, members, onceSteps, onceBack) = Blocks();
        var (steps, back) = (onceSteps.Select(Repeat).ToArray(), onceBack.Select(Repeat));
        return $$"""
            set -u
            cd {{_directory}}
            trap 'kill $(jobs -p); cat *.log >&2' EXIT
            PATH={{Path.GetDirectoryName(Tools.Etcd)}}:{{Path.GetDirectoryName(Tools.KvNode)}}:$PATH
            {{string.Concat(before)}}
            test -s before.db || exit
            etcdctl put app/color blue
            {{string.Join('\n', [members[0], .. steps, .. back, .. steps.SkipWhile(step => !step.Contains("member promote", StringComparison.Ordinal))])}}
            rm -r k1.kv
            {{string.Join('\n', members.SelectMany(line => (string[])[line.Replace("old=e1", "old=e4", StringComparison.Ordinal), .. steps]))}}
            etcdctl get app/color | grep blue && echo $(etcdctl member list | cut -d, -f3 | sort)
            """;
    }

    /// <summary>The commands before the first member is replaced, the variables of each member, the steps for each member, and
    /// the steps to go back.</summary>
    private static (string[] Before, string[] Members, string[] Steps, string[] Back) Blocks()
    {
        var page = File.ReadAllText(Path.Combine(DocsPage.Repository, "docs/from-etcd.md"));
        var blocks = Regex.Matches(page, @"^( *)```sh ?(\w*)\n((?:.*\n)*?)\1```", RegexOptions.Multiline)
            .Select(block => (Kind: block.Groups[2].Value, Text: block.Groups[3].Value)).ToArray();
        return (
            [.. blocks.TakeWhile(block => block.Kind != "each").Select(block => block.Text)],
            blocks.Single(block => block.Kind == "each").Text.Trim().Split('\n'),
            [.. blocks.SkipWhile(block => block.Kind != "each").Where(block => block.Kind.Length == 0).Select(block => block.Text)],
            [.. blocks.Where(block => block.Kind == "back").Select(block => block.Text)]);
    }

    /// <summary>Each command must succeed twice, as if the first response had been lost.</summary>
    private static string Repeat(string block) => Regex.IsMatch(block, "^ *(kvnode|etcd) ", RegexOptions.Multiline)
        ? $"{block.TrimEnd()} >$new.log 2>&1 &\n"
        : $"for _ in 1 2; do until {{\n{block}}}; do sleep 0.1; done; done\n";
}
