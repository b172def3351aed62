using Kv.Client.Core.Calls;
using Kv.Client.Core.Host;
using Kv.Client.Core.Keys;
using Kv.Client.Core.Locks;
using Kv.Client.Core.Messages;
using Kv.Client.Core.Secrets;
using Kv.Client.Core.Text;

namespace Kv.Client.Core.Changes;

/// <summary>Turns the intent of a command into its change, for all clients. A plan covers everything that
/// was asked for, or fails. It removes keys only if the intent says so, leaves out Kv's own keys, gives no
/// secret a plain value, and lists the keys that it has compared, which must not change before the
/// write.</summary>
/// <param name="revision">The revision to read; 0 for the newest. A planner makes one plan.</param>
internal sealed partial class ChangePlanner(ClusterClient client, Call call, long revision = 0)
{
    private readonly KeyReader _reader = new(client, call, revision);

    public async Task<KeyChange> PlanAsync(Intent intent)
    {
        var change = await ChangeOfAsync(intent).ConfigureAwait(false);
        RequireSecretsStay(change.Differences);
        return change;
    }

    private Task<KeyChange> ChangeOfAsync(Intent intent) => intent switch
    {
        SyncIntent sync => SyncAsync(sync),
        ImportIntent import => ImportAsync(import),
        RestoreIntent restore => RestoreAsync(restore),
        TransferIntent transfer => TransferAsync(transfer),
        RemoveIntent remove => RemoveByNameAsync(remove),
        UndoIntent undo => UndoAsync(undo),
        PlanIntent saved => saved.Plan.VerifyAsync(client, _reader, call),
        _ => throw new ArgumentOutOfRangeException(nameof(intent)),
    };

    private static string NameOf(KeyValue row) => KvText.Decode(row.Key);

    private static bool IsSecret(KeyValue? row) => SecretValues.IsReference(row?.Value);

    private static RangeRequest Named(KeyValue row) => new() { Key = row.Key };

    private static List<KeyValue> WithoutOwnKeys(IEnumerable<KeyValue> rows) =>
        [.. rows.Where(row => !OwnKeys.Contains(row))];

    private async Task<KeyChange> SyncAsync(SyncIntent sync)
    {
        var (wanted, shape) = (WithoutOwnKeys(sync.Rows), sync.Shape);
        HashSet<string> names = [.. wanted.Select(NameOf)];
        RangeRequest[] folders = sync.Folder is null ? [] : [KeyRanges.OfPrefix(sync.Folder)];
        var named = wanted.Select(Named).Concat(shape?.ReplacedRanges() ?? [])
            .Where(range => sync.Folder is null || !KeyBytes.Begins(range.Key, sync.Folder));
        var compared = await ComparedKeys.ReadAsync(_reader, folders, [.. named], IsCompared)
            .ConfigureAwait(false);

        var pairs = Difference.Pairs(compared.Rows, wanted).ToList();
        RequireNoClaims(pairs);
        RequireNoTakeover(pairs, sync.TakesOverExpiring);
        RequireNoContradictingSecret(compared.Rows, shape);
        pairs.RemoveAll(one => one.After is null && !compared.Includes(one.Before!));
        if (!sync.Deletes)
        {
            RequireNoLeftovers(pairs, shape);
        }

        return new(pairs.FindAll(IsDifferent))
        {
            Compared = compared,
            OwnKeysLeftOut = sync.Rows.Count - wanted.Count,
        };

        bool IsCompared(KeyValue row)
        {
            var name = NameOf(row);
            if (names.Contains(name))
            {
                return true;
            }

            var isSelected = sync.Folder is not null || shape?.Replaces(name) == true;
            return isSelected && SyncIntent.MayRemove(row, sync.IncludesLeased);
        }

        // An expiring key differs even with the same value, because the synced key is permanent.
        bool IsDifferent(Difference one) => one.After is null
            ? sync.Deletes && shape?.IsSkipped(NameOf(one.Before!)) != true
            : one.ChangesValue || one.HadLease;
    }

    private async Task<KeyChange> ImportAsync(ImportIntent import)
    {
        var (wanted, shape) = (WithoutOwnKeys(import.Rows), import.Shape);
        HashSet<string> names = [.. wanted.Select(NameOf)];
        // Only the stored value shows that a key is a secret.
        var named = wanted.Select(Named).Concat(shape?.ReplacedRanges() ?? []);
        var compared = await ComparedKeys
            .ReadAsync(_reader, [], [.. named], row => names.Contains(NameOf(row)) || IsReplaced(row))
            .ConfigureAwait(false);

        var pairs = Difference.Pairs(compared.Rows.Where(compared.Includes), wanted).ToList();
        var leftOut = import.Rows.Count - wanted.Count;
        if (import.KeepsExisting)
        {
            HashSet<string?> lists =
                [.. compared.Rows.Where(IsReplaced).Select(ListOf).Where(list => list is not null)];
            var absent = pairs.FindAll(one => one.Before is null && !lists.Contains(ListOf(one.After!)));
            return new(absent) { OwnKeysLeftOut = leftOut };
        }

        RequireNoClaims(pairs);
        RequireNoTakeover(pairs, import.TakesOverExpiring);
        RequireNoContradictingSecret(compared.Rows, shape);
        RequireNoLeftovers(pairs, shape);
        return new(pairs) { Compared = compared, OwnKeysLeftOut = leftOut };

        bool IsReplaced(KeyValue row) =>
            row.Lease == 0 && !IsSecret(row) && shape?.Replaces(NameOf(row)) == true;

        string? ListOf(KeyValue row) => shape?.ListOf(NameOf(row));
    }

    /// <summary>Refuses to keep a key that contradicts the files, since only a removal could resolve
    /// that.</summary>
    private void RequireNoLeftovers(List<Difference> pairs, IFileShape? shape)
    {
        var others = pairs.Where(one => one.After is null).Select(one => one.Before!);
        if (shape is null || others.FirstOrDefault(IsReplaced) is not { } leftover)
        {
            return;
        }

        var key = NameOf(leftover);
        var message = shape.ListOf(key) is { } list
            ? $"The stored key '{key}' is not in the file's list '{list}', so the two lists would be mixed."
            : $"The file sets '{key}' to null, but that key has a stored value.";
        throw client.Fail(
            new(FailureKind.NeedsRemoval, RpcCode.FailedPrecondition, message) { Request = leftover });

        bool IsReplaced(KeyValue row) => shape.Replaces(NameOf(row)) && !shape.IsSkipped(NameOf(row));
    }

    /// <summary>A file has no leases, so the registration of a program would outlive that program.</summary>
    private void RequireNoTakeover(List<Difference> pairs, bool isAllowed)
    {
        if (!isAllowed && pairs.Find(one => one.HadLease && one.After is not null).Before is { } expiring)
        {
            var message = $"The key '{NameOf(expiring)}' expires, so it belongs to a running program, and "
                + "this change would make it permanent.";
            throw client.Fail(
                new(FailureKind.NeedsTakeover, RpcCode.FailedPrecondition, message) { Request = expiring });
        }
    }

    /// <summary>No sync removes a secret, so it cannot make such a statement of the files true.</summary>
    private void RequireNoContradictingSecret(List<KeyValue> stored, IFileShape? shape)
    {
        if (stored.Find(row => IsSecret(row) && shape?.RulesOut(NameOf(row)) == true) is { } secret)
        {
            var message = $"The key '{NameOf(secret)}' is a secret, which a sync or an import never removes, "
                + "but the files set it to null, or their list has no such item. Remove the secret first. To "
                + "keep it, leave its name out of the files, and write {} for a section or item with only "
                + "secrets.";
            throw client.Fail(FailureKind.Invalid, RpcCode.FailedPrecondition, message);
        }
    }

    /// <summary>The cluster would also refuse the plain value, but only after a review or a plan has shown
    /// it.</summary>
    private void RequireSecretsStay(IEnumerable<Difference> differences)
    {
        foreach (var (before, after) in differences)
        {
            if (IsSecret(before) && after is not null && !IsSecret(after))
            {
                var message = $"the key '{NameOf(after)}' is a secret, and cannot get a plain value: leave "
                    + "the key out, or remove it first";
                throw client.Fail(FailureKind.Refused, RpcCode.FailedPrecondition, message);
            }
        }
    }

    private void RequireNoClaims(IEnumerable<Difference> differences)
    {
        foreach (var (before, after) in differences)
        {
            if (before is not null && after is not null && LockQueue.IsClaim(before))
            {
                throw ClaimError(before);
            }
        }
    }

    private Exception ClaimError(KeyValue claim) => client.Fail(
        FailureKind.Invalid,
        RpcCode.InvalidArgument,
        $"The key '{NameOf(claim)}' is a claim on a lock or election, which only its client may write.");
}
