using Kv.Core.Apply;
using Kv.Node.Diagnostics;
using Kv.Node.Engine.Integrity;
using Kv.Node.Engine.Replication;
using Kv.Node.Storage.Backups;
using Kv.Node.Storage.Log;

namespace Kv.Node.Engine.Backups;

/// <summary>Uploads snapshots and the log after them. Several members may do so at the same time: objects are named
/// after their content, and committed entries are the same everywhere.</summary>
/// <param name="hashOf">Returns the hash of another member's keys at a revision; null if it does not respond.</param>
internal sealed class BackupWriter(
    NodeContext node, ReplicatedStore store, IBackupStore destination, AppliedLog log, BackupIdentity identity,
    Func<Member, long, Task<KeySpaceHash?>> hashOf)
{
    /// <summary>How long other members may take to upload entries that this one no longer has.</summary>
    private static readonly TimeSpan WaitForOthers = TimeSpan.FromSeconds(40);

    /// <summary>Pause between the pieces of an upload. Several seconds of log in one burst would slow down the member's clients.</summary>
    private static readonly TimeSpan PiecePause = TimeSpan.FromMilliseconds(100);

    /// <summary>An upload that takes longer than this no longer pauses, so that the backup does not fall behind.</summary>
    private static readonly TimeSpan PacedTime = TimeSpan.FromSeconds(2);

    /// <summary>True once the position in the backup is known.</summary>
    private bool _isAttached;
    private SnapshotName? _snapshot;

    /// <summary>The piece of the log that ends with <see cref="Index"/>; null if a snapshot does.</summary>
    private LogPieceName? _newest;

    /// <summary>The last entry in the backup whose successor is missing here, and since when this is known.</summary>
    private ulong _missing = ulong.MaxValue;
    private long _missingSince;
    private ulong _term;
    private long _second;
    private readonly LogPiece _piece = new(node.ClusterId);

    /// <summary>The backup contains all entries up to this one.</summary>
    public ulong Index { get; private set; }

    /// <summary>When the last object was stored, as a timestamp of the node's clock. A large snapshot has many objects.</summary>
    public long ProgressAt { get; private set; }

    /// <summary>True if no snapshot was started for the configured time, and there were writes since the last one.</summary>
    public bool IsSnapshotDue =>
        _snapshot is not null && Index > _snapshot.Index && _second - _snapshot.Second >= (long)node.Options.Backup.SnapshotInterval.TotalSeconds;

    /// <summary>Looks up the position again before the next upload, because other members may have uploaded since.</summary>
    public void Detach() => _isAttached = false;

    /// <summary>Uploads everything that is applied.</summary>
    /// <param name="times">Returns the times of the entries after an index.</param>
    /// <returns>The state that the backup now ends with; null if the log's files do not contain it yet.</returns>
    /// <exception cref="BackupStoreException">The destination failed or belongs to another cluster.</exception>
    public async Task<StoreState?> UploadAsync(Func<ulong, Task<EntryTimes>> times, CancellationToken token)
    {
        // Even without new entries, notice if the destination is lost.
        _isAttached = (_isAttached && await IsUnchangedAsync(token)) || await AttachAsync(token);
        if (!_isAttached)
        {
            return null;
        }

        var state = store.State;
        if (_snapshot is null)
        {
            await StartAgainAsync(state, token);
            return state;
        }

        if (state.AppliedIndex <= Index)
        {
            return state;
        }

        switch (log.Find(Index + 1, state.AppliedIndex, state.AppliedTerm, out var entries))
        {
            case LogCoverage.Complete:
                await UploadAsync(entries, await times(Index), token);
                return state;
            case LogCoverage.Deleted when state.Members.Count > 1 && !HasWaited():
                throw new BackupStoreException($"the local log no longer has entry {Index + 1}, waiting for another member to upload it");
            case LogCoverage.Deleted:
                node.Logger.BackupLogDeleted(Index + 1);
                await StartAgainAsync(state, token);
                return state;
            default:
                return null;
        }
    }

    /// <summary>Uploads a snapshot of a state that the backup already contains as log.</summary>
    public async Task UploadSnapshotAsync(StoreState state, CancellationToken token)
    {
        var name = new SnapshotName(_second, state.AppliedIndex, state.AppliedTerm, state.Revision);
        await BackupFiles.PutSnapshotAsync(name, state, store.Values, (part, content) => PutAsync(part, content, token), async parts =>
        {
            await CompareAsync(state);
            // The destination may have lost a part, and another cluster may claim it until it has a snapshot.
            if ((await destination.ListAsync(name.Parts, token)).Count < parts || await destination.ReadOwnerAsync(token) != identity.Owner)
            {
                throw new BackupStoreException($"snapshot not used: {destination.Address} lost a part of it or changed its owner during the upload");
            }
        });
        _snapshot = name;
        node.Logger.BackupSnapshotTaken(destination.Address, state.Revision);
        await BackupRetention.PruneAsync(destination, node.Options.Backup, Now, token);
    }

    /// <summary>Returns true if the destination still belongs to this cluster and has the newest objects. Otherwise the next
    /// piece would follow a gap.</summary>
    private async Task<bool> IsUnchangedAsync(CancellationToken token) =>
        await destination.ReadOwnerAsync(token) == identity.Owner
        && (_snapshot is not { } snapshot || await destination.ExistsAsync(snapshot.Path, token))
        && (_newest is null || await destination.ExistsAsync(_newest.Path, token));

    /// <summary>Checks that this member has the same data as another one.</summary>
    private async Task CompareAsync(StoreState state)
    {
        var (_, hash, compactRevision, revision) = state.HashKv(0);
        foreach (var member in state.Members.Where(member => member.Id != node.MemberId))
        {
            if (await hashOf(member, revision) is { } theirs && (theirs.Revision, theirs.CompactRevision) == (revision, compactRevision))
            {
                if (theirs.Hash != hash)
                {
                    throw new BackupStoreException($"snapshot not used: this member's data at revision {revision} differs from that of {member.Name}");
                }

                return;
            }
        }
    }

    private long Now => node.Clock.GetUtcNow().ToUnixTimeSeconds();

    /// <summary>Returns true if the other members had enough time to continue the backup without a gap.</summary>
    private bool HasWaited()
    {
        if (_missing != Index)
        {
            (_missing, _missingSince) = (Index, node.Clock.GetTimestamp());
        }

        return node.Clock.GetElapsedTime(_missingSince) >= WaitForOthers;
    }

    /// <summary>Continues with a new snapshot, because the log before it is not available.</summary>
    private async Task StartAgainAsync(StoreState state, CancellationToken token)
    {
        (Index, _term, _second, _newest) = (state.AppliedIndex, state.AppliedTerm, Math.Max(_second, Now), null);
        _snapshot = null;
        await UploadSnapshotAsync(state, token);
    }

    private async Task UploadAsync(IEnumerable<EntryView> entries, EntryTimes times, CancellationToken token)
    {
        _piece.Clear();
        var (now, started) = (Now, node.Clock.GetTimestamp());
        foreach (var entry in entries)
        {
            // Clocks of members differ, but the times in a backup never decrease.
            var second = Math.Max(Math.Min(times.SecondOf(entry) ?? now, now), _second);
            if (_piece.IsFullFor(entry, second))
            {
                await PutPieceAsync(token);
                if (node.Clock.GetElapsedTime(started) < PacedTime)
                {
                    await Task.Delay(PiecePause, node.Clock, token);
                }
            }

            _piece.Add(entry, second);
            _second = second;
        }

        await PutPieceAsync(token);
    }

    private async Task PutPieceAsync(CancellationToken token)
    {
        var name = _piece.Name!;
        await PutAsync(name.Path, _piece.Encode(), token);
        _piece.Clear();
        (Index, _term, _newest) = (name.Last, name.LastTerm, name);
    }

    private async Task PutAsync(string name, ReadOnlyMemory<byte> content, CancellationToken token)
    {
        await destination.PutVerifiedAsync(name, content, token);
        ProgressAt = node.Clock.GetTimestamp();
    }

    /// <summary>Finds the end of the backup, and checks that it belongs to this cluster.</summary>
    /// <returns>False if this member has to wait for its own log.</returns>
    private async Task<bool> AttachAsync(CancellationToken token)
    {
        var owner = await destination.ReadOwnerAsync(token);
        if (owner is null)
        {
            // If there are snapshots, only the file with the owner is lost.
            if (identity.Owner is not null && (await destination.ListAsync(BackupNames.Snapshots, token)).Count == 0)
            {
                throw BackupStoreException.Missing(destination.Address);
            }

            if (identity.NewOwner(store.State) is not { } own)
            {
                return false;
            }

            owner = await destination.ClaimAsync(own, token);
        }

        var isOurs = identity.Owns(owner);
        var archive = await BackupArchive.OpenAsync(destination, token);
        if (!isOurs && archive.Snapshots.Count == 0 && identity.NewOwner(store.State) is { } next)
        {
            // An operator has prepared the destination, or the member that claimed it failed before it stored anything.
            isOurs = identity.Owns(await destination.ClaimAsync(next, token, replaces: true));
        }

        _snapshot = archive.Snapshots is [.., var newest] ? newest : null;
        ulong last = 0;
        (Index, _term, _second, _newest) = (0, 0, 0, null);
        if (_snapshot is not null)
        {
            var pieces = await archive.ListLogAsync(_snapshot.Index, _snapshot.Second, until: null, token);
            last = pieces.Select(piece => piece.Last).Append(_snapshot.Index).Max();
            (Index, _term, _second, _newest) = EndAfter(_snapshot, pieces);
        }

        // Every entry in the backup was committed before, so a linearizable read includes it.
        var state = await store.ReadAsync(token);
        if (log.Find(state.AppliedIndex, state.AppliedIndex, state.AppliedTerm, out _) == LogCoverage.Pending)
        {
            return false;
        }

        return isOurs
            && state.AppliedIndex >= last
            && (Index == 0 || log.Find(Index, Index, _term, out _) != LogCoverage.Pending)
                ? await CloseGapAsync(archive, state, token)
                : throw new BackupStoreException(
                    $"{destination.Address} has the backup of another cluster, or of this one before it was restored: choose another directory "
                    + "or prefix for --backup-to");
    }

    /// <summary>If another member took a snapshot because it no longer had the log before it, uploads that part if it is still here.</summary>
    private async Task<bool> CloseGapAsync(BackupArchive archive, StoreState state, CancellationToken token)
    {
        if (archive.Snapshots is [.., var previous, var newest])
        {
            var end = EndAfter(previous, await archive.ListLogAsync(previous.Index, previous.Second, until: null, token));
            if (end.Index < newest.Index && log.Find(end.Index + 1, state.AppliedIndex, state.AppliedTerm, out _) == LogCoverage.Complete)
            {
                (Index, _term, _second, _newest) = end;
            }
        }

        return true;
    }

    private static (ulong Index, ulong Term, long Second, LogPieceName? Piece) EndAfter(SnapshotName snapshot, List<LogPieceName> pieces) =>
        BackupArchive.Follow(pieces, snapshot.Index).LastOrDefault() is { } last
            ? (last.Last, last.LastTerm, last.LastSecond, last)
            : (snapshot.Index, snapshot.Term, snapshot.Second, null);
}
