using Kv.Client.Core.Host;
using Kv.Client.Core.Keys;
using Kv.Client.Core.Locks;
using Kv.Client.Core.Messages;
using Kv.Client.Core.Text;
using static Kv.Client.Core.Changes.PlanRules;

namespace Kv.Client.Core.Changes;

/// <summary>Decides a copy or a move of keys, with their values and leases.</summary>
internal sealed class TransferRules
{
    private readonly TransferIntent _transfer;
    private readonly ComparedKeys _sources;
    private readonly List<Pair> _pairs = [];
    private readonly int _ownKeys;
    private readonly int _expiringKeys;

    /// <param name="sources">The keys of <see cref="FoldersOf"/> and <see cref="NamedBy"/>.</param>
    public TransferRules(TransferIntent transfer, ComparedKeys sources)
    {
        HashSet<string> names = [.. sources.Named.Select(one => KvText.Decode(one.Key))];
        _transfer = transfer;
        _sources = sources with { Includes = row => names.Contains(NameOf(row)) || !OwnKeys.Contains(row) };
        foreach (var renaming in transfer.Renamings)
        {
            var found = renaming.IsPrefix
                ? PairFolder(renaming, sources, transfer)
                : PairKey(renaming, sources);
            _ownKeys += found.RemoveAll(pair => renaming.IsPrefix && pair.IsOwn);
            _pairs.AddRange(found);
        }

        // The lease of a past value may have ended.
        _expiringKeys = _pairs.RemoveAll(pair => transfer.SourceRevision > 0 && pair.Source.Lease != 0);
        _pairs.RemoveAll(pair => transfer.SourceRevision == 0 && pair.OldName == pair.NewName);
    }

    public IEnumerable<byte[]> Destinations => _pairs.Select(pair => pair.To);

    public static RangeRequest[] FoldersOf(TransferIntent transfer) =>
        [.. transfer.Renamings.Where(one => one.IsPrefix).Select(one => KeyRanges.OfPrefix(one.From))];

    public static RangeRequest[] NamedBy(TransferIntent transfer) =>
        [.. from one in transfer.Renamings where !one.IsPrefix select new RangeRequest { Key = one.From }];

    /// <param name="stored">Those of the <see cref="Destinations"/> that exist.</param>
    public KeyChange Decide(List<KeyValue> stored)
    {
        var differences = Transfer(_pairs, stored, _transfer);
        RequireNoClaims(differences);

        // A copy is correct for the revision that was read, but a move must leave no key behind.
        return new(differences)
        {
            Compared = _transfer.IsMove && _sources.Folders.Length > 0 ? _sources : null,
            OwnKeysLeftOut = _ownKeys,
            ExpiringLeftOut = _expiringKeys,
        };
    }

    private static List<Pair> PairKey(Renaming renaming, ComparedKeys sources)
    {
        if (sources.RowsIn(new() { Key = renaming.From }).FirstOrDefault() is not { } row)
        {
            var message = $"The key '{KvText.Decode(renaming.From)}' does not exist.";
            throw new PlanRefusal(FailureKind.KeyNotFound, RpcCode.NotFound, message, renaming.From);
        }

        return LockQueue.IsClaim(row) ? throw ClaimError(row) : [new(row, renaming.To)];
    }

    private static List<Pair> PairFolder(Renaming renaming, ComparedKeys sources, TransferIntent transfer)
    {
        var (from, to, _) = renaming;
        var rows = sources.RowsIn(KeyRanges.OfPrefix(from))
            .Where(row => renaming.Filter?.Invoke(row.Key) != false).ToList();
        if (rows.Count == 0)
        {
            var message = $"No key below '{KvText.Decode(from)}' is selected. If that is expected, check "
                + "for keys first.";
            throw new PlanRefusal(FailureKind.KeyNotFound, RpcCode.NotFound, message);
        }

        if (transfer.MaySplit && to.Length > from.Length
            && rows.Find(row => KeyBytes.Begins(row.Key, to)) is { } inner)
        {
            var message = $"The destination is inside the source, and already has the key '{NameOf(inner)}'. "
                + "An interrupted command may have written it, so name the remaining keys one by one.";
            throw PlanRefusal.Conflict(message, inner);
        }

        // The new name of one key may be the name of another, which must be written first if the change is
        // split.
        var ordered = rows.OrderBy(row => to.Length > from.Length ? -row.Key.Length : row.Key.Length);
        return [.. ordered.Select(row => new Pair(row, KeyBytes.ReplacePrefix(row.Key, from.Length, to)))];
    }

    private static List<Difference> Transfer(List<Pair> pairs, List<KeyValue> stored, TransferIntent transfer)
    {
        var existing = stored.ToDictionary(NameOf);
        HashSet<string> vacated = transfer.IsMove ? [.. pairs.Select(pair => pair.OldName)] : [];
        HashSet<string> written = transfer.IsMove ? [.. pairs.Select(pair => pair.NewName)] : [];
        Dictionary<string, Pair> planned = new(pairs.Count);
        List<Difference> differences = [];
        foreach (var pair in pairs)
        {
            var (source, name) = (pair.Source, pair.NewName);
            if (planned.TryGetValue(name, out var other))
            {
                RequireSameSource(pair, other);
                continue;
            }

            planned[name] = pair;
            var mayReplace = transfer.MayReplace || vacated.Contains(name);
            if (existing.TryGetValue(name, out var replaced) && !mayReplace)
            {
                var message = $"The key '{name}' already exists.";
                throw new PlanRefusal(FailureKind.KeyExists, RpcCode.FailedPrecondition, message, replaced);
            }

            var copy = new KeyValue { Key = pair.To, Value = source.Value, Lease = source.Lease };
            differences.Add(new(replaced, copy));
            if (transfer.IsMove && written.Add(pair.OldName))
            {
                differences.Add(new(source, null));
            }
        }

        return differences;
    }

    private static void RequireSameSource(Pair pair, Pair other)
    {
        if (pair.OldName != other.OldName)
        {
            var message =
                $"The keys '{other.OldName}' and '{pair.OldName}' would both become '{pair.NewName}'.";
            throw PlanRefusal.Conflict(message, null);
        }
    }

    /// <summary>A key and its destination.</summary>
    private sealed record Pair(KeyValue Source, byte[] To)
    {
        public string OldName { get; } = KvText.Decode(Source.Key);

        public string NewName { get; } = KvText.Decode(To);

        public bool IsOwn => OwnKeys.Contains(Source) || TaskKeys.IsOwn(To);
    }
}
