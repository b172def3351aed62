using Kv.Core.Mvcc;

namespace Kv.Node.Storage.Values;

/// <summary>The host's side of a file that rows refer to. Its methods are safe to call while the file is being deleted.</summary>
internal interface IReadableFile : IValueFile
{
    string Path { get; }

    /// <summary>True if the file was given up, because its values have moved or were compacted.</summary>
    bool IsDeleted { get; }

    /// <returns>False if the bytes are damaged or, unless <paramref name="waits"/> is true, not in the operating system's cache.</returns>
    bool TryRead(long offset, uint crc, Span<byte> into, bool waits);

    /// <summary>Starts to read bytes that are needed soon.</summary>
    void Prefetch(long offset, int length);
}
