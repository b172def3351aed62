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
using Kv.Node.Storage.Upgrades;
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

    public required DataKeyRing DataKeys { get; init; }

    public required TimesFile Times { get; init; }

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
        var inspection = new StartInspection(options, disk);
        inspection.RequireUsable();
        var logDirectory = DataDirectory.Log(options);
        disk.CreateDirectory(DataDirectory.Snapshots(options));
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

            var plan = await inspection.DecideAsync(search, files, host.Threads, token);
            using var origin = plan switch
            {
                StartPlan.Create create => create.Origin,
                StartPlan.Join => await join!(disk, token),
                StartPlan.Discover => await Bootstrap.FindOriginAsync(
                    await search.DiscoverAsync(options, logger, token), search, token),
                StartPlan.Recover => null,
            };
            if (origin?.State is { AppliedIndex: > 0 } restored)
            {
                var cluster = new ClusterIdentity(restored.ClusterId, origin.MemberId, restored.Members);
                RestoredDirectory.WriteLocked(disk, options, cluster, restored, wal, origin.DataKeys);
                plan = await inspection.DecideAsync(search, files, host.Threads, token);
            }

            storage = plan is StartPlan.Recover member
                ? Recover(member, options, disk, host, files, logger, wal, directoryLock, token)
                : Create(origin!, options, disk, host, files, logger, wal, directoryLock);
            await ForcedCluster.ConsiderAsync(options, storage, search, host.Clock, logger, token);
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
        Times.Dispose();
        Backup?.Dispose();
    }

    private static NodeStorage Recover(
        StartPlan.Recover member, NodeOptions options, IDisk disk, HostServices host, ValueDirectory values,
        ILogger logger, WalOptions? wal, IDisposable directoryLock, CancellationToken token)
    {
        var (recovered, loaded, markers) = (member.Log, member.Snapshot, new Markers(disk, options));
        var log = WriteAheadLog.Continue(
            disk, DataDirectory.Log(options), member.Reader, wal, host, directoryLock);
        try
        {
            markers.Bootstrap.Remove();
            markers.Learner.Remove();
            new DataFormat(disk, options).Upgrade(recovered.Identity.ClusterId);
            if (recovered.Repair is { } torn)
            {
                logger.TornTailCut(
                    $"the log ended with an incomplete record: removed {torn.BytesCut} bytes from {torn.File} at offset "
                    + $"{torn.Offset}; they contained no acknowledged writes");
            }

            foreach (var damage in loaded.Damaged)
            {
                logger.SnapshotDamaged(damage.Message);
            }

            foreach (var file in values.Files.Where(file => file.IsIncomplete))
            {
                logger.ValuesMissing(file.Path);
            }

            if (member.Conflict is { } conflict)
            {
                logger.ConfigurationWarning(conflict);
            }

            logger.Recovered(
                recovered.Identity.MemberId.ToString("x"), recovered.Identity.ClusterId.ToString("x"),
                loaded.State.AppliedIndex, (int)(recovered.LastIndex - loaded.State.AppliedIndex));
            var earlyEnd = EarlyReplay.EndOf(recovered, values.Options);
            var state = EarlyReplay.Apply(loaded.State, recovered, earlyEnd, values, logger, token);
            var entries = member.Entries ?? recovered.EntriesAfter(state.Mark);
            if (options.Discovery.IsConfigured)
            {
                logger.DiscoveryNotNeeded(options.DataDir);
            }

            return new NodeStorage
            {
                Identity = recovered.Identity,
                Disk = disk,
                Log = log,
                Snapshots = member.Snapshots,
                Values = values,
                State = state,
                IsStateAfterSnapshot = state.AppliedIndex > loaded.Mark.Index,
                ValuesMovedUpTo = loaded.AreValuesInFiles ? state.Revision : 0,
                HardState = recovered.HardState,
                Entries = entries,
                Roster = member.Roster,
                DataKeys = new(disk, options),
                Times = OpenTimes(options, disk, recovered.Identity.ClusterId, logger),
                Recording = OpenRecording(options, disk),
            };
        }
        catch
        {
            log.Dispose();
            throw;
        }
    }

    private static RecordingFiles? OpenRecording(NodeOptions options, IDisk disk) =>
        options.RecorderBytes > 0 ? new RecordingFiles(disk, DataDirectory.Recorder(options), options.RecorderBytes) : null;

    private static TimesFile OpenTimes(NodeOptions options, IDisk disk, ulong clusterId, ILogger logger)
    {
        var times = TimesFile.Open(disk, DataDirectory.Times(options), clusterId);
        if (times.Damage is { } damage)
        {
            logger.RevisionTimesDamaged(damage);
        }

        return times;
    }
}
