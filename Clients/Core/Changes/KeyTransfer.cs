using Kv.Client.Core.Messages;

namespace Kv.Client.Core;

/// <summary>A key and its new name, or a prefix and the prefix that replaces it.</summary>
internal readonly record struct Renaming(byte[] From, byte[] To, bool IsPrefix = false);

/// <summary>Plans a copy or a move of keys, with their values and leases. Claims on locks and elections stay
/// where they are.</summary>
internal sealed class KeyTransfer(ClusterClient client, bool isMove, bool mayReplace)
{
    /// <summary>The claims that the last plan has left out.</summary>
    public List<byte[]> Claims { get; private set; } = [];

    /// <summary>Whether the change may take several revisions, and so may be repeated halfway.</summary>
    public bool MaySplit { get; init; }

    /// <summary>Reads the sources and the destinations at one revision.</summary>
    public async Task<KeyChange> PlanAsync(IReadOnlyList<Renaming> renamings, Call call)
    {
        var reader = new KeyReader(client, call);
        var named = await reader.ReadKeysAsync(renamings.Where(one => !one.IsPrefix).Select(one => one.From))
            .ConfigureAwait(false);
        var byKey = named.ToDictionary(row => KvText.Decode(row.Key));
        List<Pair> pairs = [];
        foreach (var (from, to, isPrefix) in renamings)
        {
            if (isPrefix)
            {
                var rows = await reader.ReadAsync(KeyBytes.PrefixRange(from)).ConfigureAwait(false);
                if (MaySplit && to.Length > from.Length
                    && rows.Find(row => KeyBytes.Begins(row.Key, to)) is { } inner)
                {
                    var message = "The destination is inside the source, and already has the key "
                        + $"'{KvText.Decode(inner.Key)}'. An interrupted command may have written it, so "
                        + "name the remaining keys one by one.";
                    throw ChangeWriter.Conflict(client, message, inner);
                }

                // The new name of one key may be the name of another, which must be written first if the
                // change is split.
                var ordered = rows.OrderBy(row => to.Length > from.Length ? -row.Key.Length : row.Key.Length);
                pairs.AddRange(
                    ordered.Select(row => new Pair(row, KeyBytes.ReplacePrefix(row.Key, from.Length, to))));
            }
            else if (byKey.TryGetValue(KvText.Decode(from), out var row))
            {
                pairs.Add(new(row, to));
            }
            else
            {
                var message = $"The key '{KvText.Decode(from)}' does not exist.";
                throw client.Fail(new(FailureKind.KeyNotFound, RpcCode.NotFound, message) { Request = from });
            }
        }

        Claims = [.. pairs.Select(pair => pair.Source).Where(LockQueue.IsClaim).Select(row => row.Key)];
        pairs.RemoveAll(pair => LockQueue.IsClaim(pair.Source) || pair.OldName == pair.NewName);
        return Plan(pairs, await reader.ReadKeysAsync(pairs.Select(pair => pair.To)).ConfigureAwait(false));
    }

    private KeyChange Plan(List<Pair> pairs, List<KeyValue> stored)
    {
        var existing = stored.ToDictionary(row => KvText.Decode(row.Key));
        HashSet<string> vacated = isMove ? [.. pairs.Select(pair => pair.OldName)] : [];
        HashSet<string> written = isMove ? [.. pairs.Select(pair => pair.NewName)] : [];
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
            if (existing.TryGetValue(name, out var replaced) && !mayReplace && !vacated.Contains(name))
            {
                throw client.Fail(
                    new(
                        FailureKind.KeyExists, RpcCode.FailedPrecondition,
                        $"The key '{name}' already exists.")
                    {
                        Request = replaced,
                    });
            }

            var copy = new KeyValue { Key = pair.To, Value = source.Value, Lease = source.Lease };
            differences.Add(new(replaced, copy));
            if (isMove && written.Add(pair.OldName))
            {
                differences.Add(new(source, null));
            }
        }

        return new(differences);
    }

    private void RequireSameSource(Pair pair, Pair other)
    {
        if (pair.OldName != other.OldName)
        {
            var message =
                $"The keys '{other.OldName}' and '{pair.OldName}' would both become '{pair.NewName}'.";
            throw ChangeWriter.Conflict(client, message, null);
        }
    }

    /// <summary>A key and its destination.</summary>
    private sealed record Pair(KeyValue Source, byte[] To)
    {
        public string OldName { get; } = KvText.Decode(Source.Key);

        public string NewName { get; } = KvText.Decode(To);
    }
}
