using Kv.Client.Core.Messages;
using Kv.Client.Core.Secrets;
using Kv.Client.Core.Text;

namespace Kv.Client.Core.Changes;

/// <summary>Keeps new secrets out of a plan, so that a preview neither stores nor returns them.</summary>
internal sealed class PendingSecrets
{
    private readonly Dictionary<string, NewSecret> _byKey = [];

    /// <summary>Returns the row to plan with.</summary>
    public KeyValue RowOf(NewSecret secret)
    {
        _byKey[KvText.Decode(secret.Key)] = secret;
        return new() { Key = secret.Key, Value = SecretValues.Placeholder };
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
        var secrets = rows.ConvertAll(row => _byKey[KvText.Decode(row.Key)]);
        var references = await client.StoreAsync(secrets).ConfigureAwait(false);
        for (var i = 0; i < rows.Count; i++)
        {
            rows[i].Value = references[i];
        }

        // A later attempt plans with the same rows, which now have their references.
        secrets.ForEach(secret => _byKey.Remove(KvText.Decode(secret.Key)));
    }

    private bool Writes(Difference one) =>
        _byKey.Count > 0 && one.After is not null && _byKey.ContainsKey(KvText.Decode(one.Key));
}
