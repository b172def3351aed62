using System.Buffers;
using Kv.Core.Mvcc;
using Kv.Node.Storage.Values;

namespace Kv.Node.Api.Responses;

/// <summary>The memory for the values that a response has from files. The message is built around it, and then the values are read
/// into it. The arrays are large, so that the garbage collector does not copy them.</summary>
/// <param name="bytes">Total size of these values.</param>
/// <param name="isPooled">True if nothing uses the message after the disposal.</param>
internal sealed class ResponseValues(long bytes, bool isPooled) : IDisposable
{
    private const int BlockBytes = 1 << 20;

    private readonly List<byte[]> _rented = [];
    private List<ValueTarget>? _targets = [];
    private Memory<byte> _free;
    private long _left = bytes;

    /// <summary>For responses whose values are all in memory.</summary>
    public static ResponseValues None { get; } = new(0, isPooled: false);

    /// <summary>Returns the row's value, or the memory that <see cref="LoadAsync"/> fills with it.</summary>
    public ReadOnlyMemory<byte> Of(Row row)
    {
        if (ValueCache.TryGet(row, out var value))
        {
            return value;
        }

        ArgumentOutOfRangeException.ThrowIfGreaterThan(row.ValueLength, _left);
        var into = Take(row.ValueLength);
        _left -= row.ValueLength;
        _targets!.Add(new(row, into));
        return into;
    }

    public ValueTask LoadAsync(ValueReader reader, CancellationToken token)
    {
        (var targets, _targets) = (_targets!, null);
        return reader.FillAsync(targets, token);
    }

    public void Dispose()
    {
        _rented.ForEach(static block => ArrayPool<byte>.Shared.Return(block));
        _rented.Clear();
    }

    private Memory<byte> Take(int length)
    {
        if (length > _free.Length)
        {
            // Several such values could leave much of each block unused.
            if (length > BlockBytes / 8 && _left > BlockBytes)
            {
                return GC.AllocateUninitializedArray<byte>(length);
            }

            _free = NewBlock((int)Math.Min(_left, BlockBytes));
        }

        var taken = _free[..length];
        _free = _free[length..];
        return taken;
    }

    private byte[] NewBlock(int length)
    {
        if (!isPooled)
        {
            return GC.AllocateUninitializedArray<byte>(length);
        }

        _rented.Add(ArrayPool<byte>.Shared.Rent(length));
        return _rented[^1];
    }
}
