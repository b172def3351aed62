using Kv.Node.Options;

namespace Kv.Node.Api.Watch;

/// <summary>Limits of watch streams.</summary>
internal sealed record WatchSettings
{
    private static readonly TimeSpan ProgressFloor = TimeSpan.FromMilliseconds(100);

    private readonly TimeSpan _progressInterval = TimeSpan.FromMinutes(10);

    public static WatchSettings Of(NodeOptions options)
    {
        var settings = new WatchSettings { FragmentBytes = options.MaxRequestBytes };
        return options.WatchProgressNotifyInterval > TimeSpan.Zero
            ? settings with { ProgressInterval = options.WatchProgressNotifyInterval }
            : settings;
    }

    /// <summary>Time between progress notifications. As in etcd, at least 100 ms.</summary>
    public TimeSpan ProgressInterval
    {
        get => _progressInterval;
        init => _progressInterval = value < ProgressFloor ? ProgressFloor : value;
    }

    /// <summary>Maximum number of changes queued in a stream. Above it, watchers read the history instead, which limits the
    /// memory used for a slow client.</summary>
    public int PendingRowsMax { get; init; } = 4096;

    /// <summary>Maximum bytes of keys and values queued in a stream. After a compaction, only the queue keeps them in
    /// memory.</summary>
    public long PendingBytesMax { get; init; } = 16 << 20;

    /// <summary>While all streams together have queued more, each is limited to <see cref="CrowdedBytesMax"/>.</summary>
    public long QueuedBytesMax { get; init; } = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 16;

    public long CrowdedBytesMax { get; init; } = 256 << 10;

    /// <summary>The limit of <see cref="WatcherMemory"/>.</summary>
    public long WatcherBytesMax { get; init; } = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 4;

    /// <summary>Maximum number of changes that one slice of history may queue, counted for each lagging watcher.</summary>
    public int LaggingRowsMax { get; init; } = 65_536;

    /// <summary>Number of changes read from the history at once, which takes less than a millisecond.</summary>
    public int SliceRows { get; init; } = 1024;

    /// <summary>With up to this many watchers, the applier's thread routes a few changes itself.</summary>
    public int DirectWatchersMax { get; init; } = 128;

    /// <summary>Approximate maximum size of a response that combines several revisions.</summary>
    public int ResponseBytes { get; init; } = 1 << 20;

    /// <summary>Larger responses are split if the watcher allows fragments.</summary>
    public int FragmentBytes { get; init; } = 1_572_864;

    /// <summary>Maximum number of requests waiting in a stream.</summary>
    public int RequestsMax { get; init; } = 64;
}
