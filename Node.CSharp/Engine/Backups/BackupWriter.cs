using Kv.Core.Apply;
using Kv.Node.Diagnostics;
using Kv.Node.Storage;
using Kv.Node.Storage.Backups;
using Kv.Node.Storage.Log;

namespace Kv.Node.Engine.Backups;

/// <summary>Uploads the log. Several members may do so at the same time: pieces are named after their content, and committed entries are
/// the same everywhere.</summary>
internal sealed class BackupWriter
{
    /// <summary>Pause between the pieces of an upload. Several seconds of log in one burst would slow down the member's clients.</summary>
    private static readonly TimeSpan PiecePause = TimeSpan.FromMilliseconds(100);

    /// <summary>An upload that takes longer than this no longer pauses, so that the backup does not fall behind.</summary>
    private static readonly TimeSpan PacedTime = TimeSpan.FromSeconds(2);

    /// <summary>After a longer interruption, another member or a copy of this machine may have continued the backup.</summary>
    private static readonly TimeSpan StaleAfter = TimeSpan.FromSeconds(20);

    private static readonly TimeSpan WarningInterval = TimeSpan.FromMinutes(10);

    private readonly NodeContext _node;
    private readonly IBackupStore _destination;
    private readonly AppliedLog _log;
    private readonly BackupLocator _locator;
    private readonly BackupPeers _peers;
    private readonly PieceWriter _pieces;
    private readonly DataKeyRing _ring;
    private readonly BackupDataKeys _dataKeys;
    private bool _hasNotedSecrets;
    private bool _isDetached;
    private DateTimeOffset _usedAt;
    private long _startedAt;
    private long _warnedAt;

    /// <summary>The last piece with entries, and the last piece of any kind, that this member has stored since it attached.</summary>
    private (string? Entries, string? Any) _newest;

    /// <summary>The last entry in the backup whose successor is missing here, and since when this is known.</summary>
    private (ulong Index, long Since)? _missing;

    public BackupWriter(
        NodeContext node, IBackupStore destination, AppliedLog log, BackupLocator locator, BackupPeers peers,
        DataKeyRing ring)
    {
        (_ring, _dataKeys) = (ring, new BackupDataKeys(destination));
        (_node, _destination, _log, _locator, _peers) = (node, destination, log, locator, peers);
        _pieces = new PieceWriter(node.ClusterId, destination.Key, PutAsync);
        ProgressAt = node.Clock.GetTimestamp();
    }

    /// <summary>What the last attempt to attach has found; null if it failed.</summary>
    public BackupPosition? Position { get; private set; }

    /// <inheritdoc cref="PieceWriter.End"/>
    public LogPieceName End => _pieces.End;

    /// <summary>When the last piece was stored, as a timestamp of the node's clock.</summary>
    public long ProgressAt { get; private set; }

    /// <inheritdoc cref="EntryTimes.IsSkewed"/>
    public bool IsSkewed { get; private set; }

    /// <summary>True if <see cref="Position"/> is outdated.</summary>
    public bool IsDetached => Volatile.Read(ref _isDetached);

    /// <summary>Looks up the position again before the next upload. Thread-safe.</summary>
    public void Detach() => Volatile.Write(ref _isDetached, true);

    /// <summary>Confirms or finds the position in the backup.</summary>
    /// <inheritdoc cref="BackupLocator.FindAsync"/>
    public async Task<BackupPosition?> AttachAsync(Func<Task> catchUp)
    {
        if (!Interlocked.Exchange(ref _isDetached, false) && (_node.Clock.GetUtcNow() - _usedAt).Duration() < StaleAfter && await IsUnchangedAsync())
        {
            return Position;
        }

        _dataKeys.Forget();
        (Position, _newest) = (null, default);
        Position = await _locator.FindAsync(catchUp, _node.Stopping);
        if (Position is { Owner: var owner } && Position.Stored != owner.StoredWith(_destination.Key))
        {
            await _destination.ClaimAsync(owner, _node.Stopping, replaces: true);
        }

        if (Position?.End is { } end)
        {
            _pieces.ContinueAfter(end);
        }

        return Position;
    }

    /// <summary>Uploads the entries up to a state.</summary>
    /// <param name="complete">See <see cref="TimedState"/>; null if the state may be stale.</param>
    /// <returns><see cref="LogCoverage.Deleted"/> if the backup has to continue with a snapshot.</returns>
    public async Task<LogCoverage> UploadAsync(StoreState state, long? complete)
    {
        await UploadDataKeysAsync();
        IEnumerable<EntryView> entries = [];
        var coverage = Position?.End is null ? LogCoverage.Deleted
            : state.AppliedIndex < End.Last ? LogCoverage.Pending
            : state.AppliedIndex == End.Last ? LogCoverage.Complete
            : _log.Find(End.Last + 1, state.AppliedIndex, state.AppliedTerm, out entries);
        if (coverage == LogCoverage.Complete)
        {
            (var now, _startedAt) = (_node.Clock.GetUtcNow().ToUnixTimeSeconds(), _node.Clock.GetTimestamp());
            if (state.AppliedIndex > End.Last)
            {
                var times = await _peers.TimesAfterAsync(End.Last);
                foreach (var entry in entries)
                {
                    var (written, isEstimated) = times.SecondOf(entry, _pieces.Second, now);
                    await _pieces.AddAsync(entry, written, isEstimated);
                }

                IsSkewed = times.IsSkewed;
            }

            await (complete is { } second ? _pieces.CloseAsync(second, now) : _pieces.FlushAsync());
        }
        else if (coverage == LogCoverage.Deleted && Position?.End is not null)
        {
            GiveUpLog();
        }

        _usedAt = _node.Clock.GetUtcNow();
        return coverage;
    }

    /// <summary>The ring has every key that the applied state needs, so no piece or snapshot of that state
    /// reaches the backup before its keys.</summary>
    private Task UploadDataKeysAsync()
    {
        var keys = _ring.Keys;
        if (_destination.Keys.Count == 0 && !keys.IsEmpty && !_hasNotedSecrets)
        {
            _hasNotedSecrets = true;
            _node.Logger.BackupLacksDataKeys(_destination.Address);
        }

        return _dataKeys.UploadAsync(keys, _node.Stopping);
    }

    /// <summary>Returns true if the destination still belongs to this cluster, and has the newest objects and a random part.</summary>
    private async Task<bool> IsUnchangedAsync()
    {
        if (Position is not { Snapshot: { } snapshot } || !Position.Owner.IsSame(await _destination.ReadOwnerAsync(_node.Stopping)))
        {
            return false;
        }

        var part = snapshot.Manifest?.Rows is { Length: > 0 } rows ? rows[_node.Host.Random.Next(rows.Length)].Part.Path : null;
        var paths = new[] { snapshot.Name.Path, part, _newest.Entries, _newest.Any }.OfType<string>().Distinct();
        return Array.TrueForAll(await Task.WhenAll(paths.Select(path => _destination.ExistsAsync(path, _node.Stopping))), exists => exists);
    }

    /// <exception cref="BackupStoreException">The other members still have time to continue the backup without a gap.</exception>
    private void GiveUpLog()
    {
        _missing = _missing?.Index == End.Last ? _missing : (End.Last, _node.Clock.GetTimestamp());
        // Another member needs time to take over, and to upload the entries that this one no longer has.
        if (_peers.MayHaveOtherUploader && _node.Clock.GetElapsedTime(_missing.Value.Since) < 2 * _node.Options.BackupTakeoverTimeout)
        {
            throw new BackupStoreException($"the local log no longer has entry {End.Last + 1}, waiting for another member to upload it");
        }

        _node.Logger.BackupLogDeleted(End.Last + 1);
    }

    private async Task PutAsync(LogPieceName name, ReadOnlyMemory<byte> content)
    {
        if (!name.IsEmpty && ProgressAt > _startedAt && _node.Clock.GetElapsedTime(_startedAt) < PacedTime)
        {
            await Task.Delay(PiecePause, _node.Clock, _node.Stopping);
        }

        await (name.IsEmpty ? _destination.PutAsync(name.Path, content, _node.Stopping) : _destination.PutVerifiedAsync(name.Path, content, _node.Stopping));
        if (Position?.Marked?.Contains(name.Path) is true)
        {
            await _destination.DeleteAsync([name.Path + BackupNames.Damaged], _node.Stopping);
        }

        (_newest, ProgressAt) = ((name.IsEmpty ? _newest.Entries : name.Path, name.Path), _node.Clock.GetTimestamp());
        if (name.Kind == PieceKind.Untimed && (_warnedAt == 0 || _node.Clock.GetElapsedTime(_warnedAt) >= WarningInterval))
        {
            _warnedAt = ProgressAt;
            _node.Logger.BackupTimesUnknown(BackupNames.Text(name.From));
        }
    }
}
