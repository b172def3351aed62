using System;
using System.Globalization;
using System.Linq;
using Kv.PowerShell.Client.Json;

namespace Kv.PowerShell.Model;

/// <summary>A lease, in its state when it was read. The attached keys are deleted when it ends.</summary>
public sealed class KvLease : KvClusterItem, IEquatable<KvLease>
{
    internal KvLease(LeaseResponse answer)
    {
        LeaseId = answer.Id;
        Remaining = TimeSpan.FromSeconds(answer.Ttl);
        TimeToLive = TimeSpan.FromSeconds((answer as LeaseDetails)?.GrantedTtl ?? answer.Ttl);
        AttachedKey = [.. ((answer as LeaseDetails)?.Keys ?? []).Select(KvText.Decode)];
    }

    /// <summary>The id of the lease. etcdctl shows it in hexadecimal, see <see cref="HexId"/>.</summary>
    public long LeaseId { get; }

    /// <summary>The id in hexadecimal.</summary>
    public string HexId => LeaseId.ToString("x16", CultureInfo.InvariantCulture);

    /// <summary>The time to live after each renewal.</summary>
    public TimeSpan TimeToLive { get; }

    /// <summary>The remaining time when the lease was read, in whole seconds.</summary>
    public TimeSpan Remaining { get; }

    /// <summary>The attached keys, if requested.</summary>
    public string[] AttachedKey { get; }

    /// <inheritdoc/>
    public bool Equals(KvLease? other) => other is not null && LeaseId == other.LeaseId;

    /// <inheritdoc/>
    public override bool Equals(object? obj) => Equals(obj as KvLease);

    /// <inheritdoc/>
    public override int GetHashCode() => LeaseId.GetHashCode();

    /// <summary>The id in hexadecimal.</summary>
    public override string ToString() => HexId;
}
