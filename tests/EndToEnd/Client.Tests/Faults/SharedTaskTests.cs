using System.Diagnostics;
using System.Globalization;
using System.Text.Json.Nodes;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Kv.Client.Tests.Faults;

/// <summary>The module, kvctl and a hosted service share a task, while they and the leader are killed. Each
/// script appends a line to one file when it starts and when it ends.</summary>
[Trait("Tier", "faults")]
[Trait("Runs", "alone")]
[Trait("Needs", "linux")]
public sealed class SharedTaskTests : IAsyncLifetime
{
    private const string Schedule = "*/2 * * * * *";
    private const int Occurrences = 30;

    private static readonly string[] Machines = ["pwsh", "kvctl", Environment.MachineName];

    private readonly Dictionary<string, Func<Task>> _kills = [];
    private readonly SortedDictionary<string, JsonNode> _record = new(StringComparer.Ordinal);
    private TestCluster _cluster = null!;

    private string LogPath => Path.Combine(_cluster.Directory, "scripts.log");

    private List<string[]> Lines => [.. File.ReadLines(LogPath).Select(line => line.Split(' '))];

    private List<string[]> Starts => Lines.FindAll(line => line is ["start", _, _]);

    public async ValueTask InitializeAsync()
    {
        _cluster = await TestCluster.StartAsync(3, Elections.AsShipped);
        await File.WriteAllTextAsync(LogPath, "");
    }

    public async ValueTask DisposeAsync()
    {
        await KillAllAsync();
        _cluster.Dispose();
    }

    [Fact]
    public async Task The_record_equals_what_the_scripts_wrote_down()
    {
        var down = new Queue<string>();
        foreach (var machine in Machines)
        {
            await StartAsync(machine);
        }

        for (var round = 1; Starts.Count < Occurrences; round++)
        {
            var count = Starts.Count + 3;
            await Eventually.Holds(() => Starts.Count >= count, "three more runs start");
            // Killed runners stay down until none is left, so that each gets its turns.
            var running = Starts[^1][2];
            await _kills[running]();
            _kills.Remove(running);
            down.Enqueue(running);
            if (down.Count == Machines.Length)
            {
                await StartAsync(down.Dequeue());
                await StartAsync(down.Dequeue());
            }

            if (round % 3 == 0)
            {
                await KillLeaderAsync();
            }

            await ReadRecordAsync();
        }

        await KillAllAsync();
        await Eventually.Holds(ReadRecordAsync, "no run is left");
        AssertRecordIsTrue();
    }

    private static string Show(DateTimeOffset time) =>
        time.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture);

    private void AssertRecordIsTrue()
    {
        var lines = Lines;
        Assert.Distinct(Starts.Select(start => start[1]));
        Assert.Equal(
            Machines.Order(), lines.Where(line => line[0] == "end").Select(end => end[2]).Distinct().Order());
        // No other script starts between the start and the end of a script.
        Assert.All(
            lines.Index().Where(line => line.Item[0] == "end"),
            end => Assert.Equal(["start", end.Item[1], end.Item[2]], lines[end.Index - 1]));
        Assert.All(Starts, start => Assert.Equal(start[2], (string?)_record[start[1]]["machine"]));
        foreach (var (time, run) in _record)
        {
            // A runner may die before its script starts, or after its script has ended.
            string[] possible = lines.Count(line => line[1] == time) switch
            {
                0 => ["missed", "interrupted"],
                1 => ["interrupted"],
                _ => ["succeeded", "interrupted"],
            };
            Assert.Contains((string?)run["outcome"], possible);
        }

        var outcomes = _record.Values.Select(run => (string?)run["outcome"]).ToList();
        Assert.Contains("interrupted", outcomes);
        Assert.InRange(outcomes.Count(outcome => outcome == "succeeded"), Machines.Length, Starts.Count);
        var times =
            _record.Keys.Select(time => DateTimeOffset.Parse(time, CultureInfo.InvariantCulture)).ToList();
        Assert.All(times.Zip(times.Skip(1)), pair => Assert.True(
            pair.Second - pair.First == TimeSpan.FromSeconds(2)
                || (string?)_record[Show(pair.Second)]["error"] is ['A', 'l', 'l', ..],
            $"The occurrences between {pair.First} and {pair.Second} have no state."));
    }

    /// <summary>Collects the runs, because the record keeps only the latest. Returns whether all have
    /// ended.</summary>
    private async Task<bool> ReadRecordAsync()
    {
        var json =
            await KvCtl.RunAsync($"--endpoints={_cluster.Endpoints}", "task", "history", "shared", "-w=json");
        foreach (var run in JsonNode.Parse(json)!.AsArray())
        {
            _record[(string)run!["occurrence"]!] = run;
        }

        return _record.Values.All(run => (string?)run["outcome"] != "running");
    }

    private async Task KillLeaderAsync()
    {
        var leader = await _cluster.LeaderAsync();
        leader.Kill();
        await TestCluster.LeaderAsync([.. _cluster.Nodes.Except([leader])]);
        await leader.Start().WhenReadyAsync();
    }

    private async Task KillAllAsync()
    {
        await Task.WhenAll(_kills.Values.Select(kill => kill()));
        _kills.Clear();
    }

    private async Task StartAsync(string machine) => _kills[machine] = machine switch
    {
        "pwsh" => StartProcess(machine, "dotnet", Pwsh.Arguments($$"""
            $null = Connect-KvCluster ('{{_cluster.Endpoints}}' -split ',') -WaitSec 600
            while ($true) {
                try {
                    $null = Invoke-KvTask shared -Schedule '{{Schedule}}' -TimeToLive 5 {
                        $time = $_.Occurrence.ToUniversalTime().ToString('s') + 'Z'
                        [IO.File]::AppendAllText('{{LogPath}}', "start $time pwsh`n")
                        Start-Sleep -Milliseconds 700
                        [IO.File]::AppendAllText('{{LogPath}}', "end $time pwsh`n")
                    }
                }
                catch [Kv.PowerShell.Errors.KvException] { }
                Start-Sleep -Milliseconds 300
            }
            """)),
        "kvctl" => StartProcess(machine, "sh", ["-c", $$"""
            while sleep 0.3; do
              {{KvCtl.InShell}} --endpoints={{_cluster.Endpoints}} task run shared --ttl 5 \
                --schedule '{{Schedule}}' -- sh -c 'note() { echo $1 $KV_TASK_OCCURRENCE kvctl >> "$0"; }
                  note start; sleep 0.7; note end' '{{LogPath}}' >/dev/null 2>&1
            done
            """]),
        _ => await StartServiceAsync(),
    };

    private static Func<Task> StartProcess(string machine, string program, string[] arguments)
    {
        var start = new ProcessStartInfo(program, arguments)
        {
            Environment = { ["KV_LOCK_MACHINE"] = machine },
            WorkingDirectory = DocsPage.Repository,
        };
        var process = Process.Start(start)!;
        return async () =>
        {
            using var ended = process;
            process.Kill(entireProcessTree: true);
            await process.WaitForExitAsync();
        };
    }

    private async Task<Func<Task>> StartServiceAsync()
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        var client = new KvClient($"Endpoints={_cluster.Endpoints};LockTimeToLive=5");
        builder.Services.AddSingleton(client).AddSingleton(new LoggingTask(LogPath));
        builder.Services.AddKvScheduledTask<LoggingTask>("shared", new(Schedule));
        var host = builder.Build();
        await host.StartAsync();
        return async () =>
        {
            // Like a killed process, a closed client can neither record its run nor release its lock.
            client.Dispose();
            await host.StopAsync();
            host.Dispose();
        };
    }

    private sealed class LoggingTask(string path) : IKvScheduledTask
    {
        public async Task RunAsync(KvTaskRun run, CancellationToken stop)
        {
            var subject = $"{Show(run.Occurrence)} {Environment.MachineName}\n";
            await File.AppendAllTextAsync(path, $"start {subject}", stop);
            await Task.Delay(TimeSpan.FromMilliseconds(700), stop);
            await File.AppendAllTextAsync(path, $"end {subject}", stop);
        }
    }
}
