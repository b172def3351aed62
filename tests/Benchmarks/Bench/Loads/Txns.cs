using Bench.Http2;
using Google.Protobuf;
using Kv.Common.Protos;

namespace Bench.Loads;

/// <summary>Transactions that put a key if its revision has not changed. Each client uses its own key.</summary>
internal sealed class Txns : Requests
{
    private readonly TxnRequest[] _txns;

    public Txns(char family, int clients)
        : base(Paths.Txn) =>
        _txns = [.. Enumerable.Range(0, clients).Select(client => Txn(Text.Key(family, client), Text.Value(client)))];

    public override IMessage Next(int client) => _txns[client];

    public override void Check(int client, ReadOnlySpan<byte> answer)
    {
        var response = TxnResponse.Parser.ParseFrom(answer);
        Demand(response.Succeeded, "a key was changed by another client");
        var compare = _txns[client].Compare[0];
        compare.Result = Compare.Types.CompareResult.Equal;
        compare.ModRevision = response.Header.Revision;
    }

    // The first transaction of a client accepts any revision, since the client does not know it yet.
    private static TxnRequest Txn(ByteString key, ByteString value) => new()
    {
        Compare =
        {
            new Compare
            {
                Key = key,
                Target = Compare.Types.CompareTarget.Mod,
                Result = Compare.Types.CompareResult.Greater,
                ModRevision = -1,
            },
        },
        Success = { new RequestOp { RequestPut = new PutRequest { Key = key, Value = value } } },
    };
}
