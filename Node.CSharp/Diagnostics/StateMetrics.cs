using System.Globalization;
using System.Runtime.InteropServices;
using Kv.Core.V2;
using Kv.Node.Protocol;
using Prometheus;

namespace Kv.Node.Diagnostics;

/// <summary>The metrics that are copied from a <see cref="MetricsReading"/> at each scrape.</summary>
internal sealed class StateMetrics
{
    private readonly List<Action<MetricsReading>> _setters = [];

    private readonly Gauge _id;

    private readonly Gauge _clusterVersion;

    private readonly Gauge _knownPeers;

    private readonly Gauge _alarms;

    private readonly Gauge _features;

    private readonly Counter _v2Writes;

    private readonly Counter _v2WriteFailures;

    private readonly Counter _v2Expired;

    private string _shownClusterVersion = "";

    public StateMetrics(MetricFactory factory)
    {
        _id = factory.CreateGauge("etcd_server_id", "The member ID, as a label.", "server_id");
        _clusterVersion = factory.CreateGauge(
            "etcd_cluster_version", "The cluster version, as a label.", "cluster_version");
        factory.CreateGauge("etcd_server_version", "The server version, as a label.", "server_version")
            .WithLabels(ProductVersion.Etcd).Set(1);
        factory.CreateGauge("kv_server_version", "The version of kvnode, as a label.", "version")
            .WithLabels(ProductVersion.Product).Set(1);
        factory.CreateGauge("etcd_server_go_version", "The version of the .NET runtime, as a label.", "server_go_version")
            .WithLabels(RuntimeInformation.FrameworkDescription).Set(1);
        _knownPeers = factory.CreateGauge("etcd_network_known_peers", "Members of the cluster, including this one.", "Local", "Remote");
        _alarms = factory.CreateGauge(
            "etcd_debugging_server_alarms", "Active alarms, as labels.", "alarm_type", "server_id");
        _features = factory.CreateGauge("etcd_server_feature_enabled", "1 if a feature is enabled.", "name", "stage");
        factory.CreateGauge("etcd_disk_defrag_inflight", "Always 0, because defragmentation never blocks the member.").Set(0);
        _v2Writes = factory.CreateCounter("etcd_debugging_store_writes_total", "Writes to the v2 tree.", "action");
        _v2WriteFailures = factory.CreateCounter(
            "etcd_debugging_store_writes_failed_total", "Writes to the v2 tree that changed nothing.", "action");
        _v2Expired = factory.CreateCounter("etcd_debugging_store_expires_total", "Expired nodes of the v2 tree.");
        AddServer(factory);
        AddStore(factory);
    }

    public void Set(MetricsReading reading)
    {
        foreach (var setter in _setters)
        {
            setter(reading);
        }

        foreach (var (name, stage, isOn) in reading.Features)
        {
            _features.WithLabels(name, stage).Set(isOn ? 1 : 0);
        }

        if (reading.MemberId != 0)
        {
            var self = Hex(reading.MemberId);
            _id.WithLabels(self).Set(1);
            foreach (var peer in reading.RemovedMembers)
            {
                _knownPeers.WithLabels(self, Hex(peer)).Set(0);
            }

            foreach (var peer in reading.Members)
            {
                _knownPeers.WithLabels(self, Hex(peer)).Set(1);
            }

            ShowOnly(_alarms, reading.Alarms.Select(alarm => new[] { alarm.Kind, Hex(alarm.Member) }));
        }

        if (reading.V2 is { } v2)
        {
            ShowV2(v2);
        }

        // As in etcd, show only the major and minor version.
        ShowClusterVersion(string.Join('.', reading.ClusterVersion.Split('.').Take(2)));
    }

    private void ShowV2(V2State tree)
    {
        Show("create", V2Counter.CreateSuccess, V2Counter.CreateFail);
        Show("set", V2Counter.SetSuccess, V2Counter.SetFail);
        Show("update", V2Counter.UpdateSuccess, V2Counter.UpdateFail);
        Show("compareAndSwap", V2Counter.CompareAndSwapSuccess, V2Counter.CompareAndSwapFail);
        Show("delete", V2Counter.DeleteSuccess, V2Counter.DeleteFail);
        Show("compareAndDelete", V2Counter.CompareAndDeleteSuccess, V2Counter.CompareAndDeleteFail);
        _v2Expired.IncTo(tree.Count(V2Counter.Expire));

        void Show(string action, V2Counter successes, V2Counter failures)
        {
            _v2Writes.WithLabels(action).IncTo(tree.Count(successes));
            _v2WriteFailures.WithLabels(action).IncTo(tree.Count(failures));
        }
    }

    private static string Hex(ulong id) => id.ToString("x", CultureInfo.InvariantCulture);

    /// <summary>Sets a gauge to 1 for the given labels, and removes all others.</summary>
    private static void ShowOnly(Gauge gauge, IEnumerable<string[]> labels)
    {
        var shown = labels.ToArray();
        foreach (var known in gauge.GetAllLabelValues().ToArray())
        {
            if (!shown.Any(wanted => wanted.SequenceEqual(known)))
            {
                gauge.RemoveLabelled(known);
            }
        }

        foreach (var wanted in shown)
        {
            gauge.WithLabels(wanted).Set(1);
        }
    }

    private void AddServer(MetricFactory factory)
    {
        Gauge(factory, "etcd_server_has_leader", "1 if there is a leader.", r => r.HasLeader ? 1 : 0);
        Gauge(factory, "etcd_server_is_leader", "1 if this member is the leader.", r => r.IsLeader ? 1 : 0);
        Gauge(factory, "etcd_server_is_learner", "1 if this member is a learner.", r => r.IsLearner ? 1 : 0);
        Counter(factory, "etcd_server_leader_changes_seen_total", "Leader changes seen by this member.", r => r.LeaderChanges);
        Gauge(factory, "etcd_server_proposals_committed_total", "Index of the last committed log entry.", r => r.ProposalsCommitted);
        Gauge(factory, "etcd_server_proposals_applied_total", "Index of the last applied log entry.", r => r.ProposalsApplied);
        Gauge(factory, "kv_server_commit_wait_seconds", "Time since the last commit, while this member has uncommitted entries.", r => r.CommitWait);
        Gauge(factory, "etcd_server_proposals_pending", "Pending writes.", r => r.ProposalsPending);
        Counter(factory, "etcd_server_proposals_failed_total", "Writes that failed on this member.", r => r.ProposalsFailed);
        Counter(factory, "etcd_server_heartbeat_send_failures_total", "Heartbeats that this leader sent late.", r => r.HeartbeatSendFailures);
        Counter(factory, "etcd_server_read_indexes_failed_total", "Linearizable reads that failed.", r => r.ReadIndexesFailed);
        Counter(factory, "etcd_server_slow_read_indexes_total", "Linearizable reads whose quorum check took over half an election timeout.", r => r.SlowReadIndexes);
        Gauge(factory, "etcd_server_snapshot_apply_in_progress_total", "1 if a received snapshot is being applied.",
            r => r.SnapshotsApplying > 0 ? 1 : 0);
        Gauge(factory, "etcd_server_quota_backend_bytes", "Size at which the store is full, in bytes: its quota, or less if memory or disk space ends first.", r => r.QuotaBytes);
        Gauge(factory, "kv_store_memory_bytes", "Memory for keys, history and values under 1 KiB, in bytes.", r => r.StoreMemoryBytes);
        Gauge(factory, "kv_store_memory_limit_bytes", "Limit of this memory, in bytes; 0 for none.", r => r.MemoryLimitBytes);
        Gauge(factory, "kv_values_on_disk_bytes", "Size of the values that are in files, in bytes.", r => r.DiskValueBytes);
        Gauge(factory, "kv_value_files_bytes", "Size of the files with values, including unused space, in bytes.", r => r.ValueFileBytes);
        Counter(factory, "kv_values_damaged_total", "Reads that found a damaged value on this member's disk.", r => r.DamagedValues);
        Gauge(factory, "kv_values_unrepaired_bytes", "Size of the values that are still in missing or damaged files, in bytes.", r => r.MissingValueBytes);
        Gauge(
            factory, "kv_data_keys_missing", "Data keys that this member needs for its secrets, but lacks.",
            r => r.MissingDataKeys);
        Gauge(
            factory, "kv_secrets_due", "Secrets whose rotation is overdue, or due within 30 days.",
            r => r.SecretsDue);
        Gauge(factory, "kv_value_oldest_pin_seconds", "Age of the oldest reader that keeps value files from being deleted.", r => r.OldestPinAge);
    }

    private void AddStore(MetricFactory factory)
    {
        Gauge(factory, "etcd_mvcc_db_total_size_in_bytes", "Size of keys, values and history, in bytes. The quota applies to this size.", r => r.StoreBytes);
        // The store has no free pages, so all of it is in use.
        Gauge(factory, "etcd_mvcc_db_total_size_in_use_in_bytes", "The same as etcd_mvcc_db_total_size_in_bytes. kv_value_files_bytes includes unused space.", r => r.StoreBytes);
        Gauge(factory, "etcd_debugging_mvcc_total_put_size_in_bytes", "Bytes of keys and values written since the state was loaded.", r => r.PutBytes);
        Gauge(factory, "etcd_debugging_mvcc_keys_total", "Keys in the store.", r => r.Keys);
        Gauge(factory, "etcd_debugging_mvcc_current_revision", "Current revision.", r => r.Revision);
        Gauge(factory, "etcd_debugging_mvcc_compact_revision", "Compact revision.", r => r.CompactRevision);
        Gauge(factory, "kv_backup_age_seconds", "Time since the latest restorable point of the backup, or since the start if none is known; 0 without backups.", r => r.BackupAge);
        Gauge(factory, "kv_backup_checked_timestamp_seconds", "When the last check of the backup ended; 0 if none has.", r => r.BackupCheckedAt);
        Gauge(factory, "kv_backup_damaged_snapshots", "Retained snapshots of the backup that are known to be damaged, or whose log is.", r => r.DamagedBackupSnapshots);
        Gauge(factory, "etcd_debugging_lease_total", "Leases in the store.", r => r.Leases);
        Gauge(factory, "etcd_debugging_auth_revision", "Number that increases with each change to users and roles.", r => r.AuthRevision);
    }

    private void Gauge(MetricFactory factory, string name, string help, Func<MetricsReading, double> value)
    {
        var gauge = factory.CreateGauge(name, help);
        _setters.Add(reading => gauge.Set(value(reading)));
    }

    private void Counter(MetricFactory factory, string name, string help, Func<MetricsReading, double> value)
    {
        var counter = factory.CreateCounter(name, help);
        _setters.Add(reading => counter.IncTo(value(reading)));
    }

    // Only the current version has the value 1.
    private void ShowClusterVersion(string version)
    {
        if (version == _shownClusterVersion)
        {
            return;
        }

        if (_shownClusterVersion.Length > 0)
        {
            _clusterVersion.RemoveLabelled(_shownClusterVersion);
        }

        _shownClusterVersion = version;
        if (version.Length > 0)
        {
            _clusterVersion.WithLabels(version).Set(1);
        }
    }
}
