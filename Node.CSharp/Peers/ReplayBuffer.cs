namespace Kv.Node.Peers;

/// <summary>Reads a stream, and keeps its latest bytes, so that those lost with a connection can be sent
/// again. Allocates its memory as the stream grows. Not thread-safe.</summary>
/// <param name="keptBytes">Number of bytes before the end that stay available.</param>
internal sealed class ReplayBuffer(Stream source, int keptBytes)
{
    private const int ChunkBytes = 64 << 10;

    /// <summary>A ring. The additional chunks are the one that is being filled, and one for
    /// rounding.</summary>
    private readonly byte[]?[] _chunks = new byte[(keptBytes / ChunkBytes) + 2][];

    /// <summary>Number of bytes that were read from the stream.</summary>
    public long Length { get; private set; }

    public bool Has(long offset) => offset >= Math.Max(0, Length - keptBytes) && offset <= Length;

    /// <summary>Returns the bytes at an offset, which are valid until the next call; none at the
    /// end.</summary>
    public async ValueTask<ReadOnlyMemory<byte>> ReadAsync(long offset, CancellationToken token)
    {
        var chunk = _chunks[offset / ChunkBytes % _chunks.Length] ??= new byte[ChunkBytes];
        var rest = chunk.AsMemory((int)(offset % ChunkBytes));
        if (offset == Length)
        {
            Length += await source.ReadAsync(rest, token);
        }

        return rest[..(int)Math.Min(rest.Length, Length - offset)];
    }
}
