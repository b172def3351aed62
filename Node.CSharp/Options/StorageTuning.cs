using Kv.Node.Platform;

namespace Kv.Node.Options;

/// <summary>Advanced settings of the log and the value files. FlagTable.Tuning.cs describes them.</summary>
internal sealed record StorageTuning
{
    /// <summary>The smallest file system that suits the default sizes of files.</summary>
    private const long VolumeBytesMin = 768 << 20;

    public static StorageTuning Default { get; } = new();

    /// <summary>The defaults with <c>KVNODE_SMALL_FILES=1</c>, which treat a few megabytes like a large store.</summary>
    public static StorageTuning Small => new()
    {
        SegmentBytes = 2 << 20,
        ReplayBytes = 256 << 10,
        CatchUpStoreBytes = 256 << 10,
        CatchUpWindowBytes = 256 << 10,
        ValueFileBytes = 512 << 10,
        ValueMemoryBytes = 64 << 10,
        ValueBatchBytes = 16 << 10,
        ValueWasteBytes = 1 << 20,
        ValueReleaseInterval = TimeSpan.FromSeconds(2),
    };

    public long SegmentBytes { get; init; } = 64 << 20;

    public long ReplayBytes { get; init; } = 256 << 20;

    public long CatchUpStoreBytes { get; init; } = 256 << 20;

    public long CatchUpWindowBytes { get; init; } = 16 << 20;

    public long ValueFileBytes { get; init; } = 256 << 20;

    public long ValueMemoryBytes { get; init; } = 64 << 20;

    public long ValueBatchBytes { get; init; } = 8 << 20;

    public long ValueWasteBytes { get; init; } = 32 << 20;

    public TimeSpan ValueReleaseInterval { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>Scales the files of a node down to a small volume. Space returns only in whole files, and the
    /// reserve has to hold one of each kind.</summary>
    public static NodeOptions Fit(NodeOptions options, DiskSpace volume)
    {
        if (volume.Size is < DiskSpace.SizeMin or >= VolumeBytesMin)
        {
            return options;
        }

        var (given, step) = (options.Tuning, 1L << (int)long.Log2(volume.Size / 16));
        return options with
        {
            RecorderBytes = Math.Min(options.RecorderBytes, step),
            Tuning = given with
            {
                SegmentBytes = Math.Min(given.SegmentBytes, step),
                ValueWasteBytes = Math.Min(given.ValueWasteBytes, step / 2),
                ValueFileBytes = Math.Min(given.ValueFileBytes, step / 4),
                ValueBatchBytes = Math.Min(given.ValueBatchBytes, step / 8),
            },
        };
    }
}
