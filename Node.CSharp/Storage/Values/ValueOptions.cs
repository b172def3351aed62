using Kv.Core.Apply;
using Kv.Core.Mvcc;
using Kv.Node.Options;
using Kv.Node.Platform;

namespace Kv.Node.Storage.Values;

/// <summary>Determines which values are moved from memory to disk. Tests use small sizes.</summary>
internal sealed record ValueOptions
{
    /// <summary>Smaller values stay in memory.</summary>
    public int LargeBytes { get; init; } = DiskValue.LargeBytes;

    /// <summary>The newest values of this total size also stay in memory. The end of the log contains the same
    /// arrays, so this costs nothing.</summary>
    public long FreshBytes { get; init; } = StorageTuning.Default.ValueMemoryBytes;

    /// <summary>Values are moved each time entries of this total size have been applied.</summary>
    public long StepBytes { get; init; } = StorageTuning.Default.ValueBatchBytes;

    /// <summary>A start loads at most this much of the committed log at once.</summary>
    public long ReplayBytes { get; init; } = StorageTuning.Default.ReplayBytes;

    public long FileBytes { get; init; } = StorageTuning.Default.ValueFileBytes;

    /// <summary>Unused space that is not worth reclaiming.</summary>
    public long WasteBytes { get; init; } = StorageTuning.Default.ValueWasteBytes;

    /// <summary>Cleaning copies and syncs this much at a time. A sync of the log may have to wait for one such slice.</summary>
    public long CleanBytes { get; init; } = 64 << 10;

    /// <summary>If values of this total size are waiting for the disk, further large ones are rejected.</summary>
    public long BacklogBytes { get; init; } =
        Math.Max(ProcessMemory.Fit(256L << 20, share: 4), ProcessMemory.AvailableBytes / 6);

    /// <summary>Minimum time between the snapshots that are taken only to free space.</summary>
    public TimeSpan ReleaseInterval { get; init; } = StorageTuning.Default.ValueReleaseInterval;

    public static ValueOptions Of(StorageTuning tuning) => new()
    {
        ReplayBytes = ProcessMemory.Fit(tuning.ReplayBytes, share: 4),
        FileBytes = tuning.ValueFileBytes,
        FreshBytes = ProcessMemory.Fit(tuning.ValueMemoryBytes, share: 16),
        StepBytes = tuning.ValueBatchBytes,
        WasteBytes = tuning.ValueWasteBytes,
        ReleaseInterval = tuning.ValueReleaseInterval,
    };

    /// <summary>The size of the next file. Space returns in whole files, so they are small in a small store.</summary>
    public long FileBytesFor(long totalBytes) => Math.Min(FileBytes, Math.Max(16 << 20, totalBytes / 16));

    /// <summary>Like <see cref="WasteBytes"/>, but larger in a store with many rows: reclaiming searches or saves all of them.</summary>
    public long WasteBytesFor(StoreState state) => Math.Max(WasteBytes, state.MemoryBytes / 4);
}
