// Two limits bound a store: the quota for all keys, values and history, and a share of the memory for what does not move to
// disk. All members hold the same data, so they would run out of memory simultaneously, and again after each restart.
// Deleting and compacting lowers both sizes immediately, without defragmentation.
using System.Text.Json.Serialization;
using Kv.Core.Apply;
using Kv.Node.Diagnostics;
using Kv.Node.Options;
using Kv.Node.Platform;

namespace Kv.Node.Engine.Replication;

/// <summary>The value of --quota-backend-bytes or its default, and the sizes to compare with it.</summary>
internal sealed class StoreQuota
{
    /// <summary>Overhead of a put in addition to its key and value, as estimated by etcd.</summary>
    public const long PutOverhead = 256;

    /// <summary>Cost of a lease, as estimated by etcd.</summary>
    public const long LeaseCost = 64;

    /// <summary>Reported size of a store without keys. etcd never reports 0 either: some clients divide by the size,
    /// and JSON omits zero values.</summary>
    private const long EmptyStoreBytes = 704;

    /// <summary>The default of etcd and of older releases, whose stores must not become full by an upgrade.</summary>
    private const long DefaultBytesMin = 2L << 30;

    /// <summary>Sending this much to a new member takes about a minute.</summary>
    private const long DefaultBytesMax = 8L << 30;

    /// <summary>With less memory, the log and the values that wait for the disk could use up the rest.</summary>
    private const long LargeStoreMemoryMin = 1_500_000_000;

    /// <summary>The default quota is at most a third of the disk, or of a small memory: the log and snapshots need the rest.</summary>
    private const long DefaultShare = 3;

    public StoreQuota(NodeOptions options, ILogger logger)
    {
        var memory = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes;
        var isSmall = memory < LargeStoreMemoryMin;
        Bytes = options.QuotaBackendBytes != 0 ? Math.Max(0, options.QuotaBackendBytes) : DefaultFor(memory, DiskSpace.Of(options.DataDir).Size);
        // Pages can be half empty, and the garbage collector needs room.
        MemoryBytes = Bytes == 0 ? 0 : memory / 2;
        if (isSmall && options.QuotaBackendBytes == 0)
        {
            logger.QuotaOfMemory(Bytes, memory);
        }
        else if (isSmall && Bytes > memory / DefaultShare)
        {
            logger.QuotaAboveMemory(Bytes, memory);
        }
    }

    /// <summary>The quota in bytes; 0 for no limit.</summary>
    public long Bytes { get; }

    /// <summary>The limit of <see cref="StoreState.MemoryBytes"/>; 0 for none.</summary>
    public long MemoryBytes { get; }

    /// <summary>The default quota on a machine with this many bytes of memory and disk.</summary>
    public static long DefaultFor(long memory, long disk) =>
        memory < LargeStoreMemoryMin ? memory / DefaultShare : Math.Clamp(disk / DefaultShare, DefaultBytesMin, DefaultBytesMax);

    /// <summary>The store size reported to clients and dashboards.</summary>
    public static long BytesOf(StoreState state) => EmptyStoreBytes + state.SizeBytes;

    /// <summary>The size at which a store with this mix of keys and values reaches one of the limits; 0 for no limit.</summary>
    public long LimitFor(StoreState state) =>
        state.MemoryBytes == 0 ? Bytes : (long)Math.Min(Bytes, (double)state.SizeBytes / state.MemoryBytes * MemoryBytes);

    public StoreRoom RoomOf(StoreState state) => new(state.SizeBytes, LimitFor(state), state.Revision);
}

/// <summary>The size, the quota and the revision of a member's store.</summary>
/// <param name="Size">Bytes used.</param>
/// <param name="Quota">Maximum bytes; 0 for no limit.</param>
/// <param name="Revision">0 if the member runs an older release.</param>
internal sealed record StoreRoom(
    [property: JsonPropertyName("size")] long Size,
    [property: JsonPropertyName("quota")] long Quota,
    [property: JsonPropertyName("revision")] long Revision = 0)
{
    [JsonIgnore]
    public bool IsExceeded => Quota != 0 && Size >= Quota;
}
