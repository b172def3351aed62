// Messages of the engine (event IDs 200 to 299).
namespace Kv.Node.Diagnostics;

internal static partial class Log
{
    [LoggerMessage(200, LogLevel.Information, "{Role} in term {Term}, leader {Leader}")]
    public static partial void LeadershipChanged(this ILogger logger, string role, ulong term, string leader);

    [LoggerMessage(264, LogLevel.Warning, "{Stall}: check the disk; this member leaves leadership to healthy members")]
    public static partial void Stalled(this ILogger logger, string stall);

    [LoggerMessage(265, LogLevel.Information, "this member is making progress again")]
    public static partial void StallEnded(this ILogger logger);

    [LoggerMessage(201, LogLevel.Information, "snapshot written at index {Index}, {Bytes} bytes")]
    public static partial void SnapshotTaken(this ILogger logger, ulong index, long bytes);

    [LoggerMessage(202, LogLevel.Information, "snapshot received from {Peer} at index {Index}, {Keys} keys")]
    public static partial void SnapshotReceived(this ILogger logger, string peer, ulong index, long keys);

    [LoggerMessage(203, LogLevel.Warning, "rejected a snapshot from {Peer}: {Reason}")]
    public static partial void SnapshotRefused(this ILogger logger, string peer, string reason);

    [LoggerMessage(205, LogLevel.Warning, "waiting for a quorum: {Reason}")]
    public static partial void PublishRetried(this ILogger logger, string reason);

    [LoggerMessage(248, LogLevel.Information, "applying the log: {Entries} entries left")]
    public static partial void ApplyingLog(this ILogger logger, int entries);

    [LoggerMessage(249, LogLevel.Warning, "loading the last {Entries} entries of the log into memory at once: {Reason}")]
    public static partial void LoadingRestOfLog(this ILogger logger, int entries, string reason);

    [LoggerMessage(206, LogLevel.Critical, "fatal error, shutting down")]
    public static partial void EngineFailed(this ILogger logger, Exception fault);

    [LoggerMessage(207, LogLevel.Information, "member {Member} of cluster {Cluster}: recovered the state at index {Applied} and {Entries} later entries")]
    public static partial void Recovered(this ILogger logger, string member, string cluster, ulong applied, int entries);

    [LoggerMessage(208, LogLevel.Information, "member {Member} of new cluster {Cluster}: created {DataDirectory}")]
    public static partial void Bootstrapped(this ILogger logger, string member, string cluster, string dataDirectory);

    [LoggerMessage(211, LogLevel.Information,
        "member {Member} joins cluster {Cluster}: created {DataDirectory}, waiting for data from the leader")]
    public static partial void Joining(this ILogger logger, string member, string cluster, string dataDirectory);

    [LoggerMessage(212, LogLevel.Warning,
        "--force-new-cluster: cluster {Cluster} continues with member {Member} alone; removed members: {Dropped}; kept {Entries} entries that may not have been committed. Restart without this flag from now on")]
    public static partial void NewClusterForced(
        this ILogger logger, string cluster, string member, string dropped, ulong entries);

    [LoggerMessage(293, LogLevel.Warning,
        "--force-new-cluster: raised the revision from {Previous} to {Revision} and compacted the history, "
        + "because the removed members may have had later writes")]
    public static partial void RevisionRaised(this ILogger logger, long previous, long revision);

    [LoggerMessage(214, LogLevel.Warning,
        "the store uses {Bytes} bytes, and has reached its quota of {Quota}: "
        + "raised the alarm NOSPACE; {Advice}")]
    public static partial void QuotaExceeded(this ILogger logger, long bytes, long quota, string advice);

    [LoggerMessage(238, LogLevel.Warning,
        "the store uses {Bytes} bytes of memory, and the limit is {Limit}, "
        + "half of the available memory: raised the alarm NOSPACE; {Advice}")]
    public static partial void MemoryExceeded(this ILogger logger, long bytes, long limit, string advice);

    [LoggerMessage(239, LogLevel.Warning,
        "the store uses {Bytes} bytes of memory, and the limit is {Limit}, half of the available memory: "
        + "restart this member with more memory")]
    public static partial void MemoryTooSmall(this ILogger logger, long bytes, long limit);

    [LoggerMessage(215, LogLevel.Information,
        "the store uses {Bytes} bytes, less than its quota of {Quota}: cleared the alarm NOSPACE")]
    public static partial void QuotaRespected(this ILogger logger, long bytes, long quota);

    [LoggerMessage(229, LogLevel.Information,
        "the store's quota is {Bytes} bytes, a third of the available memory of {Memory} bytes; change it with --quota-backend-bytes")]
    public static partial void QuotaOfMemory(this ILogger logger, long bytes, long memory);

    [LoggerMessage(230, LogLevel.Warning,
        "--quota-backend-bytes={Bytes} is more than a third of the available memory of {Memory} bytes: the node may run out of memory before its store is full")]
    public static partial void QuotaAboveMemory(this ILogger logger, long bytes, long memory);

    [LoggerMessage(216, LogLevel.Error,
        "the disk is full: {Problem}; rejecting writes until there is space for the next log segment")]
    public static partial void DiskShort(this ILogger logger, string problem);

    [LoggerMessage(262, LogLevel.Error,
        "cannot create the next log segment: {Problem}; rejecting writes until this succeeds")]
    public static partial void LogNotExtended(this ILogger logger, string problem);

    [LoggerMessage(263, LogLevel.Information, "created the next log segment, accepting writes")]
    public static partial void LogExtended(this ILogger logger);

    [LoggerMessage(217, LogLevel.Information, "disk space is available again, accepting writes")]
    public static partial void DiskEnough(this ILogger logger);

    [LoggerMessage(710, LogLevel.Error,
        "this member is not ready, because its disk is full or cannot be written; "
        + "the other members serve the clients. Free space on this disk")]
    public static partial void ClientsTurnedAway(this ILogger logger);

    [LoggerMessage(711, LogLevel.Information, "this member serves its clients again")]
    public static partial void ClientsNoLongerTurnedAway(this ILogger logger);

    [LoggerMessage(218, LogLevel.Error, "cannot write a snapshot, will retry: {Problem}")]
    public static partial void SnapshotFailed(this ILogger logger, string problem);

    [LoggerMessage(234, LogLevel.Warning, "the disk is full: large values stay in memory, which may run out")]
    public static partial void ValuesNotMoved(this ILogger logger);

    [LoggerMessage(253, LogLevel.Warning, "cannot rewrite the files with deleted or damaged values: this needs {Size} MiB of free disk space")]
    public static partial void NoRoomToClean(this ILogger logger, long size);

    [LoggerMessage(235, LogLevel.Error,
        "the value written at revision {Revision} is damaged ({File} at offset {Offset}): replaced it with that of member {Member}. Check the disk")]
    public static partial void ValueRestored(this ILogger logger, long revision, string file, long offset, string member);

    [LoggerMessage(236, LogLevel.Error,
        "{File} is missing or too short: reading its values from the other members. Check the disk")]
    public static partial void ValuesMissing(this ILogger logger, string file);

    [LoggerMessage(278, LogLevel.Warning, "repairing missing or damaged value files: {Bytes} bytes are left, and this member is not ready until then")]
    public static partial void RepairingValues(this ILogger logger, long bytes);

    [LoggerMessage(279, LogLevel.Information, "value files repaired")]
    public static partial void ValuesRepaired(this ILogger logger);

    [LoggerMessage(280, LogLevel.Warning, "{File} is damaged: rebuilding it from the snapshots and the value files. Check the disk")]
    public static partial void ValueListDamaged(this ILogger logger, string file);

    [LoggerMessage(281, LogLevel.Error,
        "the disk is full: less than {Size} MiB are free. Delete keys and compact, or free other space")]
    public static partial void DiskReserveReached(this ILogger logger, long size);

    [LoggerMessage(282, LogLevel.Warning,
        "the cluster's quota is now {Bytes} bytes, that of member {Member}; this member allows {Own}. The smallest --quota-backend-bytes applies")]
    public static partial void QuotaOfCluster(this ILogger logger, long bytes, string member, long own);

    [LoggerMessage(283, LogLevel.Warning, "the store uses {Bytes} bytes, and is full at {Limit}; {Advice}")]
    public static partial void QuotaNearlyReached(this ILogger logger, long bytes, long limit, string advice);

    [LoggerMessage(237, LogLevel.Error, "{Damage}")]
    public static partial void ValueLost(this ILogger logger, string damage);

    [LoggerMessage(219, LogLevel.Critical,
        "the data of member {Member} differs from that of the other members at revision {Revision}: raised the alarm CORRUPT; the member no longer serves data")]
    public static partial void MemberCorrupt(this ILogger logger, string member, long revision);

    [LoggerMessage(243, LogLevel.Warning,
        "cannot compare the data at revision {Revision} with any other member, so corruption would go unnoticed")]
    public static partial void NotCompared(this ILogger logger, long revision);

    [LoggerMessage(223, LogLevel.Error,
        "this member ({Member}) has the alarm CORRUPT and does not serve data: remove it from the cluster, move its data directory away, and add it again")]
    public static partial void MemberFenced(this ILogger logger, string member);

    [LoggerMessage(232, LogLevel.Information, "the data matches the etcd members at revision {Revision}: {Members}")]
    public static partial void EqualToEtcd(this ILogger logger, long revision, string members);

    [LoggerMessage(233, LogLevel.Critical, "{Problem}")]
    public static partial void DifferentFromEtcd(this ILogger logger, string problem);

    [LoggerMessage(240, LogLevel.Information,
        "the etcd members were upgraded from {Before} to {Release}: now following the rules of that release")]
    public static partial void EtcdUpgraded(this ILogger logger, string before, string release);

    [LoggerMessage(246, LogLevel.Warning,
        "kvnode has not been tested with etcd {Release}, which most etcd members run now: compare the data before you promote or remove members")]
    public static partial void EtcdUntested(this ILogger logger, string release);

    [LoggerMessage(247, LogLevel.Warning,
        "this member did not accept a new learner because of --max-learners {Max}. If the etcd members did, remove this member and add it again with their value of the flag")]
    public static partial void LearnerNotAccepted(this ILogger logger, int max);

    [LoggerMessage(241, LogLevel.Error,
        "the entry at index {Index} has a different result in etcd {Other} than in {Release}: the data of {Members} now differs from that of the other members; replace them")]
    public static partial void EtcdReleasesDiffer(this ILogger logger, ulong index, string other, string release, string members);

    [LoggerMessage(242, LogLevel.Warning,
        "cannot compare the data with the etcd members, so differences would go unnoticed: {Reason}")]
    public static partial void NotComparedToEtcd(this ILogger logger, string reason);

    [LoggerMessage(244, LogLevel.Error,
        "clients have stored keys through the v2 API of the etcd members. They will be lost when the last etcd member is removed: move them to v3 or delete them")]
    public static partial void HasV2Keys(this ILogger logger);

    [LoggerMessage(245, LogLevel.Critical, "leaving the cluster: {Reason}")]
    public static partial void CannotJoin(this ILogger logger, string reason);

    [LoggerMessage(231, LogLevel.Information, "the last etcd member is gone: the migration is complete")]
    public static partial void EtcdLeft(this ILogger logger);

    [LoggerMessage(250, LogLevel.Warning,
        "the data uses {Bytes} bytes, but --quota-backend-bytes is {Quota}: restart this learner with a larger quota before promoting it")]
    public static partial void LearnerQuotaTooSmall(this ILogger logger, long bytes, long quota);

    [LoggerMessage(251, LogLevel.Warning,
        "the data uses {Bytes} bytes, but --quota-backend-bytes is {Quota}: the quota is not enforced while the cluster has etcd members; restart this member with a larger one")]
    public static partial void QuotaNotApplied(this ILogger logger, long bytes, long quota);

    [LoggerMessage(252, LogLevel.Warning,
        "the last etcd member is gone, but the cluster keeps etcd's rules: the data exceeds the quota of {Members}; restart them with a larger --quota-backend-bytes")]
    public static partial void QuotasKeepEtcdRules(this ILogger logger, string members);

    [LoggerMessage(213, LogLevel.Critical,
        "the members in the store and in Raft's configuration differ at index {Index}: this is a bug")]
    public static partial void MembersDiffer(this ILogger logger, ulong index);

    [LoggerMessage(209, LogLevel.Warning, "{Repair}")]
    public static partial void TornTailCut(this ILogger logger, string repair);

    [LoggerMessage(220, LogLevel.Information, "auto-compaction ({Mode}, retention {Retention}): compacting to revision {Revision}")]
    public static partial void AutoCompacting(this ILogger logger, string mode, string retention, long revision);

    [LoggerMessage(221, LogLevel.Information, "auto-compaction ({Mode}): compacted to revision {Revision} in {Milliseconds} ms")]
    public static partial void AutoCompacted(this ILogger logger, string mode, long revision, long milliseconds);

    [LoggerMessage(222, LogLevel.Warning, "auto-compaction ({Mode}): compacting to revision {Revision} failed, trying again in {RetryAfter}: {Reason}")]
    public static partial void AutoCompactionFailed(this ILogger logger, string mode, long revision, TimeSpan retryAfter, string reason);

    [LoggerMessage(210, LogLevel.Error, "{Damage}; starting from the previous snapshot. Nothing is lost, because the log still covers it")]
    public static partial void SnapshotDamaged(this ILogger logger, string damage);

    [LoggerMessage(275, LogLevel.Error, "rejecting member {Member}: it has a different history, because the data of {Replaced} was lost or restored. Each side may hold writes that the other lacks: compare them before you delete any data")]
    public static partial void OtherHistory(this ILogger logger, string member, string replaced);

    [LoggerMessage(276, LogLevel.Warning, "cannot save the ids of the members' data directories, retrying: {Problem}")]
    public static partial void RosterNotSaved(this ILogger logger, string problem);

    [LoggerMessage(277, LogLevel.Information, "starting without the initial corruption check: {Reason}")]
    public static partial void InitialCheckSkipped(this ILogger logger, string reason);

    [LoggerMessage(292, LogLevel.Warning, "a file is in use, retrying later (exclude the data directory from virus scans and file backups): {Problem}")]
    public static partial void FileInUse(this ILogger logger, string problem);

    [LoggerMessage(224, LogLevel.Warning, "cannot record the times of revisions for now: {Problem}")]
    public static partial void RevisionTimesNotWritten(this ILogger logger, string problem);

    [LoggerMessage(225, LogLevel.Warning, "{Damage}")]
    public static partial void RevisionTimesDamaged(this ILogger logger, string damage);

    [LoggerMessage(285, LogLevel.Error, "{Component} failed; the node keeps running and tries again: {Reason}")]
    public static partial void AuxiliaryFailed(this ILogger logger, string component, string reason, Exception fault);

    [LoggerMessage(226, LogLevel.Warning, "the recorder cannot write, so `kvnode replay` will not cover this period; the node keeps running: {Problem}")]
    public static partial void RecorderNotWritten(this ILogger logger, string problem);

    [LoggerMessage(227, LogLevel.Information, "the recorder is writing to {Directory} again")]
    public static partial void RecorderGoesOn(this ILogger logger, string directory);

    [LoggerMessage(228, LogLevel.Error, "the recorder has failed; the node keeps running without it")]
    public static partial void RecorderFailed(this ILogger logger, Exception fault);

    [LoggerMessage(266, LogLevel.Warning,
        "stepping down as the leader: a majority responds to heartbeats, but stores no new entries. Check the disks, and whether the network drops large packets (MTU)")]
    public static partial void Resigned(this ILogger logger);

    [LoggerMessage(286, LogLevel.Error,
        "the disk is full on {Members}; rejecting writes that add data. "
        + "Delete keys and compact, or free other space there")]
    public static partial void DiskOfMemberFull(this ILogger logger, string members);

    [LoggerMessage(267, LogLevel.Error,
        "ignoring --force-new-cluster, because {Reason}: remove it from the settings. If the other members are really lost, make sure that they are stopped, delete {Mark}, and restart this node with the flag instead")]
    public static partial void ForceIgnored(this ILogger logger, string reason, string mark);
}
