// Two limits bound a store: the quota for all keys, values and history, and a share of the memory for what does not move to
// disk. All members hold the same data, so they would run out of memory simultaneously, and again after each restart.
// Deleting and compacting lowers both sizes immediately, without defragmentation.
using System.Text.Json.Serialization;
using Kv.Core.Apply;
using Kv.Node.Diagnostics;
using Kv.Node.Options;
using Kv.Node.Platform;

namespace Kv.Node.Engine.Replication;

/// <summary>The limits of the store, and the sizes to compare with them.</summary>
internal sealed class StoreQuota
{
    /// <summary>Overhead of a put in addition to its key and value, as estimated by etcd.</summary>
    public const long PutOverhead = 256;

    /// <summary>Cost of a lease, as estimated by etcd.</summary>
    public const long LeaseCost = 64;

    /// <summary>Reported size of a store without keys. etcd never reports 0 either: some clients divide by the size,
    /// and JSON omits zero values.</summary>
    private const long EmptyStoreBytes = 704;

    /// <summary>The default of etcd and of older releases. On a smaller disk, its reserve stops writes first.</summary>
    private const long DefaultBytesMin = 2L << 30;

    /// <summary>Sending this much to a new member takes about a minute.</summary>
    private const long DefaultBytesMax = 8L << 30;

    /// <summary>With less memory, the log and the values that wait for the disk could use up the rest.</summary>
    private const long LargeStoreMemoryMin = 1_500_000_000;

    /// <summary>The default quota is a third of the disk, or of a small memory: the log and snapshots need the rest.</summary>
    private const long DefaultShare = 3;

    public StoreQuota(NodeOptions options, ILogger logger)
    {
        var memory = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes;
        var isSmall = memory < LargeStoreMemoryMin;
        var (isDefault, disk) = (options.QuotaBackendBytes == 0, DiskSpace.Of(options.DataDir).Size);
        var bytes = isDefault ? DefaultFor(memory, disk) : Math.Max(0, options.QuotaBackendBytes);
        // Pages can be half empty, and the garbage collector needs room.
        Effective = Own = new(bytes, MemoryBytes: bytes == 0 ? 0 : memory / 2);
        if (isSmall && isDefault)
        {
            logger.QuotaOfMemory(Bytes, memory);
        }
        else if (isSmall && Bytes > memory / DefaultShare)
        {
            logger.QuotaAboveMemory(Bytes, memory);
        }
    }

    /// <summary>The limits from this member's settings and machine.</summary>
    public StoreLimits Own { get; }

    /// <summary>The limits of the cluster, which this member enforces and reports.</summary>
    public StoreLimits Effective { get; set; }

    public DiskRoom Disks { get; set; } = new(Spare: null, IsShort: false, IsFull: false);

    /// <summary>The effective quota in bytes; 0 for no limit.</summary>
    public long Bytes => Effective.Bytes;

    /// <summary>The default quota on a machine with this many bytes of memory and disk.</summary>
    /// <param name="disk">0 if unknown.</param>
    public static long DefaultFor(long memory, long disk) =>
        memory < LargeStoreMemoryMin ? memory / DefaultShare : Math.Clamp(disk / DefaultShare, DefaultBytesMin, DefaultBytesMax);

    /// <summary>The store size reported to clients and dashboards.</summary>
    public static long BytesOf(StoreState state) => EmptyStoreBytes + state.SizeBytes;

    /// <inheritdoc cref="StoreLimits.For"/>
    public long LimitFor(StoreState state) => Effective.For(state);

    /// <summary>The first limit that the store will reach, including that of the disks; 0 without a quota.</summary>
    public long BindingLimitFor(StoreState state) =>
        Math.Min(LimitFor(state), Disks.Spare is { } spare ? BytesOf(state) + Math.Max(0, spare) : long.MaxValue);

    public StoreRoom RoomOf(StoreState state) => new(state.SizeBytes, Own.For(state), state.Revision, Own);
}

/// <summary>The disks of the cluster's voters.</summary>
/// <param name="Spare">The bytes that this member and a majority can store above their reserves; null if unknown.</param>
/// <param name="IsShort">True if every majority includes a disk at its reserve, so writes that add data must wait.</param>
/// <param name="IsFull">True if waiting has not helped, so these writes fail.</param>
internal sealed record DiskRoom(long? Spare, bool IsShort, bool IsFull);

/// <summary>The limits of a store in bytes; 0 for none.</summary>
/// <param name="Bytes">The quota.</param>
/// <param name="MemoryBytes">The limit of <see cref="StoreState.MemoryBytes"/>.</param>
/// <param name="SnapshotBytes">Unused, but Kv 0.3.0 requires the field.</param>
internal sealed record StoreLimits(
    [property: JsonPropertyName("bytes")] long Bytes,
    [property: JsonPropertyName("memory")] long MemoryBytes,
    [property: JsonPropertyName("snapshot")] long SnapshotBytes = 0)
{
    public static long Min(long limit, long other) => limit <= 0 ? other : other <= 0 ? limit : Math.Min(limit, other);

    public StoreLimits Min(StoreLimits other) => new(Min(Bytes, other.Bytes), Min(MemoryBytes, other.MemoryBytes));

    /// <summary>The size at which a store with this mix of keys and values reaches one of the limits; 0 for no limit.</summary>
    public long For(StoreState state) =>
        state.MemoryBytes == 0 ? Bytes : Min(Bytes, (long)((double)state.SizeBytes / state.MemoryBytes * MemoryBytes));

    /// <summary>True if such a store reaches the limit of the memory first.</summary>
    public bool IsBoundByMemory(StoreState state) => For(state) < Bytes;
}

/// <summary>The size, the quota and the revision of a member's store.</summary>
/// <param name="Size">Bytes used.</param>
/// <param name="Quota">Maximum bytes; 0 for no limit.</param>
/// <param name="Revision">0 if the member runs an older release.</param>
/// <param name="Limits">Null if the member runs an older release.</param>
/// <param name="Spare">Free bytes above the disk's reserve; negative if it is short, null if unknown.</param>
internal sealed record StoreRoom(
    [property: JsonPropertyName("size")] long Size,
    [property: JsonPropertyName("quota")] long Quota,
    [property: JsonPropertyName("revision")] long Revision = 0,
    [property: JsonPropertyName("limits")] StoreLimits? Limits = null,
    [property: JsonPropertyName("spare")] long? Spare = null)
{
    [JsonIgnore]
    public bool IsExceeded => Quota != 0 && Size >= Quota;
}
