using System.Text.RegularExpressions;
using Harness;
using Xunit;

namespace ServerTests.Backups;

/// <summary>Runs the commands from docs/backups.md.</summary>
[Collection(nameof(TestHosts))]
[Trait("Tier", "system")]
public sealed partial class BackupDocsTests : IDisposable
{
    private const string Time = "2026-12-22T13:05:00Z";

    private readonly string _directory = Directory.CreateTempSubdirectory("kv-backups-page-").FullName;

    public void Dispose()
    {
        NodeLogs.Keep(_directory, NodeLogs.NewDirectory("page"));
        Directory.Delete(_directory, recursive: true);
    }

    [Fact]
    public async Task The_commands_of_the_page_work()
    {
        var page = await File.ReadAllTextAsync(Path.Combine(DocsPage.Repository, "docs/backups.md"));
        var commands = Shell().Matches(page).SelectMany(block => block.Groups[1].Value.Split('\n')).Where(line => line.Length > 0).Select(Adapt).ToArray();
        var container = string.Join(' ', Argument().Matches(page[page.IndexOf("kind: Job", StringComparison.Ordinal)..]).Select(line => line.Groups[1].Value));
        Assert.StartsWith("snapshot restore --from=s3://bucket/kv ", container, StringComparison.Ordinal);
        var restore = $"kvnode {Adapt(container)}".Replace("MEMBER", "kv-0", StringComparison.Ordinal)
            .Replace("=NOW", $"={DateTime.UtcNow:s}Z", StringComparison.Ordinal);
        var encryption = Array.FindIndex(commands, line => line.StartsWith("openssl", StringComparison.Ordinal));
        var script = Path.Combine(_directory, "page.sh");
        await File.WriteAllTextAsync(script, $$"""
            set -eux
            cd {{_directory}}
            PATH={{Path.GetDirectoryName(Tools.Etcd)}}:{{Path.GetDirectoryName(Tools.KvNode)}}:$PATH
            trap 'kill $(jobs -p) || true; wait; cat node.log >&2' EXIT
            start() { # runs a node instead of the previous one, until it has a backup with a key
              kill $(jobs -p) 2>/dev/null || true
              wait
              "$@" >>node.log 2>&1 &
              until etcdctl put app/color blue; do sleep 0.1; done
              # A backup does not contain the second in which it began.
              now=$(($(date +%s) + 1))
              until [ "$(date -d "$(curl -s http://127.0.0.1:2379/kv/backup | sed 's/.*latest":"\([^"]*\).*/\1/')" +%s)" -gt "$now" ]; do sleep 0.2; done
              time=${time:-$(date -u -d @$((now + 1)) +%FT%TZ)}
            }
            {{string.Join('\n', commands[..encryption])}}
            etcdutl snapshot restore kv.db --data-dir from-file.etcd
            kvnode snapshot restore kv.db --data-dir from-file.kv | grep -E ': revision [0-9]{10,},'
            {{restore}} | grep -E ': revision [0-9]{10,},'
            {{restore}} | grep 'already has data'
            {{string.Join('\n', commands[encryption..])}}
            """);
        using var host = await TestHosts.MakeAsync(1);

        var result = await host.TryAsync(0, "/usr/bin/timeout", "200", "/usr/bin/bash", script);

        Assert.True(result.ExitCode == 0, result.Output + result.Error);
        // If the first snapshot already contains the key, it is the only point.
        Assert.Matches(@"(?m)T[\d:]+Z( to .*, every second)?$", result.Output);
        Assert.Contains("ok: ", result.Output, StringComparison.Ordinal);
        Assert.Matches("{\"key\":\"YXBwL2NvbG9y\",.*\"value\":\"Ymx1ZQ==\",\"lease\":\"0\"}", result.Output);
    }

    private string Adapt(string command) => (command.StartsWith("kvnode --", StringComparison.Ordinal) ? "start " + command : command)
        .Replace("/mnt/backup/kv", $"{_directory}/backup/kv", StringComparison.Ordinal)
        .Replace("/mnt/backup/new", $"{_directory}/backup/new", StringComparison.Ordinal)
        .Replace("s3://bucket/kv", $"{_directory}/backup/kv", StringComparison.Ordinal)
        .Replace("/data/kv", $"{_directory}/volume/kv", StringComparison.Ordinal)
        .Replace(Time, "$time", StringComparison.Ordinal);

    [GeneratedRegex("^```sh\n((?:.*\n)*?)```", RegexOptions.Multiline)]
    private static partial Regex Shell();

    [GeneratedRegex("^            - (\\S+)$", RegexOptions.Multiline)]
    private static partial Regex Argument();
}
