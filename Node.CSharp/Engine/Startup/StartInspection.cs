using Kv.Core.Apply;
using Kv.Core.Raft;
using Kv.Node.Options;
using Kv.Node.Platform;
using Kv.Node.Platform.Threads;
using Kv.Node.Storage;
using Kv.Node.Storage.Log;
using Kv.Node.Storage.Snapshots;
using Kv.Node.Storage.Upgrades;
using Kv.Node.Storage.Values;

namespace Kv.Node.Engine.Startup;

/// <summary>Decides how a node starts, or throws the reason why it must not. The node acts on the result, and
/// <c>kvnode check</c> prints it.</summary>
internal sealed class StartInspection(NodeOptions options, IDisk disk)
{
    private readonly Markers _markers = new(disk, options);

    /// <summary>True for a check. For a start, loading the snapshot also sets damaged ones aside.</summary>
    public bool IsDryRun { get; init; }

    public bool HasLog => WriteAheadLog.Exists(disk, DataDirectory.Log(options));

    /// <summary>The first step. It refuses directories that a node must not even lock.</summary>
    public void RequireUsable()
    {
        EtcdDirectory.Refuse(disk, options);
        new DataFormat(disk, options).RequireSupported();
        if (_markers.Outdated.Read() is { } loss)
        {
            throw new DataDirectoryException(
                $"{loss}. If this is the only copy left, delete {_markers.Outdated.Path} instead");
        }

        RestoredDirectory.RequireFinished(options, disk);
        SalvagedDirectory.RequireFinished(disk, options);
    }

    /// <summary>The second step. If there is a log, the caller must have locked its directory.</summary>
    /// <param name="values">Receives the large values of the snapshot.</param>
    public async Task<StartPlan> DecideAsync(
        IClusterSearch search, ValueDirectory values, IThreads threads, CancellationToken token)
    {
        if (HasLog)
        {
            return ReadMember(values, threads);
        }

        RequireNoSnapshots();
        if (options.ForceNewCluster)
        {
            throw new DataDirectoryException(
                $"--force-new-cluster requires the data directory of a member, "
                + $"but {options.DataDir} contains none");
        }

        return options.Joins ? new StartPlan.Join()
            : options.Discovery.IsConfigured ? new StartPlan.Discover()
            : new StartPlan.Create(await Bootstrap.FindOriginAsync(options, search, token));
    }

    /// <summary>Applies only the membership changes, because the whole log can take minutes.</summary>
    private static StoreState WithLatestMembers(RecoveredLog log, StoreState snapshot)
    {
        var first = snapshot.AppliedIndex + 1;
        var changes = log.Read(first, log.LastIndex).Where(entry => entry.Kind == EntryKind.Configuration)
            .Select((entry, i) => new Entry(first + (ulong)i, entry.Term, entry.Kind, entry.Data));
        return StoreMachine.Apply(snapshot, [.. changes], []);
    }

    private void RequireNoSnapshots()
    {
        var snapshots = SnapshotStore.Find(disk, DataDirectory.Snapshots(options));
        if (snapshots.Any(snapshot => snapshot.Index > 0 || !_markers.Bootstrap.Exists))
        {
            throw new DataDirectoryException(
                $"{options.DataDir} has snapshots but no log in {DataDirectory.Log(options)}: "
                + "the log was moved "
                + $"or deleted (check --wal-dir); if it is lost, \"{SalvagedDirectory.CommandFor(options)}\" "
                + "recovers the data of the snapshots; to start this member without data, move the data "
                + "directory away");
        }
    }

    private StartPlan.Recover ReadMember(ValueDirectory values, IThreads threads)
    {
        var directory = DataDirectory.Snapshots(options);
        var newest = SnapshotStore.FindNewest(disk, directory);
        LogReader reader = null!;
        RecoveredLog log = null!;
        LoadedSnapshot? early = null;
        Entry[]? entries = null;
        threads.Both(ReadLog, () => early = SnapshotStore.LoadEarly(disk, directory, values, threads));

        var snapshots = new SnapshotStore(disk, directory, log.Identity.ClusterId, values);
        var snapshot = snapshots.LoadNewest(log, early, IsDryRun);
        var conflict = CompareSettings(log, snapshot.State);
        entries = snapshot.Mark.Index == newest.Index ? entries : null;
        return new(reader, log, snapshots, snapshot, entries, new RosterFile(disk, options).Read(), conflict);

        void ReadLog()
        {
            reader = WriteAheadLog.Scan(disk, DataDirectory.Log(options));
            log = reader.ToRecoveredLog();
            if (log.Covers(newest.Index, newest.Term)
                && EarlyReplay.EndOf(log, values.Options) <= newest.Index)
            {
                entries = log.EntriesAfter(newest.Index, newest.Term);
            }
        }
    }

    /// <summary>Compares the settings with the stored member. etcd ignores them, but either they or the
    /// directory are wrong. The address may have been updated since the directory was created.</summary>
    /// <returns>A conflict with which the member can run; null if there is none.</returns>
    private string? CompareSettings(RecoveredLog log, StoreState snapshot)
    {
        var (self, cluster) = (log.Identity.MemberId, log.Identity.ClusterId);
        var latest = new Lazy<StoreState>(() => WithLatestMembers(log, snapshot));
        var urls = options.InitialAdvertisePeerUrls;
        Member? Own(StoreState state) => state.Members.FirstOrDefault(member => member.Id == self);
        bool HasAddress(StoreState state) => Own(state) is { } own && ClusterIdentity.HasPeerUrls(own, urls);

        if (options.ForceNewCluster && (Own(latest.Value) is null || latest.Value.Configuration.Voters is []))
        {
            throw new DataDirectoryException(
                $"--force-new-cluster: by its data, this member {self:x} "
                + $"is not part of cluster {cluster:x}: it "
                + "was removed, or has not received the cluster's data yet; use the directory of another "
                + "member, or a snapshot");
        }

        if (options is { InitialClusterGiven: true, JoinsExistingCluster: false, ForceNewCluster: false }
            && ClusterIdentity.OfNewCluster(options) is var asked
            && (asked.ClusterId, asked.MemberId) != (cluster, self)
            && !HasAddress(latest.Value))
        {
            throw new DataDirectoryException(
                $"{options.DataDir} belongs to member {self:x} of cluster {cluster:x}, but --initial-cluster "
                + $"makes this member {asked.MemberId:x} of cluster {asked.ClusterId:x}; use another "
                + "--data-dir, or specify the --initial-cluster and token "
                + "it was created with; if this member "
                + "was moved, use --initial-cluster-state=existing");
        }

        // As in etcd, only the first start needs the address.
        var isDefault = urls.SequenceEqual(new NodeOptions().InitialAdvertisePeerUrls);
        if (isDefault
            || HasAddress(snapshot)
            || HasAddress(latest.Value)
            || Own(latest.Value) is not { } stored)
        {
            return null;
        }

        var (known, given) = (string.Join(',', stored.PeerUrls), UrlList.Show(urls));
        return $"{options.DataDir} belongs to the member at {known}, "
            + $"but the settings advertise {given}: if it "
            + $"has moved, run \"kvctl member update {self:x} --peer-urls {given}\"; for a new member, use "
            + "another --data-dir";
    }
}
