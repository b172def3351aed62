using System.Buffers;
using Microsoft.AspNetCore.Connections;

namespace Kv.Node.Net;

/// <summary>Memory for Kestrel's socket reads. Its buffers are larger than the default of 4 KiB, so that one system call reads
/// many small requests or a large part of a big one. Idle connections use no buffer.</summary>
internal sealed class TransportMemoryPool(int bytesMin = TransportMemoryPool.UsualBytes)
    : MemoryPool<byte>, IMemoryPoolFactory<byte>
{
    public const int UsualBytes = 32 * 1024;

    public override int MaxBufferSize => Shared.MaxBufferSize;

    public MemoryPool<byte> Create(MemoryPoolOptions? options = null) => this;

    public override IMemoryOwner<byte> Rent(int minBufferSize = -1) =>
        Shared.Rent(Math.Max(minBufferSize, bytesMin));

    // The pool owns no memory.
    protected override void Dispose(bool disposing)
    {
    }
}
