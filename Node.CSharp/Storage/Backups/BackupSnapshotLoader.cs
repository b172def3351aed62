using K4os.Compression.LZ4;
using Kv.Core.Apply;
using Kv.Core.Mvcc;
using Kv.Node.Storage.Values;

namespace Kv.Node.Storage.Backups;

/// <summary>Builds a state from the parts of a snapshot.</summary>
internal static class BackupSnapshotLoader
{
    /// <summary>Loads a snapshot and compares its hash with that of the cluster.</summary>
    /// <param name="values">Receives the large values; null to keep them in memory.</param>
    /// <param name="losses">If set, unusable parts are skipped and described here.</param>
    /// <exception cref="InvalidDataException">The snapshot is damaged or incomplete.</exception>
    public static async Task<StoreState> LoadAsync(BackupArchive archive, SnapshotName name, TemporaryValues? values, List<string>? losses, CancellationToken token)
    {
        var manifest = await SnapshotManifest.ReadAsync(archive, name, token);
        var records = new List<byte[]>();
        foreach (var part in manifest.Records)
        {
            if (await UnpackAsync(part, "leases, users, roles and v2 keys are missing: authentication is disabled, and keys with a lease do not expire") is { } content)
            {
                records.AddRange(Split(content));
            }
            else
            {
                // Records are counted from the end.
                records.Clear();
            }
        }

        records.AddRange(Split(manifest.Tail));
        var rest = losses is [_, ..] ? null : ReadRest([.. records.SkipLast(manifest.Rows.Length)]) ?? throw Invalid();
        if (records.Count < manifest.Rows.Length)
        {
            losses?.Add("keys that were deleted may be back");
            records.InsertRange(0, Enumerable.Repeat<byte[]>([], manifest.Rows.Length));
        }

        var import = new StateImport();
        foreach (var (rows, kept) in manifest.Rows.Zip(records.TakeLast(manifest.Rows.Length).Select(KeptRows.Decode)))
        {
            var content = await UnpackAsync(
                rows.Part,
                $"writes of revisions {rows.First.Revision} to {rows.Last.Revision} are lost: keys that were last changed then are missing, outdated or back after a deletion");
            if (!RowCodec.Decode(content ?? []).Where(row => kept?.Contains(RowPosition.Of(row)) != false).All(row => import.AddRow(Detach(Fitting(row), values))))
            {
                throw Invalid();
            }
        }

        var state = rest is null ? import.Complete(Convert.ToUInt64(manifest.Owner.ClusterId, 16), [], [], name.Index, name.Term) : import.AddTo(rest);
        return state is not null && (losses is [_, ..] || (state.AppliedIndex, state.AppliedTerm, state.HashKv(0).Item2) == (name.Index, name.Term, manifest.Hash))
            ? state
            : throw Invalid();

        InvalidDataException Invalid() => new($"{name.Path} is incomplete, or its hash differs from that of the cluster");

        // The deletion at the end of a lease may be in a lost part.
        Row Fitting(Row row) => losses is not null && rest is not null && row.Lease != 0 && rest.FindLease(row.Lease) is null
            ? new Row(row.Key, default, createRevision: 0, row.ModRevision, row.SubRevision, version: 0, lease: 0, isTombstone: true)
            : row;

        async Task<byte[]?> UnpackAsync(Part part, string consequence)
        {
            try
            {
                return LZ4Pickler.Unpickle(await archive.ReadAsync(part.ObjectIn(name), token));
            }
            catch (InvalidDataException damage) when (losses is not null)
            {
                losses.Add($"{consequence} ({damage.Message})");
                return null;
            }
        }
    }

    /// <summary>Returns the state without its rows; null if the blocks are invalid.</summary>
    private static StoreState? ReadRest(byte[][] blocks)
    {
        var reader = new SnapshotReader();
        return blocks.TakeLast(SnapshotManifest.HeadBlocks).Concat(blocks.SkipLast(SnapshotManifest.HeadBlocks)).All(block => reader.ReadBlock(block))
            ? reader.Complete()
            : null;
    }

    /// <summary>Returns a row that does not keep its whole part in memory.</summary>
    private static Row Detach(Row row, TemporaryValues? values)
    {
        var value = ValueReader.Read(row);
        var place = values?.TryAdd(value.Span);
        var copy = new Row(
            row.Key.ToArray(), place is null ? value.ToArray() : value, row.CreateRevision, row.ModRevision, row.SubRevision, row.Version, row.Lease,
            row.IsTombstone);
        return place is null ? copy : copy.MovedTo(place);
    }

    private static IEnumerable<byte[]> Split(byte[] records)
    {
        using var reader = new BinaryReader(new MemoryStream(records));
        while (reader.BaseStream.Position < records.Length)
        {
            yield return reader.ReadBytes(reader.ReadInt32());
        }
    }
}
