using Harness;
using Kv.Core.Apply;

namespace Differential.Log;

/// <summary>The state of etcd after it applied an entry.</summary>
internal sealed record Mark(ulong Index, string Keys);

/// <summary>A complete log of etcd, and the state that etcd had at several marks.</summary>
/// <param name="Rules">The rules by which etcd applied the entries.</param>
/// <param name="End">All data that clients could see at the end.</param>
internal sealed record EtcdLog(
    ulong ClusterId, EtcdRules Rules, IReadOnlyList<WalEntry> Entries, IReadOnlyList<Mark> Marks, string End)
{
    /// <summary>The minimum time to live of a lease with etcd's default election timeout.</summary>
    public const long LeaseTtlMin = 2;

    public int LearnersMax { get; init; } = 1;

    /// <summary>The hash that etcd stored at each compaction, and the previous compacted revision, by revision.</summary>
    public IReadOnlyDictionary<long, (uint Hash, long Previous)> Compactions { get; init; } = new Dictionary<long, (uint, long)>();

    /// <summary>Leases with a shorter time to live are not part of <see cref="End"/>, because they may have expired.</summary>
    public long LeaseTtlCompared { get; init; }
}
