using System.Globalization;
using Kv.PowerShell.Client.Json;

namespace Kv.PowerShell.Model;

/// <summary>The hash of a member's keys and their history up to a revision. Members with the same data have the same hash for the
/// same revisions.</summary>
public sealed class KvHash : KvClusterItem
{
    internal KvHash(KvMember member, HashKvResponse answer, long revision)
    {
        Member = member.Name;
        MemberId = member.Id;
        Hash = answer.Hash;
        Revision = answer.HashRevision > 0 ? answer.HashRevision : revision;
        CompactRevision = answer.CompactRevision;
    }

    /// <summary>The name of the member.</summary>
    public string Member { get; }

    /// <summary>The id of the member.</summary>
    public ulong MemberId { get; }

    /// <summary>The hash value.</summary>
    public uint Hash { get; }

    /// <summary>The hash in hexadecimal.</summary>
    public string HexHash => Hash.ToString("x8", CultureInfo.InvariantCulture);

    /// <summary>The last hashed revision.</summary>
    public long Revision { get; }

    /// <summary>The revision up to which the history is compacted.</summary>
    public long CompactRevision { get; }

    /// <summary>True if another member has a different hash for the same revisions.</summary>
    public bool IsDifferent { get; internal set; }

    /// <summary>The member and its hash.</summary>
    public override string ToString() => $"{Member} {HexHash}";
}
