namespace Kv.ClientSimulation;

/// <summary>A key, or a range of keys in etcd's encoding.</summary>
internal sealed record KeyRange(byte[] Key, byte[]? End = null)
{
    public static KeyRange Below(string name) => new($"{name}/".Bytes(), $"{name}0".Bytes());

    public bool Contains(byte[] key)
    {
        var order = key.AsSpan().SequenceCompareTo(Key);
        if (End is null or [])
        {
            return order == 0;
        }

        return order >= 0 && (End is [0] || key.AsSpan().SequenceCompareTo(End) < 0);
    }
}
