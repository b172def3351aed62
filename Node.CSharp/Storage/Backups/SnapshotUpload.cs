using System.Buffers;
using System.Buffers.Binary;
using K4os.Compression.LZ4;
using Kv.Core.Apply;
using Kv.Core.Mvcc;
using Kv.Node.Storage.Values;

namespace Kv.Node.Storage.Backups;

/// <summary>Uploads one snapshot, without the parts that it shares with an earlier one.</summary>
/// <remarks>Another member may prune at the same time. A ticket protects the new parts, and the earlier snapshot protects the shared
/// ones. If both still exist after the manifest is stored, every pruner that misses one of them finds the manifest.</remarks>
/// <param name="archive">A recent listing.</param>
/// <param name="partBytes">The size at which a part is full.</param>
internal sealed class SnapshotUpload(BackupArchive archive, SnapshotName name, StoreState state, int partBytes, CancellationToken token)
{
    private readonly IBackupStore _store = archive.Store;
    private readonly List<RowsPart> _rows = [];
    private readonly List<byte[]> _kept = [];
    private readonly List<Part> _records = [];
    private readonly ArrayBufferWriter<byte> _tail = new();
    private int _added;

    /// <summary>An earlier snapshot of the same history; null to share nothing.</summary>
    public SnapshotName? Previous { get; init; }

    /// <summary>The uploading member, which deletes the remains of its own failed uploads without waiting.</summary>
    public ulong Member { get; init; }

    /// <param name="check">Called with the hash of the keys before the snapshot counts. May throw.</param>
    public async Task RunAsync(BackupOwner owner, ValueReader values, Func<uint, Task> check)
    {
        var ticket = $"{BackupNames.Uploads}{name.PartPrefix}{Member:x}";
        await _store.PutAsync(ticket, default, token);
        // Nothing is shared between keys, so that an old one can be retired.
        var previous = Previous is not null && Previous.Key == name.Key ? await TryReadAsync(Previous) : null;
        await PutRowsAsync([.. previous?.Rows.Where(rows => archive.Has(rows.Part)) ?? []], values);
        await PutRecordsAsync([.. previous?.Records.Where(archive.Has) ?? []]);
        var manifest = new SnapshotManifest(owner, state.HashKv(0).Item2, [.. _rows], [.. _records], _tail.WrittenSpan.ToArray());

        // Another cluster may claim the destination until it has a snapshot.
        if (manifest.Parts().Select(part => part.Name).Except(await _store.ListWithCopiesAsync(BackupNames.Parts, token)).Any()
            || !owner.IsSame(await _store.ReadOwnerAsync(token)))
        {
            throw new BackupStoreException($"snapshot not used: {_store.Address} lost a part of it or changed its owner during the upload");
        }

        await check(manifest.Hash);
        await PutTwiceAsync(name.Path, manifest.Encode());
        if (!await _store.ExistsAsync(ticket, token) || (previous is not null && !(await BackupArchive.ListSnapshotsAsync(_store, token)).Contains(Previous)))
        {
            await _store.DeleteAsync([.. BackupNames.WithCopy(name.Path).Reverse()], token);
            throw new BackupStoreException("snapshot not used: another member may have pruned its parts during the upload");
        }

        await _store.DeleteAsync([ticket], token);
    }

    /// <summary>Bypasses the catalog. If the manifest has become unreadable, the check of another member has skipped its parts.</summary>
    private async Task<SnapshotManifest?> TryReadAsync(SnapshotName snapshot)
    {
        try
        {
            return await SnapshotManifest.ReadAsync(archive, snapshot, token);
        }
        catch (InvalidDataException)
        {
            return null;
        }
    }

    private async Task PutRowsAsync(RowsPart[] available, ValueReader values)
    {
        using var codec = new RowCodec(values);
        RowPosition position = default;
        foreach (var (part, used) in SharingPlan.Choose(state, available, partBytes))
        {
            await AddRowsAsync(state.RowsBetween(position, part.First), codec);
            _rows.Add(part);
            _kept.Add(used == part.Bytes ? [] : KeptRows.Encode(state.RowsIn(part).Select(RowPosition.Of)));
            position = part.Last;
        }

        await AddRowsAsync(state.RowsBetween(position, null), codec);
    }

    private async Task AddRowsAsync(IEnumerable<Row> rows, RowCodec codec)
    {
        using var next = rows.GetEnumerator();
        RowPosition last = default;
        long bytes;
        while (next.MoveNext())
        {
            (var first, bytes) = (RowPosition.Of(next.Current), 0);
            var part = await PutAsync(await codec.EncodeAsync(TakePart(), token), []);
            _rows.Add(new RowsPart(part, first, last, bytes));
            _kept.Add([]);
        }

        IEnumerable<Row> TakePart()
        {
            do
            {
                (last, bytes) = (RowPosition.Of(next.Current), bytes + RowCodec.SizeOf(next.Current));
                yield return next.Current;
            }
            while (bytes < partBytes && next.MoveNext());
        }
    }

    private async Task PutRecordsAsync(Part[] available)
    {
        await AddRecordsAsync(Blocks().Skip(SnapshotManifest.HeadBlocks), available);
        await AddRecordsAsync(Blocks().Take(SnapshotManifest.HeadBlocks).Concat(_kept), available);
    }

    private IEnumerable<byte[]> Blocks()
    {
        var writer = new SnapshotWriter(StateImport.WithoutRows(state));
        for (var block = new ArrayBufferWriter<byte>(); writer.WriteBlock(block, []); block.ResetWrittenCount())
        {
            yield return block.WrittenSpan.ToArray();
        }
    }

    private async Task AddRecordsAsync(IEnumerable<byte[]> records, Part[] available)
    {
        foreach (var record in records)
        {
            BinaryPrimitives.WriteInt32LittleEndian(_tail.GetSpan(sizeof(int)), record.Length);
            _tail.Advance(sizeof(int));
            _tail.Write(record);
            await CutAsync(partBytes);
        }

        await CutAsync(partBytes / SharingPlan.SmallDivisor);

        async Task CutAsync(int bytesMax)
        {
            if (_tail.WrittenCount > bytesMax)
            {
                _records.Add(await PutAsync(LZ4Pickler.Pickle(_tail.WrittenSpan), available));
                _tail.ResetWrittenCount();
            }
        }
    }

    private async Task<Part> PutAsync(ReadOnlyMemory<byte> packed, Part[] available)
    {
        var hash = Part.HashOf(packed.Span);
        if (Array.Find(available, part => part.Hash == hash) is { } shared)
        {
            return shared;
        }

        var added = new Part($"{name.PartPrefix}{++_added}", hash);
        await PutTwiceAsync(added.Path, packed);
        return added;
    }

    private async Task PutTwiceAsync(string path, ReadOnlyMemory<byte> content)
    {
        foreach (var copy in BackupNames.WithCopy(path))
        {
            await _store.PutVerifiedAsync(copy, content, token);
        }
    }
}
