// Creates the data directory of a new cluster or of a joining member. The first snapshot becomes durable before the
// log is created, so that a directory with a log always has a state to start from.
using Kv.Node.Diagnostics;
using Kv.Node.Engine.Joining;
using Kv.Node.Options;
using Kv.Node.Platform;
using Kv.Node.Storage;
using Kv.Node.Storage.Log;
using Kv.Node.Storage.Snapshots;
using Kv.Node.Storage.Times;
using Kv.Node.Storage.Upgrades;
using Kv.Node.Storage.Values;

namespace Kv.Node.Engine;

internal sealed partial class NodeStorage
{
    private static NodeStorage Create(
        MemberOrigin origin, NodeOptions options, IDisk disk, HostServices host, ValueDirectory values,
        ILogger logger, WalOptions? wal, IDisposable directoryLock)
    {
        var (state, markers) = (origin.State, new Markers(disk, options));
        var identity = new WalIdentity(state.ClusterId, origin.MemberId);
        markers.Bootstrap.Create();
        // If only the log and the snapshots were deleted, the directory must not keep its old id.
        new RosterFile(disk, options).Delete();
        var snapshots = new SnapshotStore(disk, DataDirectory.Snapshots(options), state.ClusterId, values);
        snapshots.Save(state);
        new DataFormat(disk, options).Upgrade(state.ClusterId);
        var log = WriteAheadLog.Create(disk, DataDirectory.Log(options), identity, wal, host, directoryLock);
        markers.Bootstrap.Remove();
        markers.Learner.Remove();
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
            DataKeys = new(disk, options),
            Times = TimesFile.Open(disk, DataDirectory.Times(options), identity.ClusterId),
            Recording = OpenRecording(options, disk),
        };
    }
}
