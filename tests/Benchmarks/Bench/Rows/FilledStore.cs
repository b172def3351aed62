using System.Diagnostics;
using Bench.Http2;
using Bench.Loads;
using Bench.Servers;
using Kv.Common.Protos;

namespace Bench.Rows;

/// <summary>A server with many keys. The results are its memory while they are written, afterwards, and after a restart, its disk
/// usage, all in megabytes, and the seconds from its start until it is ready.</summary>
internal sealed class FilledStore : Experiment
{
    private const char Family = 'k';

    private static readonly TimeSpan Rest = TimeSpan.FromSeconds(5);

    private readonly Cluster _cluster;
    private readonly int _keys;
    private readonly double _peak;
    private readonly double _written;

    public FilledStore(Cluster cluster, int keys, int valueBytes)
    {
        (_cluster, _keys) = (cluster, keys);
        using (var poller = new Poller())
        {
            KeyFiller.Fill(poller, [.. Enumerable.Range(0, 4).Select(_ => poller.Connect(Server.Client))], Family, keys, valueBytes);
        }

        _peak = Server.Process.PeakBytes / 1e6;
        Thread.Sleep(Rest);
        _written = Server.Process.ResidentBytes / 1e6;
    }

    private Server Server => _cluster.Members[0];

    public override Outcome Run(TimeSpan time)
    {
        Server.Stop();
        var disk = Server.DiskBytes / 1e6;
        var from = Stopwatch.GetTimestamp();
        Server.Start();
        Server.WaitUntilReady();
        var start = Stopwatch.GetElapsedTime(from).TotalSeconds;
        CountKeys();
        Thread.Sleep(Rest);
        return new Outcome([_peak, _written, Server.Process.ResidentBytes / 1e6, disk, start]);
    }

    public override void Dispose() => _cluster.Dispose();

    private void CountKeys()
    {
        using var poller = new Poller();
        var all = new RangeRequest { Key = Text.Key(Family, 0), RangeEnd = Text.End(Family), CountOnly = true };
        var count = BlockingCall.Ask(poller, poller.Connect(Server.Client), Paths.Range, all, RangeResponse.Parser).Count;
        if (count != _keys)
        {
            throw new InvalidDataException($"only {count} of {_keys} keys exist after a restart");
        }
    }
}
