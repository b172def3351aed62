using Kv.Client.Core.Messages;

namespace Kv.Client;

/// <summary>A condition of a <see cref="KvTransaction"/>, which the cluster checks when it commits.</summary>
public sealed class KvCondition
{
    private KvCondition(Compare wire) => Wire = wire;

    internal Compare Wire { get; }

    /// <summary>The key exists.</summary>
    public static KvCondition Exists(string key) =>
        new(new() { Key = Ranges.Key(key), Target = CompareTarget.Create, Result = CompareResult.Greater, CreateRevision = 0 });

    /// <summary>The key does not exist.</summary>
    public static KvCondition Missing(string key) => CreatedAt(Ranges.Key(key), 0);

    /// <summary>The key still has this <see cref="KvEntry.ModRevision"/>; 0 stands for a missing key.</summary>
    public static KvCondition Unchanged(string key, long modRevision) =>
        new(Compare.ModifiedAt(Ranges.Key(key), modRevision));

    /// <summary>The key exists and has this value.</summary>
    public static KvCondition HasValue(string key, KvValue value) => new(new() { Key = Ranges.Key(key), Target = CompareTarget.Value, Value = value.Wire });

    internal static KvCondition CreatedAt(byte[] key, long revision) => new(Compare.CreatedAt(key, revision));
}
