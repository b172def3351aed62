namespace Kv.Node.Platform;

/// <summary>Fits the sizes of queues and buffers to the memory of this process.</summary>
internal static class ProcessMemory
{
    /// <summary>The limit of the heap: three quarters of a container's limit, or else all memory.</summary>
    public static long AvailableBytes { get; } = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes;

    /// <summary>Returns a size, but at most the available memory divided by
    /// <paramref name="share"/>.</summary>
    public static long Fit(long bytes, int share) => Math.Min(bytes, AvailableBytes / share);
}
