using System.Security.Cryptography;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Errors;
using Newtonsoft.Json;

namespace Kv.PowerShell.Commands;

/// <summary>The file with reviewed differences, and the state that they were computed for. Claims on locks
/// are not part of that state, because the pipeline that applies the plan may hold one.</summary>
internal sealed class SyncPlan
{
    private const string CurrentFormat = "kv-plan 1";

    /// <summary>The values of the largest change in base64, and the names of many more keys.</summary>
    private const long FileBytesMax = 512 << 20;

    public string? Format { get; set; }

    public ulong ClusterId { get; set; }

    public byte[] Prefix { get; set; } = [];

    /// <summary>The comment of the change, unless the command that applies the plan has one.</summary>
    public string? Comment { get; set; }

    /// <summary>The names and revisions of all keys with the prefix.</summary>
    public KeyValue[] Stored { get; set; } = [];

    /// <summary>Tells clusters apart that were created with the same id.</summary>
    public byte[] ValuesHash { get; set; } = [];

    public KeyValue[] Puts { get; set; } = [];

    public byte[][] Deletes { get; set; } = [];

    public static SyncPlan Of(ulong clusterId, byte[] prefix, List<KeyValue> stored, KeyChange change) =>
        new()
        {
            Format = CurrentFormat,
            ClusterId = clusterId,
            Prefix = prefix,
            Stored = [.. Settled(stored).Select(WithoutValue)],
            ValuesHash = HashOf(Settled(stored)),
            Puts = [.. change.Differences.Select(static one => one.After).OfType<KeyValue>()],
            Deletes =
            [.. change.Differences.Where(static one => one.After is null).Select(static one => one.Key)],
        };

    /// <exception cref="KvValueException">The file is not a plan.</exception>
    public static SyncPlan Read(string path)
    {
        using var text = new StreamReader(
            Kv.Node.Net.BoundedInput.Whole(File.OpenRead(path), path, FileBytesMax));
        try
        {
            var plan = GatewayJson.Read<SyncPlan>(text);
            return plan.Format == CurrentFormat
                ? plan
                : throw new JsonSerializationException("The format is unknown.");
        }
        catch (JsonException problem)
        {
            throw KeyFile.Invalid($"{path} is not a plan from Sync-KvKey -OutPlan: {problem.Message}");
        }
    }

    /// <summary>Returns the change for the current keys. It is empty if the plan has already been
    /// applied.</summary>
    /// <exception cref="KvException">Anything else has changed.</exception>
    public async Task<KeyChange> VerifyAsync(ClusterClient client, Call call)
    {
        var (reader, range) = (new KeyReader(client, call), KeyBytes.PrefixRange(Prefix));
        var all = await reader.ReadAsync(range).ConfigureAwait(false);
        if (client.Cluster.Id != ClusterId)
        {
            var message =
                $"The plan is for cluster {ClusterId:x}, but this is cluster {client.Cluster.Id:x}.";
            throw ChangeWriter.Conflict(client, message, null);
        }

        var current = all.ToDictionary(static row => KvText.Decode(row.Key));
        List<Difference> planned =
        [
            .. Puts.Select(row => new Difference(Find(row.Key), row)),
            .. Deletes.Select(Find).OfType<KeyValue>().Select(static row => new Difference(row, null)),
        ];
        var changed = Difference.Pairs(Stored, Settled(all))
            .Where(static one => one.Before?.ModRevision != one.After?.ModRevision).ToList();
        HashSet<string> own = [.. Puts.Select(static row => row.Key).Concat(Deletes).Select(KvText.Decode)];
        if (!planned.Exists(static one => one.ChangesValue)
            && changed.TrueForAll(one => own.Contains(KvText.Decode(one.Key))))
        {
            return new([]);
        }

        if (changed.Count > 0)
        {
            throw ChangeWriter.Conflict(client, changed.ConvertAll(static one => one.Key), changed[0].After);
        }

        if (!HashOf(Settled(all)).SequenceEqual(ValuesHash))
        {
            throw ChangeWriter.Conflict(client, "The plan is for another cluster with the same id.", null);
        }

        return new([.. planned.OrderBy(static one => one.Key, KeyBytes.Order)])
        {
            Scope = (new(range.Key, range.RangeEnd!, all.Count), reader.Revision),
        };

        KeyValue? Find(byte[] key) => current.TryGetValue(KvText.Decode(key), out var row) ? row : null;
    }

    private static IEnumerable<KeyValue> Settled(List<KeyValue> rows) =>
        rows.Where(static row => !LockQueue.IsClaim(row));

    private static KeyValue WithoutValue(KeyValue row) =>
        new() { Key = row.Key, ModRevision = row.ModRevision };

    private static byte[] HashOf(IEnumerable<KeyValue> rows)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        foreach (var row in rows)
        {
            hash.AppendData(row.Value);
        }

        return hash.GetHashAndReset();
    }
}
