using Kv.Core.Apply;
using Kv.Core.Raft;
using Kv.Node.Diagnostics;
using Kv.Node.Engine.Joining;
using Kv.Node.Engine.Startup;
using Kv.Node.Options;
using Kv.Node.Platform;
using Kv.Node.Recording;
using Kv.Node.Storage;
using Kv.Node.Storage.Backups;
using Kv.Node.Storage.Log;
using Kv.Node.Storage.Snapshots;
using Kv.Node.Storage.Times;
using Kv.Node.Storage.Values;

namespace Kv.Node.Engine;

/// <summary>The node's persistent data and the state recovered from it.</summary>
internal sealed partial class NodeStorage : IDisposable
{
    public required WalIdentity Identity { get; init; }

    public required IDisk Disk { get; init; }

    public required WriteAheadLog Log { get; init; }

    public required SnapshotStore Snapshots { get; init; }

    public required ValueDirectory Values { get; init; }

    /// <summary>The state of the latest valid snapshot, or a later one (<see cref="EarlyReplay"/>).</summary>
    public required StoreState State { get; set; }

    public bool IsStateAfterSnapshot { get; init; }

    /// <summary>The revision up to which all large values are in files.</summary>
    public long ValuesMovedUpTo { get; init; }

    public required HardState HardState { get; set; }

    /// <summary>The log entries after <see cref="State"/>.</summary>
    public required Entry[] Entries { get; set; }

    public Roster Roster { get; init; } = Roster.Empty;

    public required RevisionTimesFile RevisionTimes { get; init; }

    /// <summary>Where the cluster is backed up; null for no backup.</summary>
    public IBackupStore? Backup { get; set; }

    /// <summary>Null if recording is disabled.</summary>
    public required RecordingFiles? Recording { get; set; }

    /// <summary>Opens or creates the data directory.</summary>
    /// <param name="search">Finds the cluster of a new member.</param>
    /// <param name="wal">Log settings; null for the defaults.</param>
    /// <param name="values">Settings for the values on disk; null for the defaults.</param>
    /// <param name="join">Replaces the search if the node has --join.</param>
    /// <exception cref="DataDirectoryException">The directory belongs to another cluster or is incomplete.</exception>
    /// <exception cref="StorageException">The disk failed, data is damaged, or another process uses the directory.</exception>
    /// <exception cref="OptionsException">A new node's options do not describe a cluster that includes it, or the
    /// existing cluster cannot be reached.</exception>
    public static async Task<NodeStorage> OpenAsync(
        NodeOptions options, IClusterSearch search, IDisk disk, HostServices host, ILogger logger, CancellationToken token,
        WalOptions? wal = null, ValueOptions? values = null, Func<IDisk, CancellationToken, Task<MemberOrigin>>? join = null)
    {
        RestoredDirectory.RequireFinished(options, disk);
        SalvagedDirectory.RequireFinished(disk, options);
        var snapshotDirectory = DataDirectory.Snapshots(options);
        var logDirectory = DataDirectory.Log(options);
        disk.CreateDirectory(snapshotDirectory);
        disk.CreateDirectory(logDirectory);
        // Take the lock first, so that a second process is rejected before it reads or writes anything.
        var directoryLock = disk.LockDirectory(logDirectory);
        NodeStorage? storage = null;
        try
        {
            var files = new ValueDirectory(disk, DataDirectory.Values(options), values, host.Clock);
            if (files.IsListDamaged)
            {
                logger.ValueListDamaged(files.ListPath);
            }

            storage = WriteAheadLog.Exists(disk, logDirectory)
                ? Recover(options, disk, host, logDirectory, snapshotDirectory, files, logger, wal, directoryLock, token)
                : await CreateAsync(options, search, join, disk, host, logDirectory, snapshotDirectory, files, logger, wal, directoryLock, token);
            await ForcedCluster.ConsiderAsync(options, storage, search, logger, token);
            return storage;
        }
        catch
        {
            storage?.Dispose();
            directoryLock.Dispose();
            throw;
        }
    }

    /// <summary>Drops the recovered data, which the engine has taken over. Otherwise it would stay in memory as long as this
    /// member runs.</summary>
    public void Forget() => (State, Entries) = (null!, []);

    public void Dispose()
    {
        Log.Dispose();
        Values.Close();
        RevisionTimes.Dispose();
        Backup?.Dispose();
    }

    private static NodeStorage Recover(
        NodeOptions options, IDisk disk, HostServices host, string logDirectory, string snapshotDirectory, ValueDirectory values,
        ILogger logger, WalOptions? wal, IDisposable directoryLock, CancellationToken token)
    {
        RecoveredLog recovered = null!;
        WriteAheadLog log = null!;
        LoadedSnapshot? early = null;
        (ulong Index, ulong Term) newest = default;
        ulong earlyEnd = 0;
        Entry[]? entriesOfNewest = null;
        try
        {
            host.Threads.Both(
                () =>
                {
                    recovered = WriteAheadLog.Recover(disk, logDirectory, out log, wal, host, directoryLock);
                    newest = SnapshotStore.FindNewest(disk, snapshotDirectory);
                    earlyEnd = EarlyReplay.EndOf(recovered, values.Options);
                    entriesOfNewest = recovered.Covers(newest.Index, newest.Term) && earlyEnd <= newest.Index
                        ? recovered.EntriesAfter(newest.Index, newest.Term)
                        : null;
                },
                () => early = SnapshotStore.LoadEarly(disk, snapshotDirectory, values, host.Threads));
            BootstrapMarker.Remove(options, disk);
            LearnerMarker.Remove(options, disk);
            if (recovered.Repair is { } torn)
            {
                logger.TornTailCut(
                    $"the log ended with an incomplete record: removed {torn.BytesCut} bytes from {torn.File} at offset "
                    + $"{torn.Offset}; they contained no acknowledged writes");
            }

            var snapshots = new SnapshotStore(disk, snapshotDirectory, recovered.Identity.ClusterId, values);
            var loaded = snapshots.LoadNewest(recovered, early);
            foreach (var damage in loaded.Damaged)
            {
                logger.SnapshotDamaged(damage.Message);
            }

            foreach (var file in values.Files.Where(file => file.IsIncomplete))
            {
                logger.ValuesMissing(file.Path);
            }

            RefuseOtherCluster(options, recovered, loaded.State);
            var roster = new RosterFile(disk, options).Read();
            logger.Recovered(
                recovered.Identity.MemberId.ToString("x"), recovered.Identity.ClusterId.ToString("x"),
                loaded.State.AppliedIndex, (int)(recovered.LastIndex - loaded.State.AppliedIndex));
            var state = EarlyReplay.Apply(loaded.State, recovered, earlyEnd, values, logger, token);
            var entries = (state.AppliedIndex == newest.Index ? entriesOfNewest : null) ?? recovered.EntriesAfter(state.Mark);
            if (options.Discovery.IsConfigured)
            {
                logger.DiscoveryNotNeeded(options.DataDir);
            }

            return new NodeStorage
            {
                Identity = recovered.Identity,
                Disk = disk,
                Log = log,
                Snapshots = snapshots,
                Values = values,
                State = state,
                IsStateAfterSnapshot = state.AppliedIndex > loaded.Mark.Index,
                ValuesMovedUpTo = loaded.AreValuesInFiles ? state.Revision : 0,
                HardState = recovered.HardState,
                Entries = entries,
                Roster = roster,
                RevisionTimes = OpenTimes(options, disk, logger),
                Recording = OpenRecording(options, disk),
            };
        }
        catch
        {
            log?.Dispose();
            throw;
        }
    }

    private static RecordingFiles? OpenRecording(NodeOptions options, IDisk disk) =>
        options.RecorderBytes > 0 ? new RecordingFiles(disk, DataDirectory.Recorder(options), options.RecorderBytes) : null;

    private static RevisionTimesFile OpenTimes(NodeOptions options, IDisk disk, ILogger logger)
    {
        var times = RevisionTimesFile.Open(disk, DataDirectory.RevisionTimes(options));
        if (times.Damage is { } damage)
        {
            logger.RevisionTimesDamaged(damage);
        }

        return times;
    }

    /// <summary>Rejects an --initial-cluster that contradicts the data directory, because either the directory or the
    /// flag is wrong. etcd ignores the flag in this case. Accepts the flag if this member's peer URLs have been
    /// updated since the directory was created.</summary>
    /// <exception cref="OptionsException">The initial cluster does not include this member.</exception>
    /// <exception cref="DataDirectoryException">The initial cluster gives this member another identity.</exception>
    public static void RefuseOtherCluster(NodeOptions options, RecoveredLog log, StoreState snapshot)
    {
        if (!options.InitialClusterGiven || options.JoinsExistingCluster || options.ForceNewCluster)
        {
            return;
        }

        var (asked, identity) = (ClusterIdentity.OfNewCluster(options), log.Identity);
        if ((asked.ClusterId == identity.ClusterId && asked.MemberId == identity.MemberId)
            || LatestMembers(log, snapshot).Any(
                member => member.Id == identity.MemberId
                    && ClusterIdentity.HasPeerUrls(member, options.InitialAdvertisePeerUrls)))
        {
            return;
        }

        throw new DataDirectoryException(
            $"{options.DataDir} belongs to member {identity.MemberId:x} of cluster {identity.ClusterId:x}, but "
            + $"--initial-cluster makes this member {asked.MemberId:x} of cluster {asked.ClusterId:x}; use another "
            + "--data-dir, or specify the --initial-cluster and token it was created with; if this member was moved, use "
            + "--initial-cluster-state=existing");
    }

    /// <summary>Applies only the membership changes, because the whole log can take minutes.</summary>
    private static IReadOnlyList<Member> LatestMembers(RecoveredLog log, StoreState snapshot)
    {
        var changes = log.Read(snapshot.AppliedIndex + 1, log.LastIndex).Where(entry => entry.Kind == EntryKind.Configuration)
            .Select((entry, i) => new Entry(snapshot.AppliedIndex + 1 + (ulong)i, entry.Term, entry.Kind, entry.Data));
        return StoreMachine.Apply(snapshot, [.. changes], []).Members;
    }
}
