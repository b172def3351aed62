using Kv.Client.Core.Calls;
using Kv.Client.Core.Keys;
using Kv.Client.Core.Messages;
using Kv.Client.Core.Text;

namespace Kv.Client.Core.Changes;

/// <summary>Turns the intent of a command into its change, for all clients. A plan covers everything that
/// was asked for, or fails. It removes keys only if the intent says so, leaves out Kv's own keys, gives no
/// secret a plain value, and lists the keys that it has compared, which must not change before the
/// write. This class only reads; the rules of each intent decide.</summary>
/// <param name="revision">The revision to read; 0 for the newest. A planner makes one plan.</param>
internal sealed class ChangePlanner(ClusterClient client, Call call, long revision = 0)
{
    private readonly KeyReader _reader = new(client, call, revision);

    public async Task<KeyChange> PlanAsync(Intent intent)
    {
        try
        {
            var change = await ChangeOfAsync(intent).ConfigureAwait(false);
            PlanRules.RequireSecretsStay(change.Differences);
            return change;
        }
        catch (PlanRefusal refusal)
        {
            throw client.Fail(refusal.Failure);
        }
    }

    public async Task<KeyRemoval> PlanRemovalAsync(RemoveIntent remove)
    {
        var range = remove.Range;
        var survey = new TxnRequest
        {
            Compare = [KeyRemoval.IsPermanent(range.Key, range.RangeEnd!)],
            Success = [new() { Range = range with { CountOnly = true } }],
            Failure = [new() { Range = range with { CountOnly = true } }],
        };

        // A comparison cannot read a past revision.
        if (revision == 0 && remove is { Filter: null, IsReviewed: false } && !range.Overlaps(TaskKeys.All))
        {
            var found = await client.SendAsync(survey, call).ConfigureAwait(false);
            if (found.Succeeded)
            {
                var whole = new KeyRemoval(remove);
                whole.AddRange(range.Key, range.RangeEnd!, found.Responses[0].Range!.Count);
                (await ReadNamedAsync(remove).ConfigureAwait(false)).ForEach(whole.AddKey);
                (whole.Revision, whole.Header) = (found.Header.Revision, found.Header);
                return whole;
            }
        }

        return await ScanAsync(remove).ConfigureAwait(false);
    }

    private Task<KeyChange> ChangeOfAsync(Intent intent) => intent switch
    {
        SyncIntent sync => SyncAsync(sync),
        ImportIntent import => ImportAsync(import),
        RestoreIntent restore => RestoreAsync(restore),
        TransferIntent transfer => TransferAsync(transfer),
        RemoveIntent remove => RemoveByNameAsync(remove),
        UndoIntent undo => UndoAsync(undo),
        PlanIntent saved => VerifyAsync(saved.Plan),
    };

    private async Task<KeyChange> SyncAsync(SyncIntent sync)
    {
        var named = SyncRules.NamedBy(sync.Rows, sync.Files, sync.Folder);
        var reading = sync.Folder is null
            ? ReadWithContradictionsAsync(named, sync.Files)
            : ReadAsync(_reader, SyncRules.FoldersOf(sync), named);
        return SyncRules.Decide(sync, await reading.ConfigureAwait(false));
    }

    private async Task<KeyChange> ImportAsync(ImportIntent import)
    {
        var named = SyncRules.NamedBy(import.Rows, import.Files, folder: null);
        return SyncRules.Decide(
            import, await ReadWithContradictionsAsync(named, import.Files).ConfigureAwait(false));
    }

    private async Task<ComparedKeys> ReadWithContradictionsAsync(RangeRequest[] named, FileSettings? files)
    {
        var stored = await ReadAsync(_reader, [], named).ConfigureAwait(false);
        if (files is null)
        {
            return stored;
        }

        var scan = new ContradictionScan(_reader, files.Tree, [.. stored.Rows.Select(PlanRules.NameOf)]);
        var found = await scan.RunAsync(files.Prefix).ConfigureAwait(false);
        return found.Count == 0
            ? stored
            : await ReadAsync(_reader, [], [.. named, .. found]).ConfigureAwait(false);
    }

    private async Task<KeyChange> RestoreAsync(RestoreIntent restore)
    {
        var past = new RangePager(client, restore.Range with { Revision = restore.Revision });
        var earlier = restore.Rows ?? await past.ReadAllAsync(call).ConfigureAwait(false);
        var rules = new RestoreRules(restore, earlier);
        rules.RequireKeys();
        if (restore is { IsOnlyKey: false, Revision: not 0 })
        {
            var finding = ChangeList.FindCommandAroundAsync(client, restore.Range, restore.Revision, call);
            rules.RequireWholeCommand(await finding.ConfigureAwait(false));
        }

        var stored = await ReadAsync(_reader, [restore.Range], []).ConfigureAwait(false);
        var differing = rules.Compare(stored);
        return rules.Decide(stored, differing, await LivingLeasesAsync(differing).ConfigureAwait(false));
    }

    private async Task<KeyChange> TransferAsync(TransferIntent transfer)
    {
        var reader = transfer.SourceRevision > 0 ? new(client, call, transfer.SourceRevision) : _reader;
        var (folders, named) = (TransferRules.FoldersOf(transfer), TransferRules.NamedBy(transfer));
        var sources = await ReadAsync(reader, folders, named).ConfigureAwait(false);
        var rules = new TransferRules(transfer, sources);
        return rules.Decide(await _reader.ReadKeysAsync(rules.Destinations).ConfigureAwait(false));
    }

    private async Task<KeyChange> UndoAsync(UndoIntent undo)
    {
        // The revisions that the user has listed may belong to one command, or to interleaved ones.
        SortedDictionary<long, List<Difference>> byLastRevision = [];
        foreach (var command in undo.Commands)
        {
            var parts = await ChangeList.ReadWholeAsync(client, command.Revision, call).ConfigureAwait(false);
            byLastRevision[parts[parts.Count - 1].Revision] = UndoRules.Invert(command, parts, undo.IsForced);
        }

        var all = byLastRevision.Values.SelectMany(differences => differences).ToList();
        var stored = await _reader.ReadKeysAsync(all.Select(one => one.Key)).ConfigureAwait(false);
        var alive = await LivingLeasesAsync(all).ConfigureAwait(false);
        return UndoRules.Decide(undo, byLastRevision.Values.Reverse(), stored, alive);
    }

    private async Task<KeyChange> VerifyAsync(SavedPlan plan)
    {
        RangeRequest[] folders = [KeyRanges.OfPrefix(plan.Prefix)];
        var stored = await ReadAsync(_reader, folders, plan.Named()).ConfigureAwait(false);
        var change = plan.Decide(client.Cluster.Id, stored);

        // An absent key has no revision, so only the history shows that the plan was applied and then undone.
        List<byte[]> added = [.. change.Differences.Where(one => one.Before is null).Select(one => one.Key)];
        HashSet<string> names = [.. added.Select(KvText.Decode)];
        foreach (var range in plan.RangesAround(added))
        {
            var finding = ChangeList.FindWriteAsync(client, range, plan.Revision, IsAdded, call);
            if (await finding.ConfigureAwait(false) is { } written)
            {
                throw client.Fail(PlanRefusal.Changed([written], null).Failure);
            }
        }

        return change;

        bool IsAdded(byte[] key) => names.Contains(KvText.Decode(key));
    }

    /// <summary>Keeps only one page of keys in memory, besides those that are removed by name.</summary>
    private async Task<KeyRemoval> ScanAsync(RemoveIntent remove)
    {
        var removal = new KeyRemoval(remove);
        (await ReadNamedAsync(remove).ConfigureAwait(false)).ForEach(removal.AddKey);
        var scan = new RemovalScan(remove, removal);
        var pager = _reader.Pager(remove.Range with { KeysOnly = !remove.ReturnsKeys });
        while (await OwnKeys.ReadPageAsync(client, pager, call).ConfigureAwait(false) is { } page)
        {
            Array.ForEach(page, scan.Add);
        }

        return scan.Finish(pager.Revision, pager.Header!);
    }

    private async Task<KeyChange> RemoveByNameAsync(RemoveIntent remove)
    {
        var named = await ReadNamedAsync(remove).ConfigureAwait(false);
        var range = remove.Range with { KeysOnly = !remove.ReturnsKeys };
        var pager = _reader.Pager(range);
        List<KeyValue> rows = [];
        while (await OwnKeys.ReadPageAsync(client, pager, call).ConfigureAwait(false) is { } page)
        {
            rows.AddRange(page);
        }

        return RemovalScan.ByName(remove, named, new([range], [], rows, pager.Revision, static _ => true));
    }

    /// <summary>Reads keys, of which the rules then choose those that must stay unchanged.</summary>
    private static Task<ComparedKeys> ReadAsync(
        KeyReader reader, RangeRequest[] folders, RangeRequest[] named) =>
        ComparedKeys.ReadAsync(reader, folders, named, static _ => true);

    private Task<List<KeyValue>> ReadNamedAsync(RemoveIntent remove) =>
        _reader.ReadKeysAsync(remove.NamedKey is { } key ? [key] : []);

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
