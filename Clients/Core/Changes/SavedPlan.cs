using System.Globalization;
using System.Security.Cryptography;
using Kv.Client.Core.Messages;
using Kv.Client.Core.Text;

namespace Kv.Client.Core.Changes;

/// <summary>The contents of a plan's file: reviewed differences, and the keys that they were computed
/// for.</summary>
internal sealed class SavedPlan
{
    public const string CurrentFormat = "kv-plan 2";

    private const int DigestBytes = 8;

    public string? Format { get; set; }

    public ulong ClusterId { get; set; }

    /// <summary>The revision at which the keys were compared.</summary>
    public long Revision { get; set; }

    public byte[] Prefix { get; set; } = [];

    public bool IncludesLeased { get; set; }

    /// <summary>Whether the change may exceed the <see cref="WatcherLimit"/>.</summary>
    public bool AllowsLarge { get; set; }

    /// <summary>The comment of the change, unless the command that applies the plan has one.</summary>
    public string? Comment { get; set; }

    /// <summary>The names and revisions of the compared keys.</summary>
    public KeyValue[] Stored { get; set; } = [];

    /// <summary>Distinguishes clusters that were created with the same id.</summary>
    public byte[] ValuesHash { get; set; } = [];

    public KeyValue[] Puts { get; set; } = [];

    public byte[][] Deletes { get; set; } = [];

    public static SavedPlan Of(ulong clusterId, SyncIntent sync, KeyChange change)
    {
        var compared = change.Compared!;
        return new()
        {
            Format = CurrentFormat,
            ClusterId = clusterId,
            Revision = compared.Revision,
            Prefix = sync.Folder!,
            IncludesLeased = sync.IncludesLeased,
            AllowsLarge = change.AllowsLarge,
            Stored = [.. compared.Included.Select(WithoutValue)],
            ValuesHash = HashOf(compared.Included.Select(row => row.Value)),
            Puts = [.. change.Differences.Select(one => one.After).OfType<KeyValue>()],
            Deletes = [.. change.Differences.Where(one => one.After is null).Select(one => one.Key)],
        };
    }

    /// <summary>Returns a short text that identifies what the plan does, and to which keys. It is the same
    /// for two reviews of the same state, and does not depend on the layout of the file.</summary>
    public string Digest()
    {
        var summary = FormattableString.Invariant(
            $"{ClusterId} {IncludesLeased} {AllowsLarge} {Stored.Length} {Puts.Length} {Deletes.Length}");
        byte[][] head = [KvText.Encode(summary), Prefix, ValuesHash];
        var parts = head
            .Concat(Stored.SelectMany(row => new[] { row.Key, Number(row.ModRevision) }))
            .Concat(Puts.SelectMany(row => new[] { row.Key, row.Value, Number(row.Lease) }))
            .Concat(Deletes);
        var bytes = HashOf(parts).Take(DigestBytes);
        return string.Concat(bytes.Select(part => part.ToString("x2", CultureInfo.InvariantCulture)));
    }

    /// <summary>Returns the keys of the plan outside its folder.</summary>
    public RangeRequest[] Named() =>
        [.. from key in Keys() where !KeyBytes.Begins(key, Prefix) select new RangeRequest { Key = key }];

    /// <summary>Returns the change for the current keys. It is empty if the plan has already been
    /// applied.</summary>
    /// <param name="stored">The folder and the <see cref="Named"/> keys.</param>
    /// <exception cref="PlanRefusal">A compared key has changed.</exception>
    public KeyChange Decide(ulong clusterId, ComparedKeys stored)
    {
        if (clusterId != ClusterId)
        {
            var message = $"The plan is for cluster {ClusterId:x}, but this is cluster {clusterId:x}.";
            throw PlanRefusal.Conflict(message, null);
        }

        HashSet<string> names = [.. Keys().Select(KvText.Decode)];
        var compared = stored with { Includes = IsCompared };
        List<Difference> planned =
        [
            .. Puts.Select(row => new Difference(Find(row.Key), row)),
            .. Deletes.Select(Find).OfType<KeyValue>().Select(row => new Difference(row, null)),
        ];
        var changed = Difference.Pairs(Stored, compared.Included).Where(one => one.ChangesRevision).ToList();
        HashSet<string> written = [.. Puts.Select(row => row.Key).Concat(Deletes).Select(KvText.Decode)];
        if (!planned.Exists(one => one.ChangesValue || one.HadLease)
            && changed.TrueForAll(one => written.Contains(KvText.Decode(one.Key))))
        {
            return new([]);
        }

        if (PlanRules.FindConflict(changed) is { } conflict)
        {
            throw conflict;
        }

        if (!HashOf(compared.Included.Select(row => row.Value)).SequenceEqual(ValuesHash))
        {
            throw PlanRefusal.Conflict("The plan is for another cluster with the same id.", null);
        }

        return new([.. planned.OrderBy(one => one.Key, KeyBytes.Order)])
        {
            Compared = compared,
            AllowsLarge = AllowsLarge,
        };

        KeyValue? Find(byte[] key) => compared.RowsIn(new() { Key = key }).FirstOrDefault();

        bool IsCompared(KeyValue row) =>
            names.Contains(KvText.Decode(row.Key)) || SyncIntent.MayRemove(row, IncludesLeased);
    }

    /// <summary>Returns few ranges that contain these sorted keys, and no other key outside the
    /// folder.</summary>
    public List<RangeRequest> RangesAround(List<byte[]> keys)
    {
        var inFolder = keys.FindAll(key => KeyBytes.Begins(key, Prefix));
        var ranges = keys.Except(inFolder).Select(key => new RangeRequest { Key = key }).ToList();
        if (inFolder.Count > 0)
        {
            ranges.Add(new() { Key = inFolder[0], RangeEnd = [.. inFolder[inFolder.Count - 1], 0] });
        }

        return ranges;
    }

    private static byte[] Number(long number) => KvText.Encode(number.ToString(CultureInfo.InvariantCulture));

    private static KeyValue WithoutValue(KeyValue row) =>
        new() { Key = row.Key, ModRevision = row.ModRevision };

    private static byte[] HashOf(IEnumerable<byte[]> parts)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        foreach (var part in parts)
        {
            hash.AppendData(KvText.Encode(FormattableString.Invariant($"{part.Length}:")));
            hash.AppendData(part);
        }

        return hash.GetHashAndReset();
    }

    private IEnumerable<byte[]> Keys() => Stored.Concat(Puts).Select(row => row.Key);
}
