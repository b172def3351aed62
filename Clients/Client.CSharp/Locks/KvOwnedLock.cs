using Google.Protobuf;

namespace Kv.Client;

/// <summary>A lock that is held under an owner's name. Nothing renews or watches it: it lasts until its time
/// is over or any client releases it, even if this program ends.</summary>
public sealed class KvOwnedLock
{
    internal KvOwnedLock(ByteString key, long created, long lease)
    {
        (Key, FencingToken, LeaseId) = (KeyText.Decode(key.Span), created, lease);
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
}
