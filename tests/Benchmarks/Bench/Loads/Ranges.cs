using Bench.Http2;
using Google.Protobuf;
using Kv.Common.Protos;

namespace Bench.Loads;

/// <summary>Reads all keys of a family at once, as written by <see cref="KeyFiller"/>.</summary>
internal sealed class Ranges(char family, int keys, int valueBytes) : Requests(Paths.Range)
{
    private readonly RangeRequest _range = new() { Key = Text.Key(family, 0), RangeEnd = Text.End(family) };
    private byte[]? _checked;

    public override IMessage Next(int client) => _range;

    public override void Check(int client, ReadOnlySpan<byte> answer)
    {
        // There are no writes at this time, so every response equals the first one.
        if (_checked is not null && answer.SequenceEqual(_checked))
        {
            return;
        }

        var found = RangeResponse.Parser.ParseFrom(answer).Kvs;
        Demand(found.Count == keys, $"{found.Count} of {keys} keys");
        for (var i = 0; i < keys; i++)
        {
            Demand(found[i].Key == Text.Key(family, i) && found[i].Value == Text.Value(i, valueBytes), $"key {i} without its value");
        }

        _checked = answer.ToArray();
    }
}
