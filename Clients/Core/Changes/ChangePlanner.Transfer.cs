// Plans a copy or a move of keys, with their values and leases.

using Kv.Client.Core.Host;
using Kv.Client.Core.Keys;
using Kv.Client.Core.Locks;
using Kv.Client.Core.Messages;
using Kv.Client.Core.Text;

namespace Kv.Client.Core.Changes;

internal sealed partial class ChangePlanner
{
    private async Task<KeyChange> TransferAsync(TransferIntent transfer)
    {
        var reader = transfer.SourceRevision > 0 ? new(client, call, transfer.SourceRevision) : _reader;
        var folders = transfer.Renamings.Where(one => one.IsPrefix).ToList();
        var named = transfer.Renamings.Where(one => !one.IsPrefix).ToList();
        HashSet<string> names = [.. named.Select(one => KvText.Decode(one.From))];
        var sources = await ComparedKeys.ReadAsync(
            reader,
            [.. folders.Select(one => KeyRanges.OfPrefix(one.From))],
            [.. named.Select(one => new RangeRequest { Key = one.From })],
            IsSource).ConfigureAwait(false);

        List<Pair> pairs = [];
        var leftOut = 0;
        foreach (var renaming in transfer.Renamings)
        {
            var found = renaming.IsPrefix
                ? PairFolder(renaming, sources, transfer)
                : PairKey(renaming, sources);
            leftOut += found.RemoveAll(pair => renaming.IsPrefix && pair.IsOwn);
            pairs.AddRange(found);
        }

        // The lease of a past value may have ended.
        var expiring = pairs.RemoveAll(pair => transfer.SourceRevision > 0 && pair.Source.Lease != 0);
        pairs.RemoveAll(pair => transfer.SourceRevision == 0 && pair.OldName == pair.NewName);
        var stored = await _reader.ReadKeysAsync(pairs.Select(pair => pair.To)).ConfigureAwait(false);
        var differences = Transfer(pairs, stored, transfer);
        RequireNoClaims(differences);

        // A copy is correct for the revision that was read, but a move must leave no key behind.
        return new(differences)
        {
            Compared = transfer.IsMove && folders.Count > 0 ? sources : null,
            OwnKeysLeftOut = leftOut,
            ExpiringLeftOut = expiring,
        };

        bool IsSource(KeyValue row) => names.Contains(NameOf(row)) || !OwnKeys.Contains(row);
    }

    private List<Pair> PairKey(Renaming renaming, ComparedKeys sources)
    {
        if (sources.RowsIn(new() { Key = renaming.From }).FirstOrDefault() is not { } row)
        {
            var message = $"The key '{KvText.Decode(renaming.From)}' does not exist.";
            throw client.Fail(
                new(FailureKind.KeyNotFound, RpcCode.NotFound, message) { Request = renaming.From });
        }

        return LockQueue.IsClaim(row) ? throw ClaimError(row) : [new(row, renaming.To)];
    }

    private List<Pair> PairFolder(Renaming renaming, ComparedKeys sources, TransferIntent transfer)
    {
        var (from, to, _) = renaming;
        var rows = sources.RowsIn(KeyRanges.OfPrefix(from))
            .Where(row => renaming.Filter?.Invoke(row.Key) != false).ToList();
        if (rows.Count == 0)
        {
            var message = $"No key below '{KvText.Decode(from)}' is selected. If that is expected, check "
                + "for keys first.";
            throw client.Fail(FailureKind.KeyNotFound, RpcCode.NotFound, message);
        }

        if (transfer.MaySplit && to.Length > from.Length
            && rows.Find(row => KeyBytes.Begins(row.Key, to)) is { } inner)
        {
            var message = $"The destination is inside the source, and already has the key '{NameOf(inner)}'. "
                + "An interrupted command may have written it, so name the remaining keys one by one.";
            throw client.Conflict(message, inner);
        }

        // The new name of one key may be the name of another, which must be written first if the change is
        // split.
        var ordered = rows.OrderBy(row => to.Length > from.Length ? -row.Key.Length : row.Key.Length);
        return [.. ordered.Select(row => new Pair(row, KeyBytes.ReplacePrefix(row.Key, from.Length, to)))];
    }

    private List<Difference> Transfer(List<Pair> pairs, List<KeyValue> stored, TransferIntent transfer)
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
                throw client.Fail(
                    new(FailureKind.KeyExists, RpcCode.FailedPrecondition, message) { Request = replaced });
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

    private void RequireSameSource(Pair pair, Pair other)
    {
        if (pair.OldName != other.OldName)
        {
            var message =
                $"The keys '{other.OldName}' and '{pair.OldName}' would both become '{pair.NewName}'.";
            throw client.Conflict(message, null);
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
