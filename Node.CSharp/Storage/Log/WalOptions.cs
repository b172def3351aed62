using Kv.Node.Options;

namespace Kv.Node.Storage.Log;

/// <summary>Settings of the write-ahead log. The defaults are for production; tests and simulators use small segments.</summary>
internal sealed record WalOptions
{
    /// <summary>Maximum segment size in bytes, which is preallocated. A larger record gets a segment of its own size.</summary>
    public long SegmentBytes { get; init; } = StorageTuning.Default.SegmentBytes;

    /// <summary>Maximum size of buffered records in bytes before they are written without waiting for a flush.</summary>
    public int BufferBytesMax { get; init; } = 8 << 20;

    /// <summary>Maximum number of released segments kept for reuse.</summary>
    public int ReusedMax { get; init; } = 8;

    /// <summary>In a store of this size or more, followers catch up from the log's files if possible.</summary>
    public long CatchUpStoreBytes { get; init; } = StorageTuning.Default.CatchUpStoreBytes;

    /// <summary>Such a follower receives this much at a time.</summary>
    public long CatchUpWindowBytes { get; init; } = StorageTuning.Default.CatchUpWindowBytes;

    /// <summary>Create the next segment and delete old ones in the background instead of in the call that needs it.</summary>
    public bool InBackground { get; init; } = true;

    public static WalOptions Of(StorageTuning tuning) => new()
    {
        SegmentBytes = tuning.SegmentBytes,
        CatchUpStoreBytes = tuning.CatchUpStoreBytes,
        CatchUpWindowBytes = tuning.CatchUpWindowBytes,
    };
}
