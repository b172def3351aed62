using Kv.Client.Core.Host;
using Kv.Client.Core.Messages;
using Kv.Client.Core.Text;
using static Kv.Client.Core.Changes.PlanRules;

namespace Kv.Client.Core.Changes;

/// <summary>Decides how keys return to an earlier state. An expiring key exists only while a program renews
/// its lease, so the earlier state of a key whose lease has ended is that the key is absent.</summary>
/// <param name="earlier">All keys of the range in the earlier state.</param>
internal sealed class RestoreRules(RestoreIntent restore, IReadOnlyList<KeyValue> earlier)
{
    private bool IsNamed => restore.Range.RangeEnd is null;

    public void RequireKeys()
    {
        if (!restore.MayBeEmpty && !earlier.Any(IsSelected))
        {
            var subject = KeyBytes.Describe(restore.Range.Key, restore.Range.RangeEnd);
            var message = $"The earlier state has no keys to restore ({subject}), so nothing was changed.";
            throw new PlanRefusal(FailureKind.KeyNotFound, RpcCode.NotFound, message);
        }
    }

    /// <param name="around">The revisions of a command that the restore would divide, or null.</param>
    public void RequireWholeCommand((long First, long Last)? around)
    {
        if (around is var (first, last))
        {
            var message = $"Revision {restore.Revision} is inside one command, which has changed these keys "
                + $"in the revisions {first} to {last}. Restore revision {first - 1} for the state before "
                + $"that command, or {last} for the state after it.";
            throw new PlanRefusal(FailureKind.Invalid, RpcCode.InvalidArgument, message);
        }
    }

    /// <summary>Returns the keys that differ. <see cref="Decide"/> must know which of their earlier leases
    /// still exist.</summary>
    public List<Difference> Compare(ComparedKeys stored) =>
    [
        .. Difference.Pairs(stored.Rows, [.. earlier.Where(IsSelected)])
            .Where(one => one.Before is null || IsSelected(one.Before))
            .Where(one => one.ChangesContent)
            .Where(one => one.After is not null || !(one.HadLease || restore.IsIncomplete)),
    ];

    /// <param name="alive">The leases that still exist, and 0 for no lease.</param>
    public KeyChange Decide(ComparedKeys stored, List<Difference> differing, HashSet<long> alive)
    {
        var differences = differing.FindAll(one => !IsExcluded(one.Before) && !IsExcluded(one.After));
        var excluded = differing.Count - differences.Count;
        foreach (var expired in differences.Where(one => !alive.Contains(one.After?.Lease ?? 0)))
        {
            if (IsNamed || expired.Before is { Lease: 0 })
            {
                var message = $"The key '{NameOf(expired.After!)}' cannot be restored, because its lease has "
                    + "ended. Write or remove that key yourself, or choose another time.";
                throw PlanRefusal.Conflict(message, expired.Before);
            }
        }

        differences.RemoveAll(one => !alive.Contains(one.After?.Lease ?? 0));
        if (restore is { Secrets: SecretChoice.None, IsOnlyKey: false })
        {
            RequireNoSecrets(differences);
        }

        // A program may rewrite its expiring key at any time, also with a new lease, which is no conflict.
        var moved = differences.Where(one => !one.HadLease || one.After is not { Lease: not 0 });
        HashSet<string> changesKind = [.. moved.Select(one => KvText.Decode(one.Key))];
        return new(differences)
        {
            Compared = stored with { Includes = IsCompared },
            OwnKeysLeftOut = earlier.Count(row => !IsSelected(row)),
            SecretsLeftOut = excluded,
        };

        bool IsCompared(KeyValue row) => IsSelected(row) && !IsExcluded(row)
            && (IsNamed || row.Lease == 0 || changesKind.Contains(NameOf(row)));
    }

    /// <summary>A rollback of settings must not bring back a password that has been rotated since.</summary>
    private static void RequireNoSecrets(List<Difference> differences)
    {
        var secrets = differences.FindAll(ChangesSecret);
        if (secrets.Count > 0)
        {
            var others = secrets.Count > 1 ? $" and {secrets.Count - 1} more" : "";
            var message = $"The restore would change the secret '{KvText.Decode(secrets[0].Key)}'{others}.";
            throw new PlanRefusal(FailureKind.NeedsSecretChoice, RpcCode.FailedPrecondition, message);
        }
    }

    private static bool ChangesSecret(Difference one) => IsSecret(one.Before) || IsSecret(one.After);

    private bool IsSelected(KeyValue row) => IsNamed || !OwnKeys.Contains(row);

    private bool IsExcluded(KeyValue? row) => restore.Secrets == SecretChoice.Exclude && IsSecret(row);
}
