using Kv.Client.Core.Messages;
using Kv.Client.Core.Text;

namespace Kv.Client.Core.Changes;

/// <summary>Two states of one key, with null for a key that does not exist.</summary>
internal readonly record struct Difference(KeyValue? Before, KeyValue? After)
{
    public byte[] Key => (After ?? Before)!.Key;

    /// <summary>Such a key belongs to a running program.</summary>
    public bool HadLease => Before is { Lease: not 0 };

    public bool ChangesValue => Before is null || After is null || !Before.Value.SequenceEqual(After.Value);

    /// <summary>False if both states have the same value and lease, whichever revisions wrote them.</summary>
    public bool ChangesContent =>
        (Before ?? After) is not null && (ChangesValue || Before!.Lease != After!.Lease);

    public bool ChangesRevision => (Before?.ModRevision ?? 0) != (After?.ModRevision ?? 0);

    /// <summary>Pairs the rows of two lists that are sorted by key, without loading either into
    /// memory.</summary>
    public static IEnumerable<Difference> Pairs(IEnumerable<KeyValue> before, IEnumerable<KeyValue> after)
    {
        using var left = before.GetEnumerator();
        using var right = after.GetEnumerator();
        var (hasLeft, hasRight) = (left.MoveNext(), right.MoveNext());
        while (hasLeft || hasRight)
        {
            var order = hasLeft ? -1 : 1;
            if (hasLeft && hasRight)
            {
                order = KeyBytes.Compare(left.Current.Key, right.Current.Key);
            }

            yield return new(order <= 0 ? left.Current : null, order >= 0 ? right.Current : null);
            hasLeft = order <= 0 ? left.MoveNext() : hasLeft;
            hasRight = order >= 0 ? right.MoveNext() : hasRight;
        }
    }

    /// <summary>Returns the operation that leads to the second state.</summary>
    public RequestOp ToOperation()
    {
        if (After is null)
        {
            return new() { DeleteRange = new() { Key = Key } };
        }

        // Naming a lease needs permission for all its keys, but keeping it does not.
        var keepsLease = After.Lease != 0 && After.Lease == Before?.Lease;
        var lease = keepsLease ? 0 : After.Lease;
        return new()
        {
            Put = new() { Key = Key, Value = After.Value, Lease = lease, IgnoreLease = keepsLease },
        };
    }

    /// <summary>Returns the difference with the key as the cluster has stored it.</summary>
    public Difference WrittenAt(long revision)
    {
        if (After is null)
        {
            return this;
        }

        return new(Before, new()
        {
            Key = Key,
            Value = After.Value,
            Lease = After.Lease,
            CreateRevision = Before?.CreateRevision ?? revision,
            ModRevision = revision,
            Version = (Before?.Version ?? 0) + 1,
        });
    }
}
