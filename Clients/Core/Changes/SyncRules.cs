using Kv.Client.Core.Host;
using Kv.Client.Core.Keys;
using Kv.Client.Core.Messages;
using Kv.Client.Core.Settings;
using Kv.Client.Core.Text;
using static Kv.Client.Core.Changes.PlanRules;

namespace Kv.Client.Core.Changes;

/// <summary>Decides which keys a sync or an import reads, and what it changes.</summary>
internal static class SyncRules
{
    public static RangeRequest[] FoldersOf(SyncIntent sync) =>
        sync.Folder is null ? [] : [KeyRanges.OfPrefix(sync.Folder)];

    /// <summary>Returns the keys and lists that the rows name outside the folder. Even an import reads them,
    /// because only the stored value shows that a key is a secret.</summary>
    public static RangeRequest[] NamedBy(IEnumerable<KeyValue> rows, FileSettings? files, byte[]? folder) =>
    [
        .. WithoutOwnKeys(rows).Select(row => new RangeRequest { Key = row.Key })
            .Concat(files is null ? [] : ListsAndNulls(files.Tree))
            .Where(range => folder is null || !KeyBytes.Begins(range.Key, folder)),
    ];

    public static KeyChange Decide(SyncIntent sync, ComparedKeys stored)
    {
        var wanted = WithoutOwnKeys(sync.Rows);
        var files = sync.Files?.Tree ?? new(wanted.Select(Setting.WholeKey));
        var settings = new StoredSettings(files);
        HashSet<string> names = [.. wanted.Select(NameOf)];
        var compared = stored with { Includes = IsCompared };
        var pairs = Difference.Pairs(compared.Rows, wanted).ToList();
        RequireNoClaims(pairs);
        RequireNoTakeover(pairs, sync.TakesOverExpiring);
        settings.RequireAgreement(
            from one in pairs where one.After is null && !IsDifferent(one) select one.Before!);
        return new(pairs.FindAll(IsDifferent))
        {
            Compared = compared,
            OwnKeysLeftOut = sync.Rows.Count - wanted.Count,
        };

        bool IsCompared(KeyValue row) => names.Contains(NameOf(row))
            || (SyncIntent.MayRemove(row, sync.IncludesLeased)
                && (sync.Folder is not null || settings.IsReplaced(row)));

        // An expiring key differs even with the same value, because the synced key is permanent.
        bool IsDifferent(Difference one) => one.After is null
            ? sync.Deletes && IsCompared(one.Before!) && !files.IsSkipped(NameOf(one.Before!))
            : one.ChangesValue || one.HadLease;
    }

    public static KeyChange Decide(ImportIntent import, ComparedKeys stored)
    {
        var wanted = WithoutOwnKeys(import.Rows);
        var files = import.Files?.Tree ?? new([]);
        var settings = new StoredSettings(files);
        HashSet<string> names = [.. wanted.Select(NameOf)];
        var compared = stored with { Includes = row => names.Contains(NameOf(row)) || IsReplaced(row) };
        var pairs = Difference.Pairs(compared.Rows, wanted).Where(one => one.After is not null).ToList();
        var others = compared.Rows.Where(row => !names.Contains(NameOf(row)));
        var leftOut = import.Rows.Count - wanted.Count;
        if (import.KeepsExisting)
        {
            HashSet<string?> lists =
                [.. compared.Rows.Where(IsReplaced).Select(ListOf).Where(list => list is not null)];
            var absent = pairs.FindAll(one => one.Before is null && !lists.Contains(ListOf(one.After!)));
            HashSet<string> added = [.. absent.Select(one => NameOf(one.After!))];
            var values = files.Settings.Where(one => one.Row is not null && added.Contains(one.Key));
            new StoredSettings(new(values, files.Separator)).RequireAgreement(others);
            return new(absent) { OwnKeysLeftOut = leftOut };
        }

        RequireNoClaims(pairs);
        RequireNoTakeover(pairs, import.TakesOverExpiring);
        settings.RequireAgreement(others);
        return new(pairs) { Compared = compared, OwnKeysLeftOut = leftOut };

        bool IsReplaced(KeyValue row) => row.Lease == 0 && !IsSecret(row) && settings.IsReplaced(row);

        string? ListOf(KeyValue row) => files.ListOf(NameOf(row));
    }

    private static List<KeyValue> WithoutOwnKeys(IEnumerable<KeyValue> rows) =>
        [.. rows.Where(row => !OwnKeys.Contains(row))];

    /// <summary>Returns the ranges for the items of the outermost lists and for the nulls, so that the change
    /// fails if another client adds such a key.</summary>
    private static IEnumerable<RangeRequest> ListsAndNulls(SettingTree files)
    {
        foreach (var (key, kind, _) in files.Settings)
        {
            if (kind == SettingKind.Null)
            {
                yield return new() { Key = KvText.Encode(key) };
            }
            else if (kind == SettingKind.List && files.ListOf(key) is null)
            {
                var start = KvText.Encode(key + files.Separator);
                yield return new() { Key = [.. start, (byte)'0'], RangeEnd = [.. start, '9' + 1] };
            }
        }
    }

    /// <summary>A file has no leases, so the registration of a program would outlive that program.</summary>
    private static void RequireNoTakeover(List<Difference> pairs, bool isAllowed)
    {
        if (!isAllowed && pairs.Find(one => one.HadLease && one.After is not null).Before is { } expiring)
        {
            var message = $"The key '{NameOf(expiring)}' expires, so it belongs to a running program, and "
                + "this change would make it permanent.";
            throw new PlanRefusal(FailureKind.NeedsTakeover, RpcCode.FailedPrecondition, message, expiring);
        }
    }
}
