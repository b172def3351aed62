using Kv.Client.Core.Locks;
using Kv.Client.Core.Text;

namespace Kv.Client;

/// <summary>A lock that is held under an owner's name. Nothing renews or watches it: it lasts until its time
/// is over or any client releases it, even if this program ends.</summary>
public sealed class KvOwnedLock
{
    internal KvOwnedLock(byte[] key, long created, long lease)
    {
        (Key, FencingToken, LeaseId) = (KvText.Decode(key), created, lease);
        IsHeld = KvCondition.CreatedAt(key, created);
    }

    /// <inheritdoc cref="KvLock.Key"/>
    public string Key { get; }

    /// <summary>A number that is higher for each later holder. A resumed lock keeps its number.</summary>
    public long FencingToken { get; }

    /// <inheritdoc cref="KvLock.IsHeld"/>
    public KvCondition IsHeld { get; }

    /// <summary>The lease with which the lock ends, unless it is resumed.</summary>
    public long LeaseId { get; }

    internal static async Task<KvOwnedLock> OfAsync(Task<Claim> acquiring)
    {
        var row = (await acquiring.ConfigureAwait(false)).Row;
        return new(row.Key, row.CreateRevision, row.Lease);
    }
}
