// Two limits bound a store: the quota for everything in it, and a share of the memory for what does not move
// to disk. All members hold the same data, so they would run out of memory simultaneously, and again after
// each restart.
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

    /// <summary>The store may use this fraction of the available memory.</summary>
    public const long MemoryShare = 2;

    /// <summary>Reported size of a store without keys. etcd never reports 0 either: some clients divide by the size,
    /// and JSON omits zero values.</summary>
    private const long EmptyStoreBytes = 704;

    /// <summary>The default of etcd. On a smaller disk, its reserve stops writes first.</summary>
    private const long DefaultBytesMin = 2L << 30;

    /// <summary>Sending this much to a new member takes about a minute.</summary>
    private const long DefaultBytesMax = 8L << 30;

    /// <summary>With less memory, the log and the values that wait for the disk could use up the rest.</summary>
    private const long LargeStoreMemoryMin = 1_500_000_000;

    /// <summary>The default quota is a third of the disk, or of a small memory: the log and snapshots need the rest.</summary>
    private const long DefaultShare = 3;

    private const double WarningShare = 0.8;

    private readonly AutoCompactionOptions _compaction;

    public StoreQuota(NodeOptions options, DiskSpace disk, ILogger logger)
    {
        _compaction = options.AutoCompaction;
        var memory = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes;
        var isSmall = memory < LargeStoreMemoryMin;
        var isDefault = options.QuotaBackendBytes == 0;
        var bytes = isDefault ? DefaultFor(memory, disk.Size) : Math.Max(0, options.QuotaBackendBytes);
        // Pages can be half empty, and the garbage collector needs room.
        Own = new(bytes, MemoryBytes: bytes == 0 ? 0 : memory / MemoryShare);
        Cluster = new(Own);
        ChangeMemory = new(options.Name, MemoryShare * Own.MemoryBytes, Voters: 1);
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
    public SpaceLimit Cluster { get; set; }

    public ChangeMemory ChangeMemory { get; set; }

    public StoreLimits Effective => Cluster.Limits;

    /// <summary>True if the other voters cannot commit without this member.</summary>
    public bool IsNeeded { get; set; }

    /// <summary>True if entries or a snapshot did not fit on this member's disk, and the member has not
    /// caught up since.</summary>
    public bool HasMissedEntries { get; set; }

    /// <summary>The member whose disk makes writes that add data fail; null if there is none.</summary>
    public string? FullMember { get; set; }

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
    public long BindingLimitFor(StoreState state) => Bytes == 0 ? 0 : Cluster.For(state);

    public bool IsNearlyFull(StoreState state) =>
        Cluster.For(state) is > 0 and var limit && state.SizeBytes > WarningShare * limit;

    /// <summary>Says what fills the store, and what to do about it.</summary>
    public string AdviceFor(StoreState state)
    {
        var growth = Cluster.For(state) != LimitFor(state) ? $"add disk space on {Cluster.Disk?.Name}"
            : Effective.IsBoundByMemory(state) ? "add memory"
            : "raise --quota-backend-bytes";
        var remedies = StorePart.All
            .Where(part => part.IsLarge(state, Effective))
            .Select(part =>
                $"{PercentOf(state, part.BytesIn(state))} % of the store is {part.Name}: {part.Remedy}")
            .ToList();
        if (remedies.Count == 0 || PercentOf(state, state.RowBytes) >= 10)
        {
            remedies.Add(AdviceForKeys(state));
        }

        return $"{string.Join("; ", remedies)}, or {growth}";
    }

    /// <summary>Decides whether the quota and the memory limit allow a command.</summary>
    /// <param name="cost">The bytes that the command may add to the store.</param>
    public Admission Admit(StoreState state, Command command, long cost)
    {
        var part = StorePart.Of(command);
        if (part is not null && part.IsFull(state, Effective, cost))
        {
            return Admission.PartFull;
        }

        // As in etcd, a store full of keys refuses leases, but neither v2 keys nor users and roles.
        var sharesQuota = part is null || command.IsLeaseGrant;
        return sharesQuota && Bytes != 0 && state.SizeBytes + cost >= LimitFor(state)
            ? Admission.StoreFull
            : Admission.Admitted;
    }

    public StoreCapacity CapacityOf(StoreState state) =>
        new(state.SizeBytes, Own.For(state), state.Revision, Own);

    private static long PercentOf(StoreState state, long bytes) => 100 * bytes / Math.Max(1, state.SizeBytes);

    private string AdviceForKeys(StoreState state)
    {
        var historyPercent = PercentOf(state, state.RowBytes - state.LiveBytes);
        if (2 * state.LiveBytes > state.RowBytes || state.RowBytes == 0)
        {
            return "delete keys and compact";
        }

        var remedy = _compaction.IsOn
            ? $"compact it and lower --auto-compaction-retention from {_compaction.Retention}"
            : "compact it and set --auto-compaction-retention, for example to 24h";
        return $"{historyPercent} % of the store is history: {remedy}";
    }
}

internal enum Admission
{
    Admitted,

    /// <summary>Refused without an alarm; see <see cref="StorePart"/>.</summary>
    PartFull,

    /// <summary>Refused, and the alarm NOSPACE is due.</summary>
    StoreFull,
}

/// <summary>The limits of a store in bytes; 0 for none.</summary>
/// <param name="Bytes">The quota.</param>
/// <param name="MemoryBytes">The limit of <see cref="StoreState.MemoryBytes"/>.</param>
internal sealed record StoreLimits(
    [property: JsonPropertyName("bytes")] long Bytes,
    [property: JsonPropertyName("memory")] long MemoryBytes)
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
/// <param name="Revision">The store's current revision.</param>
/// <param name="Limits">The member's own limits.</param>
/// <param name="Spare">Free bytes above the disk's reserve; negative if it is short, null if unknown.</param>
/// <param name="IsDedicated">See <see cref="Snapshots.DiskReserve.IsDedicated"/>.</param>
/// <param name="IsSpent">See <see cref="Snapshots.DiskReserve.IsSpent"/>.</param>
/// <param name="SegmentBytes">The log grows in steps of this size.</param>
internal sealed record StoreCapacity(
    [property: JsonPropertyName("size")] long Size,
    [property: JsonPropertyName("quota")] long Quota,
    [property: JsonPropertyName("revision")] long Revision,
    [property: JsonPropertyName("limits")] StoreLimits Limits,
    [property: JsonPropertyName("spare")] long? Spare = null,
    [property: JsonPropertyName("dedicated")] bool IsDedicated = false,
    [property: JsonPropertyName("spent")] bool IsSpent = false,
    [property: JsonPropertyName("segment")] long SegmentBytes = 0)
{
    [JsonIgnore]
    public bool IsExceeded => Quota != 0 && Size >= Quota;
}
