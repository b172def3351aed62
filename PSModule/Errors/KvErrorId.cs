namespace Kv.PowerShell.Errors;

/// <summary>The stable ids of the module's errors. Scripts match them with FullyQualifiedErrorId, so ids may be added but not
/// renamed.</summary>
public static class KvErrorId
{
    /// <summary>No connection was specified, and the runspace has no default connection.</summary>
    public const string NotConnected = "KvNotConnected";

    /// <summary>No endpoint could be reached.</summary>
    public const string EndpointUnavailable = "KvEndpointUnavailable";

    /// <summary>An endpoint is missing, or is not a valid URL.</summary>
    public const string EndpointInvalid = "KvEndpointInvalid";

    /// <summary>The endpoints belong to different clusters, or none leads to the profile's cluster.</summary>
    public const string ClusterMismatch = "KvClusterMismatch";

    /// <summary>The contacted member has no leader.</summary>
    public const string NoLeader = "KvNoLeader";

    /// <summary>The time limit was exceeded.</summary>
    public const string Timeout = "KvTimeout";

    /// <summary>The credentials are missing, wrong or expired.</summary>
    public const string AuthFailed = "KvAuthFailed";

    /// <summary>The user has no permission for this request.</summary>
    public const string PermissionDenied = "KvPermissionDenied";

    /// <summary>The connection would send a password, token or secret unencrypted.</summary>
    public const string LoginNotProtected = "KvLoginNotProtected";

    /// <summary>The file of a certificate or its key cannot be used.</summary>
    public const string CertificateInvalid = "KvCertificateInvalid";

    /// <summary>A certificate could not be created.</summary>
    public const string CertificateNotMade = "KvCertificateNotMade";

    /// <summary>The user does not exist.</summary>
    public const string UserNotFound = "KvUserNotFound";

    /// <summary>The role does not exist.</summary>
    public const string RoleNotFound = "KvRoleNotFound";

    /// <summary>The condition of a write (-IfAbsent, -IfModRevision) was not met.</summary>
    public const string Conflict = "KvConflict";

    /// <summary>The revision has been compacted.</summary>
    public const string RevisionCompacted = "KvRevisionCompacted";

    /// <summary>The revision does not exist yet, or the cluster of a running watch was restored.</summary>
    public const string RevisionFuture = "KvRevisionFuture";

    /// <summary>No member knows the newest revision at that time.</summary>
    public const string TimeUnknown = "KvTimeUnknown";

    /// <summary>The key does not exist.</summary>
    public const string KeyNotFound = "KvKeyNotFound";

    /// <summary>The key is a secret, and the command would treat it as a plain value.</summary>
    public const string KeyIsSecret = "KvKeyIsSecret";

    /// <summary>The key has no secret to clear, or the version of a secret is not available.</summary>
    public const string SecretNotFound = "KvSecretNotFound";

    /// <summary>The lease does not exist.</summary>
    public const string LeaseNotFound = "KvLeaseNotFound";

    /// <summary>The election has no leader.</summary>
    public const string ElectionNotFound = "KvElectionNotFound";

    /// <summary>A lock, a leadership or a lease that should have lasted has ended.</summary>
    public const string LeaseLost = "KvLeaseLost";

    /// <summary>The member does not exist.</summary>
    public const string MemberNotFound = "KvMemberNotFound";

    /// <summary>The store has reached its quota, or a disk is full.</summary>
    public const string NoSpace = "KvNoSpace";

    /// <summary>The request exceeds the server's size limit.</summary>
    public const string RequestTooLarge = "KvRequestTooLarge";

    /// <summary>The server is overloaded.</summary>
    public const string TooManyRequests = "KvTooManyRequests";

    /// <summary>The server returned a response that this module cannot read.</summary>
    public const string Protocol = "KvProtocol";

    /// <summary>The server refused the request for another reason, which the message contains.</summary>
    public const string RequestRefused = "KvRequestRefused";

    /// <summary>The value has no natural text form; use -AsJson or a byte array.</summary>
    public const string ValueNotText = "KvValueNotText";

    /// <summary>The stored value is not valid JSON.</summary>
    public const string ValueNotJson = "KvValueNotJson";

    /// <summary>The value is nested deeper than -Depth allows.</summary>
    public const string ValueTooDeep = "KvValueTooDeep";

    /// <summary>A drive's folder cannot be created; it exists as long as it contains keys.</summary>
    public const string FolderNotStored = "KvFolderNotStored";

    /// <summary>The new name of an item is a path, or a folder would move into itself.</summary>
    public const string NameInvalid = "KvNameInvalid";

    /// <summary>Two parameters cannot be used together.</summary>
    public const string ParameterConflict = "KvParameterConflict";

    /// <summary>An argument is empty or invalid, for example because a variable is not set.</summary>
    public const string ArgumentInvalid = "KvArgumentInvalid";

    /// <summary>A prefix such as app also selects keys outside the folder app/.</summary>
    public const string PrefixAmbiguous = "KvPrefixAmbiguous";

    /// <summary>The file cannot be read as keys: it is damaged, ambiguous, or in another format.</summary>
    public const string ExportInvalid = "KvExportInvalid";

    /// <summary>The file format does not support one of the keys or values.</summary>
    public const string FormatUnfit = "KvFormatUnfit";

    /// <summary>The file could not be read or written.</summary>
    public const string FileFailed = "KvFileFailed";

    /// <summary>No local node or cluster has this name.</summary>
    public const string NodeNotFound = "KvNodeNotFound";

    /// <summary>The kvnode program was not found.</summary>
    public const string NodeProgramNotFound = "KvNodeProgramNotFound";

    /// <summary>The node's process could not be started.</summary>
    public const string NodeStartFailed = "KvNodeStartFailed";

    /// <summary>The node's process exited before it was ready.</summary>
    public const string NodeExited = "KvNodeExited";

    /// <summary>The node is running but was not ready in time.</summary>
    public const string NodeNotReady = "KvNodeNotReady";

    /// <summary>The node could not be stopped.</summary>
    public const string NodeNotStopped = "KvNodeNotStopped";

    /// <summary>A node is running that must be stopped first.</summary>
    public const string NodeRunning = "KvNodeRunning";

    /// <summary>A cluster with this name or in this folder already exists.</summary>
    public const string ClusterExists = "KvClusterExists";

    /// <summary>The cluster file is damaged or has a newer version.</summary>
    public const string ClusterFileInvalid = "KvClusterFileInvalid";

    /// <summary>The cluster's files could not be written.</summary>
    public const string ClusterFileFailed = "KvClusterFileFailed";

    /// <summary>The service could not be installed or removed.</summary>
    public const string ServiceFailed = "KvServiceFailed";

    /// <summary>A machine failed the checks before a cluster's installation, update or removal. Nothing was changed.</summary>
    public const string MachineUnfit = "KvMachineUnfit";

    /// <summary>A step failed on a machine, or its session was lost.</summary>
    public const string MachineFailed = "KvMachineFailed";

    /// <summary>Too many machines of an installed cluster have lost their data.</summary>
    public const string QuorumLost = "KvQuorumLost";

    /// <summary>The file is not a snapshot, or it is damaged.</summary>
    public const string SnapshotInvalid = "KvSnapshotInvalid";

    /// <summary>A snapshot or a backup could not be restored.</summary>
    public const string RestoreFailed = "KvRestoreFailed";

    /// <summary>The cluster makes no backups, or does not reveal where they are.</summary>
    public const string BackupNotFound = "KvBackupNotFound";

    /// <summary>The discovery token does not exist.</summary>
    public const string DiscoveryTokenNotFound = "KvDiscoveryTokenNotFound";

    /// <summary>This version of PowerShell lacks an internal member that the command needs.</summary>
    public const string PowerShellUnsupported = "KvPowerShellUnsupported";

    /// <summary>The script of a scheduled task has ended with a nonzero exit code.</summary>
    public const string TaskFailed = "KvTaskFailed";

    /// <summary>The scheduled task does not exist.</summary>
    public const string TaskNotFound = "KvTaskNotFound";

    /// <summary>The task is running, or its record or the cluster does not allow the command.</summary>
    public const string TaskRefused = "KvTaskRefused";
}
