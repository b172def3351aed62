// The commands under "check".
using System.Globalization;
using System.Net;
using Kv.Common.Protos;
using Kv.Ctl.CommandLine;
using Kv.Ctl.Connecting;
using Kv.Ctl.Output;

namespace Kv.Ctl.Commands;

/// <summary>The common part of both checks: they require an empty prefix and clean up afterwards.</summary>
internal abstract class LoadCheckCommand : CtlCommand
{
    private readonly Flag<string> _load = Flag.Text("load", "Amount of work: s(mall), m(edium), l(arge) or xl(arge).", "s");
    private readonly Flag<string> _prefix;
    private readonly Flag<bool> _compacts = Flag.Switch("auto-compact", "Compact the history afterwards.");
    private readonly Flag<bool> _defragments = Flag.Switch("auto-defrag", "Defragment the members afterwards.");

    protected LoadCheckCommand(string name, string help)
        : base(name, help, "[options]")
    {
        _prefix = Flag.NonEmptyText(
            "prefix",
            "Prefix of the keys that are written, and deleted afterwards.",
            $"/etcdctl-check-{name}/");
        Add(_load, _prefix, _compacts, _defragments);
    }

    public override IReadOnlyList<OutputFormat> Missing => [];

    /// <summary>Returns the index of the load, from 0 for small to 3 for extra large.</summary>
    protected int Load(Invocation run) => run.Get(_load) switch
    {
        "s" or "small" => 0,
        "m" or "medium" => 1,
        "l" or "large" => 2,
        "xl" or "xLarge" => 3,
        var other => throw new CtlException(ExitCode.BadFeature, $"unknown load option {other}"),
    };

    protected string Prefix(Invocation run) => run.Get(_prefix);

    /// <summary>Fails if there are keys with the prefix, which would be deleted afterwards.</summary>
    protected async Task RequireEmptyAsync(Invocation run, Connection connection)
    {
        var (key, end) = KeyRange.Of(Prefix(run), null, isPrefix: true, isFromKey: false);
        var found = await connection.ReadAsync(Rpc.Range, new RangeRequest { Key = key, RangeEnd = end, Limit = 1 });
        if (found.Kvs.Count > 0)
        {
            throw new CtlException(
                ExitCode.InvalidInput, $"prefix {GoText.Quote(Prefix(run))} has keys. Delete with '{Application.Name} del --prefix {Prefix(run)}' first");
        }
    }

    protected async Task CleanAsync(Invocation run, Connection connection)
    {
        var (key, end) = KeyRange.Of(Prefix(run), null, isPrefix: true, isFromKey: false);
        var deleted = await connection.WriteAsync(
            Rpc.DeleteRange, new DeleteRangeRequest { Key = key, RangeEnd = end }, Timeout.InfiniteTimeSpan);
        if (run.Get(_compacts))
        {
            run.Output.Line($"Compacting with revision {deleted.Header.Revision}");
            var request = new CompactionRequest { Revision = deleted.Header.Revision, Physical = true };
            await connection.WriteAsync(Rpc.Compact, request, Timeout.InfiniteTimeSpan);
            run.Output.Line($"Compacted with revision {deleted.Header.Revision}");
        }

        if (run.Get(_defragments))
        {
            foreach (var endpoint in connection.Endpoints)
            {
                run.Output.Line($"Defragmenting {GoText.Quote(endpoint.Text)}");
                using var member = await Connector.OpenAsync(connection.Settings with { Endpoints = [endpoint.Text] });
                await member.WriteAsync(Rpc.Defragment, new DefragmentRequest(), Timeout.InfiniteTimeSpan);
                run.Output.Line($"Defragmented {GoText.Quote(endpoint.Text)}");
            }
        }
    }

    /// <summary>Prints the errors of a run, and returns whether there were none.</summary>
    protected static bool HasNoErrors(Invocation run, LoadRun load)
    {
        if (load.Errors.Count == 0)
        {
            return true;
        }

        run.Output.Line("FAIL: too many errors");
        run.Output.Lines(load.Errors.Select(error => $"FAIL: ERROR({error.Key}) -> {error.Value}"));
        return false;
    }
}

internal sealed class CheckPerfCommand() : LoadCheckCommand("perf", "Checks whether the cluster sustains a rate of writes for a minute.")
{
    private const int KeySize = 256;
    private const int ValueSize = 1024;
    private const double SlowestMax = 0.5;
    private const double DeviationMax = 0.1;
    private static readonly TimeSpan Duration = TimeSpan.FromSeconds(60);
    private static readonly (int Rate, int Clients)[] Loads = [(150, 50), (1000, 200), (8000, 500), (15000, 1000)];

    public override async Task RunAsync(Invocation run)
    {
        var (rate, count) = Loads[Load(run)];
        var clients = await LoadRun.ConnectAsync(await run.SettingsAsync(), count);
        await RequireEmptyAsync(run, clients[0]);
        using var signal = new StopSignal();
        using var end = CancellationTokenSource.CreateLinkedTokenSource(signal.Token);
        end.CancelAfter(Duration);
        var load = new LoadRun(clients, Prefix(run), KeySize, ValueSize);
        await load.RunAsync(long.MaxValue, rate, end.Token);
        await CleanAsync(run, clients[0]);

        var isGood = HasNoErrors(run, load);
        isGood &= Judge(run, load.PerSecond / rate > 0.9, $"PASS: Throughput is {(int)load.PerSecond + 1} writes/s", $"FAIL: Throughput too low: {(int)load.PerSecond + 1} writes/s");
        isGood &= Judge(run, load.Slowest <= SlowestMax, $"PASS: Slowest request took {load.Slowest:0.000000}s", $"Slowest request took too long: {load.Slowest:0.000000}s");
        isGood &= Judge(run, load.Deviation <= DeviationMax, $"PASS: Stddev is {load.Deviation:0.000000}s", $"Stddev too high: {load.Deviation:0.000000}s");
        run.Output.Line(isGood ? "PASS" : "FAIL", isGood ? Color.Green : Color.Red);
        if (!isGood)
        {
            run.Output.Flush();
            throw new CtlException(ExitCode.Error, "");
        }
    }

    private static bool Judge(Invocation run, bool isGood, string pass, string fail)
    {
        run.Output.Line(isGood ? pass : fail);
        return isGood;
    }
}

internal sealed class CheckDatascaleCommand() : LoadCheckCommand("datascale", "Measures how much memory of a member a number of keys takes.")
{
    private const int PairSize = 1024;
    private const int Megabyte = 1024 * 1024;
    private static readonly (long Pairs, int Clients)[] Loads = [(10_000, 50), (100_000, 200), (1_000_000, 500), (3_000_000, 1000)];

    public override async Task RunAsync(Invocation run)
    {
        var (pairs, count) = Loads[Load(run)];
        var settings = await run.SettingsAsync();
        await Connector.FindClusterAsync(settings);
        var clients = await LoadRun.ConnectAsync(settings with { Endpoints = [settings.Endpoints[0]] }, count);
        await RequireEmptyAsync(run, clients[0]);
        var http = new HttpApi(settings);
        var before = await MemoryAsync(http, clients[0].Endpoints[0]);
        run.Output.Line($"Start data scale check for work load [{pairs} key-value pairs, {PairSize} bytes per key-value, {count} concurrent clients].");
        run.Output.Flush();
        using var signal = new StopSignal();
        var load = new LoadRun(clients, Prefix(run), PairSize / 2, PairSize / 2);
        await load.RunAsync(pairs, 0, signal.Token);
        var after = await MemoryAsync(http, clients[0].Endpoints[0]);
        await CleanAsync(run, clients[0]);
        if (signal.Token.IsCancellationRequested)
        {
            throw new CtlException(ExitCode.Error, "interrupted");
        }

        if (!HasNoErrors(run, load))
        {
            run.Output.Flush();
            throw new CtlException(ExitCode.Error, "");
        }

        run.Output.Line($"PASS: Approximate system memory used : {(after - before) / Megabyte:0.00} MB.");
    }

    /// <summary>Reads the memory of a member from its metrics.</summary>
    private static async Task<double> MemoryAsync(HttpApi http, Endpoint endpoint)
    {
        var (status, body) = await http.GetAsync(endpoint, "/metrics");
        var line = body.Split('\n').FirstOrDefault(line => line.StartsWith("process_resident_memory_bytes ", StringComparison.Ordinal));
        return status == HttpStatusCode.OK && line is not null
            ? double.Parse(line.Split(' ')[1], CultureInfo.InvariantCulture)
            : throw new CtlException(ExitCode.Error, $"{endpoint.Text} has no metric process_resident_memory_bytes");
    }
}
