using Bench.Http2;
using Google.Protobuf;
using Kv.Common.Protos;

namespace Bench.Loads;

/// <summary>Writes the keys 0 to COUNT of a family before a measurement, once or several times, with their numbers as values. It
/// uses large transactions, since only the result matters.</summary>
internal sealed class KeyFiller(char family, int count, int valueBytes, long lease) : Requests(Paths.Txn)
{
    // Fits in one frame and in the server's initial window.
    private const int RequestBytes = 12_000;

    private readonly int _batch = Math.Min(100, RequestBytes / (valueBytes + 40));
    private long _next;

    public static void Fill(Poller poller, Connection[] connections, char family, int count, int valueBytes = Text.ValueBytes, int times = 1, long lease = 0)
    {
        var filling = new KeyFiller(family, count, valueBytes, lease);
        var requests = (count + filling._batch - 1) / filling._batch * (long)times;
        new ClosedLoop(poller, connections, 2, filling).Run(new Samples(), TimeSpan.FromMinutes(5), requests);
    }

    public override IMessage Next(int client)
    {
        var txn = new TxnRequest();
        var from = _next;
        _next = Math.Min(from + _batch, count);
        for (var number = from; number < _next; number++)
        {
            txn.Success.Add(new RequestOp
            {
                RequestPut = new PutRequest { Key = Text.Key(family, number), Value = Text.Value(number, valueBytes), Lease = lease },
            });
        }

        _next = _next == count ? 0 : _next;
        return txn;
    }

    public override void Check(int client, ReadOnlySpan<byte> answer) =>
        Demand(TxnResponse.Parser.ParseFrom(answer).Succeeded, "a transaction without conditions did not succeed");
}
