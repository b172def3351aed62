using System.Buffers.Binary;
using Kv.Core.Apply;

namespace Kv.Node.Storage.EtcdFile;

/// <summary>The blocks with the records of revisions, by their numbers.</summary>
internal sealed class ChangePairs(StoreState state) : PairSource
{
    private readonly IEnumerator<byte[]> _blocks = state.ChangeBlocks.GetEnumerator();
    private long _number;

    public override int KeyLength => sizeof(long);

    public override int ValueLength => _blocks.Current.Length;

    public override bool MoveNext()
    {
        _number++;
        return _blocks.MoveNext();
    }

    public override void WriteKey(Span<byte> into) => BinaryPrimitives.WriteInt64BigEndian(into, _number);

    public override void WriteValue(Span<byte> into) => _blocks.Current.CopyTo(into);
}
