using Kv.Core.Apply;
using Kv.Core.Mvcc;
using Kv.Node.Storage.Values;

namespace Kv.Node.Storage.Backups;

/// <summary>Builds a state from the parts of a snapshot.</summary>
internal static class SnapshotDownload
{
    /// <summary>Loads a snapshot and compares its hash with that of the cluster.</summary>
    /// <param name="values">Receives the large values; null to keep them in memory.</param>
    /// <exception cref="InvalidDataException">The snapshot is damaged or incomplete.</exception>
    public static async Task<StoreState> LoadAsync(BackupArchive archive, SnapshotName name, TemporaryValues? values, CancellationToken token)
    {
        var manifest = await SnapshotManifest.ReadAsync(archive.Store, name, token);
        var records = new List<byte[]>();
        foreach (var part in manifest.Records)
        {
            records.AddRange(Split(await part.UnpackAsync(archive.Store, archive.Exclude, token)));
        }

        records.AddRange(Split(manifest.Tail));
        var import = new StateImport();
        var isValid = true;
        foreach (var (rows, kept) in manifest.Rows.Zip(records.TakeLast(manifest.Rows.Length).Select(KeptRows.Decode)))
        {
            isValid &= RowCodec.Decode(await rows.Part.UnpackAsync(archive.Store, archive.Exclude, token))
                .Where(row => kept?.Contains(RowPosition.Of(row)) != false)
                .All(row => import.AddRow(Detach(row, values)));
        }

        var (reader, blocks) = (new SnapshotReader(), records.SkipLast(manifest.Rows.Length).ToArray());
        isValid &= blocks.TakeLast(SnapshotManifest.HeadBlocks).Concat(blocks.SkipLast(SnapshotManifest.HeadBlocks)).All(block => reader.ReadBlock(block));
        return isValid && reader.Complete() is { } rest && import.AddTo(rest) is { } state
            && (state.AppliedIndex, state.AppliedTerm, state.HashKv(0).Item2) == (name.Index, name.Term, manifest.Hash)
                ? state
                : throw new InvalidDataException($"{name.Path} is incomplete, or its hash differs from that of the cluster");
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
