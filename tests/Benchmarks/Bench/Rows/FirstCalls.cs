using System.Diagnostics;
using Bench.Http2;
using Bench.Loads;
using Bench.Servers;
using Google.Protobuf;
using Kv.Common.Protos;

namespace Bench.Rows;

/// <summary>The first calls of a new server, relative to the median of later calls of the same kind. There is a pause before
/// every call, which makes the disk and sleeping threads slower. The results are the ratios for a put, a transaction, a watcher,
/// a lease and a compaction.</summary>
internal sealed class FirstCalls : Experiment
{
    private const int LaterCalls = 10;

    private static readonly TimeSpan Quiet = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(60);

    private static readonly PutRequest Put = new() { Key = Text.Key('f', 0), Value = Text.Value(0) };

    /// <summary>The calls, with functions that create their requests from a counter.</summary>
    private static readonly (string Path, Func<int, IMessage> Request)[] Kinds =
    [
        (Paths.Put, static _ => Put),
        (Paths.Txn, static _ => new TxnRequest { Success = { new RequestOp { RequestPut = Put } } }),
        (Paths.Watch, static _ => new WatchRequest { CreateRequest = new WatchCreateRequest { Key = Put.Key } }),
        (Paths.LeaseGrant, static _ => new LeaseGrantRequest { TTL = 600 }),
        (Paths.Compact, static turn => new CompactionRequest { Revision = turn + 2 }),
    ];

    private readonly Contender _contender;

    public FirstCalls(Contender contender)
    {
        _contender = contender;
        // The first calls of this client are slow as well.
        Run(TimeSpan.Zero);
    }

    public override Outcome Run(TimeSpan time)
    {
        using var cluster = _contender.Fresh(1);
        using var poller = new Poller();
        var connection = poller.Connect(cluster.Members[0].Client);
        var times = Enumerable.Range(0, 1 + LaterCalls)
            .Select(turn => Kinds.Select(kind => Time(poller, connection, kind.Path, kind.Request(turn))).ToArray())
            .ToArray();
        return new Outcome([.. Kinds.Select((_, kind) =>
            times[0][kind] / Loads.Run.Quantile([.. times[1..].Select(turn => turn[kind]).Order()], 0.5))]);
    }

    public override void Dispose()
    {
    }

    /// <summary>The milliseconds until the first response.</summary>
    private static double Time(Poller poller, Connection connection, string path, IMessage request)
    {
        Thread.Sleep(Quiet);
        var call = new FirstAnswer();
        var begun = Stopwatch.GetTimestamp();
        connection.Open(call, path);
        connection.Send(call, request, isLast: path != Paths.Watch);
        poller.RunUntil(() => call.HasCome, TimeLimit);
        return Stopwatch.GetElapsedTime(begun).TotalMilliseconds;
    }

    private sealed class FirstAnswer : Call
    {
        public bool HasCome { get; private set; }

        public override void OnEnd(int status)
        {
            if (status != 0)
            {
                throw new IOException($"a call failed with gRPC status {status}");
            }
        }

        protected override void OnMessage(ReadOnlySpan<byte> message) => HasCome = true;
    }
}
