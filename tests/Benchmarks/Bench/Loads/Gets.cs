using Bench.Http2;
using Google.Protobuf;
using Kv.Common.Protos;

namespace Bench.Loads;

/// <summary>Reads single keys written by <see cref="KeyFiller"/>, distributed over the whole key space.</summary>
internal sealed class Gets(char family, int keys, bool isSerializable, int clients) : Requests(Paths.Range)
{
    private const long Step = 7_919;

    private readonly byte[] _key = Text.Key(family, 0).ToByteArray();
    private readonly byte[] _value = Text.NewValue();
    private readonly RangeRequest _range = new() { Serializable = isSerializable };
    private readonly long[] _asked = new long[clients];
    private long _count;

    public override IMessage Next(int client)
    {
        _asked[client] = ++_count * Step % keys;
        Text.WriteKeyNumber(_key, _asked[client]);
        _range.Key = UnsafeByteOperations.UnsafeWrap(_key);
        return _range;
    }

    public override void Check(int client, ReadOnlySpan<byte> answer)
    {
        // The value contains the number of the key, which identifies the correct response.
        Text.WriteNumber(_value, _asked[client]);
        Demand(answer.IndexOf(_value) >= 0, $"key {_asked[client]} was read without its value");
    }
}
