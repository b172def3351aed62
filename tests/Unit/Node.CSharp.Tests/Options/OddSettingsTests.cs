// Tries unusual values for every setting. The node must start, or explain in one line why not, and `kvnode check` must report the
// same problem.
using Kv.Common.Recovery;
using Kv.Node.Hosting;
using Kv.Node.Hosting.Commands;
using Kv.Node.Options;
using Xunit;

namespace Kv.Node.Tests.Options;

[Trait("Wine", "unsupported")]
[Trait("Tier", "extended")]
public sealed class OddSettingsTests : IDisposable
{
    private const int Seed = 23;

    /// <summary>A node that is not ready after this time is considered to hang.</summary>
    private static readonly TimeSpan TimeLimit = Eventually.TimeLimit;

    private static readonly string[] Odd =
    [
        "0", "1", "-1", "2147483647", "9223372036854775807", "1ns", "500ms", "-5s", "999999h", "true", "none", " ", "\"quoted\"", "1e3", "0x10", "a,,b", "*",
        "/nonexistent/x", "/", "http://127.0.0.1:0", "https://localhost:0", "unix:///nonexistent/s", "x=http://127.0.0.1:1", "{}", "\0", "ä\r\n",
    ];

    /// <summary>Settings that the test needs to reach the node, or that affect other parts of the machine.</summary>
    private static readonly string[] Kept =
    [
        "name", "data-dir", "wal-dir", "listen-client-urls", "advertise-client-urls", "listen-peer-urls", "initial-advertise-peer-urls", "log-outputs", "audit-log",
        "enable-log-rotation", "discovery", "discovery-srv", "discovery-token", "discovery-endpoints", "enable-distributed-tracing",
        "experimental-enable-distributed-tracing", "bcrypt-cost",
    ];

    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("kv-odd-");

    public void Dispose() => _directory.Delete(recursive: true);

    [Fact]
    public void Every_value_is_taken_or_refused_in_one_line()
    {
        foreach (var flag in FlagTable.Rows.Where(row => row.Kind != FlagKind.Control))
        {
            foreach (var value in Odd.Append(""))
            {
                _ = Load([$"--{flag.Name}={value}"]);
            }
        }
    }

    /// <summary>Each start combines as many unusual values as `kvnode check` accepts.</summary>
    [Fact]
    public async Task A_node_starts_with_what_check_lets_pass()
    {
        var random = new Random(Seed);
        var failures = new List<string>();
        foreach (var round in Enumerable.Range(0, 6))
        {
            var flags = Base(round);
            foreach (var row in FlagTable.Rows.Where(row => row.Kind != FlagKind.Control && !Kept.Contains(row.Name)))
            {
                string[] more = [.. flags, $"--{row.Name}={Odd[random.Next(Odd.Length)]}"];
                if (Load(more) is { } loaded && await PassesAsync(loaded))
                {
                    flags = more;
                }
            }

            if (await StartAsync(Load(flags)!) is { } failure)
            {
                failures.Add($"{string.Join(' ', flags)}\n{failure}");
            }
        }

        Assert.True(failures.Count == 0, string.Join("\n\n", failures));
    }

    /// <summary>Loads the options. Returns null if they are refused with a one-line error.</summary>
    private static LoadedOptions? Load(string[] arguments)
    {
        try
        {
            return OptionsLoader.Load(arguments, new Dictionary<string, string>());
        }
        catch (OptionsException refusal)
        {
            Assert.NotEmpty(refusal.Message);
            Assert.DoesNotContain('\n', refusal.Message);
            return null;
        }
    }

    private static async Task<bool> PassesAsync(LoadedOptions loaded)
    {
        await foreach (var result in NodeChecks.RunAsync(loaded.Options, new(), CancellationToken.None))
        {
            if (result.Grade == CheckGrade.Failed)
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Runs a node until it is ready.</summary>
    /// <returns>The error, or null.</returns>
    private static async Task<string?> StartAsync(LoadedOptions loaded)
    {
        using var stop = new StopSignals();
        var running = NodeHost.RunAsync(loaded, stop);
        var log = loaded.Options.LogOutputs[0];
        var isReady = false;
        using var timeLimit = new CancellationTokenSource(TimeLimit);
        while (!running.IsCompleted && !isReady && !timeLimit.IsCancellationRequested)
        {
            await Task.Delay(20);
            isReady = File.Exists(log) && (await ReadAsync(log)).Contains("ready to serve", StringComparison.Ordinal);
        }

        stop.Request();
        await running.ContinueWith(_ => { }, TaskScheduler.Default);
        return running.Exception is { } problem ? problem.ToString()
            : isReady && await running == 0 ? null
            : (await ReadAsync(log)).TrimEnd().Split('\n')[^1];
    }

    private static async Task<string> ReadAsync(string path)
    {
        await using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
        return await new StreamReader(file).ReadToEndAsync();
    }

    private string[] Base(int round) =>
    [
        "--name=n", $"--data-dir={_directory.FullName}/{round}", $"--log-outputs={_directory.FullName}/{round}.log", "--log-level=info",
        "--listen-client-urls=http://127.0.0.1:0", "--advertise-client-urls=http://127.0.0.1:1",
        "--listen-peer-urls=http://127.0.0.1:0", "--initial-advertise-peer-urls=http://127.0.0.1:1",
    ];
}
