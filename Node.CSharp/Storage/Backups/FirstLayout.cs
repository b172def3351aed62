using Kv.Core.Apply;
using Kv.Node.Storage.Snapshots;
using Kv.Node.Storage.Values;

namespace Kv.Node.Storage.Backups;

/// <summary>Reads what Kv 0.2.0 wrote: snapshots that share nothing, and a log without quiet periods.</summary>
internal static class FirstLayout
{
    /// <summary>Returns the last entry of each object, and its time.</summary>
    public static IEnumerable<(ulong Index, long Second)> Ends(IEnumerable<SnapshotName> snapshots, IEnumerable<LogPieceName> pieces) =>
        snapshots.Where(snapshot => snapshot.Key is null).Select(snapshot => (snapshot.Index, snapshot.Second))
            .Concat(pieces.Where(piece => piece.Key is null).Select(piece => (piece.Last, piece.To)));

    /// <summary>Returns the periods between the pieces.</summary>
    public static IEnumerable<LogPieceName> Leaps(IEnumerable<SnapshotName> snapshots, IReadOnlyList<LogPieceName> pieces)
    {
        var ends = Ends(snapshots, pieces).ToLookup(end => end.Index, end => end.Second);
        return pieces.Where(piece => piece.Key is null && ends.Contains(piece.After))
            .Select(piece => new LogPieceName(ends[piece.After].Max(), piece.From, piece.After, piece.After, 0) { Kind = PieceKind.Leap });
    }

    /// <exception cref="InvalidDataException">The snapshot is damaged or incomplete.</exception>
    public static async Task<Content> RequireAsync(IBackupStore store, SnapshotName name, CancellationToken token)
    {
        var content = BackupFiles.Parse(await store.RequireAsync(name.Path, token), BackupJson.Default.Content, name.Path);
        return (await store.ListAsync(BackupNames.Parts + name.PartPrefix, token)).Count >= content.Parts
            ? content
            : throw new InvalidDataException($"a part in {BackupNames.Parts}{name.PartPrefix} is missing");
    }

    /// <inheritdoc cref="BackupSnapshotLoader.LoadAsync"/>
    public static async Task<StoreState> LoadAsync(IBackupStore store, SnapshotName name, TemporaryValues? values, CancellationToken token)
    {
        var content = await RequireAsync(store, name, token);
        var reader = values.NewReader();
        var decoder = new SnapshotDecoder(clusterId: null, block => values.ReadBlock(reader, block));
        var filled = 0;
        for (var number = 1; number <= content.Parts; number++)
        {
            ReadOnlyMemory<byte> rest = await store.RequireAsync($"{BackupNames.Parts}{name.PartPrefix}{number:d6}", token);
            while (!decoder.IsComplete && (rest.Length > 0 || decoder.Wanted.Length == 0))
            {
                var wanted = decoder.Wanted[filled..];
                var count = Math.Min(wanted.Length, rest.Length);
                rest[..count].CopyTo(wanted);
                rest = rest[count..];
                filled += count;
                if (count == wanted.Length)
                {
                    decoder.Advance();
                    filled = 0;
                }
            }
        }

        var state = decoder.IsComplete ? reader.Complete() : null;
        return state is not null && (state.AppliedIndex, state.AppliedTerm) == (name.Index, name.Term)
            && (await ValueReader.Local.HashAsync(state, token)).ToString("x16") == content.Hash
                ? state
                : throw new InvalidDataException($"{name.Path} is incomplete, or its hash differs from that of the cluster");
    }

    /// <summary>Completes a snapshot.</summary>
    internal sealed record Content(int Parts, string Hash);
}
