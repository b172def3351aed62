using Kv.Client.Core.Changes;
using Kv.Client.Core.Host;
using Kv.Client.Core.Messages;
using Kv.Client.Core.Secrets;
using Kv.Client.Core.Text;

namespace Kv.Node.Console.Changes;

/// <summary>Keeps the secrets of an order out of its plan, so that a preview neither stores nor returns
/// them.</summary>
internal sealed class OrderedSecrets
{
    private readonly Dictionary<string, NewSecret> _byKey = [];

    /// <summary>Returns the row to plan with.</summary>
    /// <param name="type">Null for a plain value.</param>
    public KeyValue RowOf(byte[] key, byte[] value, string? type)
    {
        if (type is null && SecretValues.IsReference(value))
        {
            var refusal = SecretValues.ReferenceRefusal(key);
            throw new ChangeException(new(FailureKind.Invalid, RpcCode.InvalidArgument, refusal));
        }

        if (type is null)
        {
            return new() { Key = key, Value = value };
        }

        _byKey[KvText.Decode(key)] = new() { Key = key, Value = value, Type = type };
        return new() { Key = key, Value = SecretValues.Placeholder };
    }

    /// <summary>The cluster refuses a placeholder. So a check deletes each secret's key instead, which needs
    /// the same permission.</summary>
    public KeyChange ForCheck(KeyChange change)
    {
        return change with { Differences = [.. change.Differences.Select(Checked)] };

        Difference Checked(Difference one) =>
            Writes(one) ? new(one.Before ?? new() { Key = one.Key }, After: null) : one;
    }

    /// <summary>Stores the secrets that a change writes, and replaces their placeholders.</summary>
    public async Task StoreAsync(SecretClient client, KeyChange change)
    {
        var rows = change.Differences.Where(Writes).Select(one => one.After!).ToList();
        var references = await client.StoreAsync(rows.ConvertAll(row => _byKey[KvText.Decode(row.Key)]));
        foreach (var (row, reference) in rows.Zip(references))
        {
            row.Value = reference;
        }
    }

    private bool Writes(Difference one) =>
        _byKey.Count > 0 && one.After is not null && _byKey.ContainsKey(KvText.Decode(one.Key));
}
