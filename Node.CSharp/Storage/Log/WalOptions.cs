namespace Kv.Node.Storage.Log;

/// <summary>Settings of the write-ahead log. The defaults are for production; tests and simulators use small segments.</summary>
internal sealed record WalOptions
{
    /// <summary>Sizes for tests with real processes.</summary>
    public static WalOptions Small => new() { SegmentBytes = 2 << 20, CatchUpStoreBytes = 256 << 10, CatchUpWindowBytes = 256 << 10 };

    /// <summary>Maximum segment size in bytes, which is preallocated. A larger record gets a segment of its own size.</summary>
    public long SegmentBytes { get; init; } = 64 << 20;

    /// <summary>Maximum size of buffered records in bytes before they are written without waiting for a flush.</summary>
    public int BufferBytesMax { get; init; } = 8 << 20;

    /// <summary>Maximum number of released segments kept for reuse.</summary>
    public int ReusedMax { get; init; } = 8;

    /// <summary>In a store of this size or more, followers catch up from the log's files if possible.</summary>
    public long CatchUpStoreBytes { get; init; } = 256L << 20;

    /// <summary>Such a follower receives this much at a time.</summary>
    public long CatchUpWindowBytes { get; init; } = 16L << 20;

    /// <summary>Create the next segment and delete old ones in the background instead of in the call that needs it.</summary>
    public bool InBackground { get; init; } = true;
}
