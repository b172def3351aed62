// Plans the return of keys to an earlier state. An expiring key exists only while a program renews its
// lease, so the earlier state of a key whose lease has ended is that the key is absent.

using Kv.Client.Core.Host;
using Kv.Client.Core.Keys;
using Kv.Client.Core.Messages;
using Kv.Client.Core.Text;

namespace Kv.Client.Core.Changes;

internal sealed partial class ChangePlanner
{
    private async Task<KeyChange> RestoreAsync(RestoreIntent restore)
    {
        var (range, isNamed) = (restore.Range, restore.Range.RangeEnd is null);
        var read = restore.Rows ?? await new RangePager(client, range with { Revision = restore.Revision })
            .ReadAllAsync(call).ConfigureAwait(false);
        List<KeyValue> earlier = [.. read.Where(IsSelected)];
        if (earlier.Count == 0 && !restore.MayBeEmpty)
        {
            var subject = KeyBytes.Describe(range.Key, range.RangeEnd);
            var message = $"The earlier state has no keys to restore ({subject}), so nothing was changed.";
            throw client.Fail(FailureKind.KeyNotFound, RpcCode.NotFound, message);
        }

        await RequireWholeCommandsAsync(restore).ConfigureAwait(false);

        // A program may rewrite its expiring key at any time, also with a new lease, which is no conflict.
        HashSet<string> changesKind = [];
        var compared = await ComparedKeys.ReadAsync(_reader, [range], [], IsCompared).ConfigureAwait(false);
        var differences = Difference.Pairs(compared.Rows, earlier)
            .Where(one => one.Before is null || IsSelected(one.Before))
            .Where(one => one.ChangesContent)
            .Where(one => one.After is not null || !(one.HadLease || restore.IsIncomplete))
            .ToList();
        var excluded = differences.RemoveAll(one => IsExcluded(one.Before) || IsExcluded(one.After));

        var alive = await LivingLeasesAsync(differences).ConfigureAwait(false);
        foreach (var expired in differences.Where(one => !alive.Contains(one.After?.Lease ?? 0)))
        {
            if (isNamed || expired.Before is { Lease: 0 })
            {
                var message = $"The key '{NameOf(expired.After!)}' cannot be restored, because its lease has "
                    + "ended. Write or remove that key yourself, or choose another time.";
                throw client.Conflict(message, expired.Before);
            }
        }

        differences.RemoveAll(one => !alive.Contains(one.After?.Lease ?? 0));
        if (restore is { Secrets: SecretChoice.None, IsOnlyKey: false })
        {
            RequireNoSecrets(differences);
        }

        var moved = differences.Where(one => !one.HadLease || one.After is not { Lease: not 0 });
        changesKind.UnionWith(moved.Select(one => KvText.Decode(one.Key)));
        return new(differences)
        {
            Compared = compared,
            OwnKeysLeftOut = read.Count - earlier.Count,
            SecretsLeftOut = excluded,
        };

        bool IsSelected(KeyValue row) => isNamed || !OwnKeys.Contains(row);

        bool IsExcluded(KeyValue? row) => restore.Secrets == SecretChoice.Exclude && IsSecret(row);

        bool IsCompared(KeyValue row) => IsSelected(row) && !IsExcluded(row)
            && (isNamed || row.Lease == 0 || changesKind.Contains(NameOf(row)));
    }

    /// <summary>A rollback of settings must not bring back a password that has been rotated since.</summary>
    private void RequireNoSecrets(List<Difference> differences)
    {
        var secrets = differences.FindAll(ChangesSecret);
        if (secrets.Count > 0)
        {
            var others = secrets.Count > 1 ? $" and {secrets.Count - 1} more" : "";
            var message = $"The restore would change the secret '{KvText.Decode(secrets[0].Key)}'{others}.";
            throw client.Fail(FailureKind.NeedsSecretChoice, RpcCode.FailedPrecondition, message);
        }
    }

    private static bool ChangesSecret(Difference one) => IsSecret(one.Before) || IsSecret(one.After);

    private async Task RequireWholeCommandsAsync(RestoreIntent restore)
    {
        if (restore.IsOnlyKey || restore.Revision == 0)
        {
            return;
        }

        var finding = ChangeList.FindCommandAroundAsync(client, restore.Range, restore.Revision, call);
        if (await finding.ConfigureAwait(false) is var (first, last))
        {
            var message = $"Revision {restore.Revision} is inside one command, which has changed these keys "
                + $"in the revisions {first} to {last}. Restore revision {first - 1} for the state before "
                + $"that command, or {last} for the state after it.";
            throw client.Fail(FailureKind.Invalid, RpcCode.InvalidArgument, message);
        }
    }

    /// <summary>Returns those leases of the second states that still exist, and 0 for no lease.</summary>
    private async Task<HashSet<long>> LivingLeasesAsync(List<Difference> differences)
    {
        HashSet<long> alive = [0];
        // A list of all leases would need permission for all their keys.
        foreach (var id in differences.Select(one => one.After?.Lease ?? 0).Where(id => id != 0).Distinct())
        {
            var lease = await client.SendAsync(new LeaseCheckRequest { Id = id }, call).ConfigureAwait(false);
            if (lease.Ttl >= 0)
            {
                alive.Add(id);
            }
        }

        return alive;
    }
}
