using Bench.Http2;
using Google.Protobuf;
using Kv.Common.Protos;

namespace Bench.Loads;

/// <summary>Puts 256-byte values to 8-byte keys distributed over the whole key space, and verifies that all acknowledged values
/// are stored. Each put has a unique number, which determines the key and is part of the value.</summary>
internal sealed class Puts(char family, int keys) : Requests(Paths.Put)
{
    private const int PageKeys = 5_000;

    // This prime does not divide any number of keys used here, so consecutive keys are far apart, and a round uses each key once.
    private const long Step = 7_919;

    private readonly byte[] _key = Text.Key(family, 0).ToByteArray();
    private readonly byte[] _value = Text.NewValue();
    private readonly PutRequest _put = new();
    private readonly long[] _written = new long[keys];

    /// <summary>The number of puts so far.</summary>
    public long Count { get; private set; }

    public override IMessage Next(int client)
    {
        var key = ++Count * Step % keys;
        _written[key] = Count;
        Text.WriteKeyNumber(_key, key);
        Text.WriteNumber(_value, Count);
        _put.Key = UnsafeByteOperations.UnsafeWrap(_key);
        _put.Value = UnsafeByteOperations.UnsafeWrap(_value);
        return _put;
    }

    public override void Check(int client, ReadOnlySpan<byte> answer) => Demand(!answer.IsEmpty, "a put without a revision");

    /// <summary>Reads all keys, and compares them with the last acknowledged values.</summary>
    public void Verify(Poller poller, Connection connection)
    {
        for (var from = 0; from < keys; from += PageKeys)
        {
            var expected = Enumerable.Range(from, Math.Min(PageKeys, keys - from)).Where(key => _written[key] > 0).ToList();
            var request = new RangeRequest { Key = Text.Key(family, from), RangeEnd = Text.Key(family, from + PageKeys) };
            if (from + PageKeys >= keys)
            {
                request.RangeEnd = Text.End(family);
            }

            var found = BlockingCall.Ask(poller, connection, Paths.Range, request, RangeResponse.Parser).Kvs;
            Demand(found.Count == expected.Count, $"{expected.Count} keys were written, but {found.Count} found");
            for (var i = 0; i < expected.Count; i++)
            {
                Demand(
                    found[i].Key == Text.Key(family, expected[i]) && found[i].Value == Text.Value(_written[expected[i]]),
                    $"{found[i].Key.ToStringUtf8()} does not have the value that was acknowledged last");
            }
        }
    }
}
