// Creates the data directory of a new cluster or of a joining member. The first snapshot becomes durable before the
// log is created, so that a directory with a log always has a state to start from.
using Kv.Core.Apply;
using Kv.Node.Diagnostics;
using Kv.Node.Engine.EtcdInterop;
using Kv.Node.Engine.Joining;
using Kv.Node.Engine.Startup;
using Kv.Node.Options;
using Kv.Node.Platform;
using Kv.Node.Storage;
using Kv.Node.Storage.Log;
using Kv.Node.Storage.Snapshots;
using Kv.Node.Storage.Times;
using Kv.Node.Storage.Values;

namespace Kv.Node.Engine;

internal sealed partial class NodeStorage
{
    private static async Task<NodeStorage> CreateAsync(
        NodeOptions options, IClusterSearch search, Func<IDisk, CancellationToken, Task<MemberOrigin>>? join, IDisk disk, HostServices host,
        string logDirectory, string snapshotDirectory, ValueDirectory values, ILogger logger, WalOptions? wal, IDisposable directoryLock,
        CancellationToken token)
    {
        BootstrapMarker.RequireUnused(options, disk);
        if (options.ForceNewCluster)
        {
            throw new DataDirectoryException(
                $"--force-new-cluster requires the data directory of a member, but {options.DataDir} contains none");
        }

        using var origin = await (join?.Invoke(disk, token) ?? FindOriginAsync(options, search, logger, token));
        var state = origin.State;
        var identity = new WalIdentity(state.ClusterId, origin.MemberId);
        if (state.AppliedIndex > 0)
        {
            RestoredDirectory.WriteLocked(disk, options, new ClusterIdentity(state.ClusterId, origin.MemberId, state.Members), state, wal);
            return Recover(options, disk, host, logDirectory, snapshotDirectory, values, logger, wal, directoryLock, token);
        }

        BootstrapMarker.Create(options, disk);
        // If only the log and the snapshots were deleted, the directory must not keep its old id.
        new RosterFile(disk, options).Delete();
        var snapshots = new SnapshotStore(disk, snapshotDirectory, state.ClusterId, values);
        snapshots.Save(state);
        var log = WriteAheadLog.Create(disk, logDirectory, identity, wal, host, directoryLock);
        BootstrapMarker.Remove(options, disk);
        LearnerMarker.Remove(options, disk);
        var (member, name) = (identity.MemberId.ToString("x"), identity.ClusterId.ToString("x"));
        if (state.Configuration.Voters.Length == 0)
        {
            logger.Joining(member, name, options.DataDir);
        }
        else
        {
            logger.Bootstrapped(member, name, options.DataDir);
        }

        return new NodeStorage
        {
            Identity = identity,
            Disk = disk,
            Log = log,
            Snapshots = snapshots,
            Values = values,
            State = state,
            HardState = default,
            Entries = [],
            RevisionTimes = RevisionTimesFile.Open(disk, DataDirectory.RevisionTimes(options)),
            Recording = OpenRecording(options, disk),
        };
    }

    private static async Task<MemberOrigin> FindOriginAsync(NodeOptions options, IClusterSearch search, ILogger logger, CancellationToken token)
    {
        options = await search.DiscoverAsync(options, logger, token);
        var cluster = await Bootstrap.IdentifyAsync(options, search, token);

        // A joining member only knows the addresses of the others. It receives everything else from the leader.
        Member[] members = [.. cluster.Members];
        var state = cluster.EtcdRelease.Length > 0
            ? StoreState.CreateJoining(cluster.ClusterId, members, EtcdReleases.RulesOf(cluster.EtcdRelease, options))
            : options.JoinsExistingCluster
            ? StoreState.CreateJoining(cluster.ClusterId, members)
            : StoreState.Create(cluster.ClusterId, members);
        return new(cluster.MemberId, state);
    }
}
