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
        List<(KeyValue Source, byte[] To)> pairs = [];
        foreach (var (from, to, isPrefix) in renamings)
        {
            if (isPrefix)
            {
                var rows = await reader.ReadAsync(KeyBytes.PrefixRange(from)).ConfigureAwait(false);
                if (MaySplit && to.Length > from.Length && rows.Find(row => Begins(row.Key, to)) is { } inner)
                {
                    var message = "The destination is inside the source, and already has the key "
                        + $"'{KvText.Decode(inner.Key)}'. An interrupted command may have written it, so "
                        + "name the remaining keys one by one.";
                    throw ChangeWriter.Conflict(client, message, inner);
                }

                // The new name of one key may be the name of another, which must be written first if the
                // change is split.
                var ordered = rows.OrderBy(row => to.Length > from.Length ? -row.Key.Length : row.Key.Length);
                pairs.AddRange(ordered.Select(row => (row, (byte[])[.. to, .. row.Key.Skip(from.Length)])));
            }
            else if (byKey.TryGetValue(KvText.Decode(from), out var row))
            {
                pairs.Add((row, to));
            }
            else
            {
                var message = $"The key '{KvText.Decode(from)}' does not exist.";
                throw client.Fail(new(FailureKind.KeyNotFound, RpcCode.NotFound, message) { Request = from });
            }
        }

        Claims = [.. pairs.Select(pair => pair.Source).Where(LockQueue.IsClaim).Select(row => row.Key)];
        pairs.RemoveAll(pair => LockQueue.IsClaim(pair.Source) || pair.Source.Key.SequenceEqual(pair.To));
        return Plan(pairs, await reader.ReadKeysAsync(pairs.Select(pair => pair.To)).ConfigureAwait(false));
    }

    private static bool Begins(byte[] key, byte[] prefix) => key.Take(prefix.Length).SequenceEqual(prefix);

    private KeyChange Plan(List<(KeyValue Source, byte[] To)> pairs, List<KeyValue> stored)
    {
        var existing = stored.ToDictionary(row => KvText.Decode(row.Key));
        HashSet<string> vacated = isMove ? [.. pairs.Select(pair => KvText.Decode(pair.Source.Key))] : [];
        HashSet<string> written = [.. pairs.Select(pair => KvText.Decode(pair.To))];
        Dictionary<string, KeyValue> sources = [];
        List<Difference> differences = [];
        foreach (var (source, to) in pairs)
        {
            var name = KvText.Decode(to);
            if (sources.TryGetValue(name, out var other))
            {
                RequireSame(source, other, name);
                continue;
            }

            sources[name] = source;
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

            differences.Add(new(replaced, new() { Key = to, Value = source.Value, Lease = source.Lease }));
            if (isMove && written.Add(KvText.Decode(source.Key)))
            {
                differences.Add(new(source, null));
            }
        }

        return new(differences);
    }

    private void RequireSame(KeyValue source, KeyValue other, string destination)
    {
        if (!source.Key.SequenceEqual(other.Key))
        {
            var message =
                $"The keys '{KvText.Decode(other.Key)}' and '{KvText.Decode(source.Key)}' would both "
                + $"become '{destination}'.";
            throw ChangeWriter.Conflict(client, message, null);
        }
    }
}
