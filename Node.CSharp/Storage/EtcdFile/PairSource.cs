using Kv.Node.Storage.Values;

namespace Kv.Node.Storage.EtcdFile;

/// <summary>Enumerates the pairs of a bucket once, in key order. Lengths are available without reading the data, so
/// that the file layout can be computed before writing.</summary>
internal abstract class PairSource
{
    /// <summary>Length of the current key in bytes.</summary>
    public abstract int KeyLength { get; }

    /// <summary>Length of the current value in bytes.</summary>
    public abstract int ValueLength { get; }

    /// <summary>Moves to the next pair. Returns false after the last one.</summary>
    public abstract bool MoveNext();

    /// <summary>Makes the current value available to <see cref="WriteValue"/>.</summary>
    public virtual ValueTask LoadAsync(ValueReader values, CancellationToken token) => default;

    /// <summary>Writes the key into a span of exactly its length.</summary>
    public abstract void WriteKey(Span<byte> into);

    /// <summary>Writes the value into a span of exactly its length.</summary>
    public abstract void WriteValue(Span<byte> into);
}

/// <summary>The pairs of a small bucket, stored in a list.</summary>
internal sealed class ListedPairs : PairSource
{
    private readonly List<(byte[] Key, byte[] Value)> _pairs;
    private int _at = -1;

    /// <param name="pairs">Pairs with distinct keys, in any order.</param>
    public ListedPairs(IEnumerable<(byte[] Key, byte[] Value)> pairs)
    {
        _pairs = [.. pairs];
        _pairs.Sort(static (left, right) => left.Key.AsSpan().SequenceCompareTo(right.Key));
    }

    public override int KeyLength => _pairs[_at].Key.Length;

    public override int ValueLength => _pairs[_at].Value.Length;

    public override bool MoveNext() => ++_at < _pairs.Count;

    public override void WriteKey(Span<byte> into) => _pairs[_at].Key.CopyTo(into);

    public override void WriteValue(Span<byte> into) => _pairs[_at].Value.CopyTo(into);
}
