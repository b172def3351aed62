using Grpc.Core;

namespace Kv.Node.Protocol;

/// <summary>etcd's errors. Clients identify an error by its exact text, so never change one. All codes and texts are defined
/// here.</summary>
internal static class EtcdErrors
{
    public static EtcdException EmptyKey => Invalid("etcdserver: key is not provided");

    public static EtcdException KeyNotFound => Invalid("etcdserver: key not found");

    public static EtcdException ValueProvided => Invalid("etcdserver: value is provided");

    public static EtcdException LeaseProvided => Invalid("etcdserver: lease is provided");

    public static EtcdException TooManyOperations => Invalid("etcdserver: too many operations in txn request");

    public static EtcdException DuplicateKey => Invalid("etcdserver: duplicate key given in txn request");

    public static EtcdException InvalidSortOption => Invalid("etcdserver: invalid sort option");

    public static EtcdException MemberBadUrls => Invalid("etcdserver: given member URLs are invalid");

    public static EtcdException RequestTooLarge => Invalid("etcdserver: request is too large");

    public static EtcdException UserEmpty => Invalid("etcdserver: user name is empty");

    public static EtcdException RoleEmpty => Invalid("etcdserver: role name is empty");

    public static EtcdException AuthFailed =>
        Invalid("etcdserver: authentication failed, invalid user ID or password");

    public static EtcdException PermissionNotGiven => Invalid("etcdserver: permission not given");

    public static EtcdException InvalidAuthManagement => Invalid("etcdserver: invalid auth management");

    public static EtcdException AuthOldRevision => Invalid("etcdserver: revision of auth store is old");

    public static EtcdException WrongDowngradeVersionFormat =>
        Invalid("etcdserver: wrong downgrade target version format");

    public static EtcdException InvalidDowngradeTargetVersion =>
        Invalid("etcdserver: invalid downgrade target version");

    public static EtcdException Compacted =>
        new(StatusCode.OutOfRange, "etcdserver: mvcc: required revision has been compacted");

    public static EtcdException FutureRevision =>
        new(StatusCode.OutOfRange, "etcdserver: mvcc: required revision is a future revision");

    public static EtcdException LeaseTtlTooLarge => new(StatusCode.OutOfRange, "etcdserver: too large lease TTL");

    public static EtcdException NoSpace =>
        new(StatusCode.ResourceExhausted, "etcdserver: mvcc: database space exceeded");

    public static EtcdException ResponseMemoryBusy => new(
        StatusCode.ResourceExhausted,
        "etcdserver: timed out waiting for memory that other responses use; retry later, or request fewer values at once (any writes in the request were applied)");

    public static EtcdException ResponseQueueFull => new(
        StatusCode.Unavailable,
        "etcdserver: too many responses are waiting; retry later (writes may have been applied)");

    public static EtcdException ResponseTooLarge => new(
        StatusCode.ResourceExhausted,
        "etcdserver: not enough memory for the response; request fewer values at once (any writes in the request were applied)");

    public static EtcdException ClientTooSlow => new(
        StatusCode.Unavailable,
        "etcdserver: the client reads too slowly while other requests wait for memory (any writes in the request were applied)");

    /// <summary>etcd declares this as ResourceExhausted, but its server sends Unknown.</summary>
    public static EtcdException TooManyRequests => new(StatusCode.Unknown, "etcdserver: too many requests");

    public static EtcdException LeaseNotFound => new(StatusCode.NotFound, "etcdserver: requested lease not found");

    public static EtcdException MemberNotFound => new(StatusCode.NotFound, "etcdserver: member not found");

    public static EtcdException LeaseExists => Failed("etcdserver: lease already exists");

    public static EtcdException MemberExists => Failed("etcdserver: member ID already exist");

    public static EtcdException PeerUrlExists => Failed("etcdserver: Peer URLs already exists");

    /// <summary>etcd declares this as FailedPrecondition, but its server sends Unknown.</summary>
    public static EtcdException MemberNotEnoughStarted => new(
        StatusCode.Unknown,
        "etcdserver: re-configuration failed due to not enough started members");

    public static EtcdException MemberNotLearner => Failed("etcdserver: can only promote a learner member");

    public static EtcdException LearnerNotReady =>
        Failed("etcdserver: can only promote a learner member which is in sync with leader");

    /// <summary>etcd promotes such a learner, and its first write then blocks the whole cluster.</summary>
    public static EtcdException LearnerQuotaTooSmall =>
        Failed("etcdserver: can only promote a learner member whose --quota-backend-bytes is larger than the data");

    public static EtcdException MemberHasLastValues =>
        Failed("etcdserver: the member may have the last copy of some values: wait until another member has repaired its value files");

    public static EtcdException TooManyLearners => Failed("etcdserver: too many learner members in cluster");

    public static EtcdException RootUserNotExist => Failed("etcdserver: root user does not exist");

    public static EtcdException RootRoleNotExist => Failed("etcdserver: root user does not have root role");

    public static EtcdException UserExists => Failed("etcdserver: user name already exists");

    public static EtcdException UserNotFound => Failed("etcdserver: user name not found");

    public static EtcdException RoleExists => Failed("etcdserver: role name already exists");

    public static EtcdException RoleNotFound => Failed("etcdserver: role name not found");

    public static EtcdException RoleNotGranted => Failed("etcdserver: role is not granted to the user");

    public static EtcdException PermissionNotGranted => Failed("etcdserver: permission is not granted to the role");

    public static EtcdException AuthNotEnabled => Failed("etcdserver: authentication is not enabled");

    /// <summary>Some members run a release that does not support the request.</summary>
    public static EtcdException NotCapable => Failed("etcdserver: not capable");

    public static EtcdException NotLeader => Failed("etcdserver: not leader");

    public static EtcdException NotSupportedForLearner => Failed("etcdserver: rpc not supported for learner");

    public static EtcdException BadLeaderTransferee => Failed("etcdserver: bad leader transferee");

    public static EtcdException ClusterVersionUnavailable =>
        Failed("etcdserver: cluster version not found during downgrade");

    public static EtcdException DowngradeInProcess => Failed("etcdserver: cluster has a downgrade job in progress");

    public static EtcdException NoInflightDowngrade => Failed("etcdserver: no inflight downgrade job");

    public static EtcdException PermissionDenied =>
        new(StatusCode.PermissionDenied, "etcdserver: permission denied");

    public static EtcdException InvalidAuthToken =>
        new(StatusCode.Unauthenticated, "etcdserver: invalid auth token");

    public static EtcdException NoLeader => Unavailable("etcdserver: no leader");

    public static EtcdException LeaderChanged => Unavailable("etcdserver: leader changed");

    public static EtcdException Stopped => Unavailable("etcdserver: server stopped");

    public static EtcdException Timeout => Unavailable("etcdserver: request timed out");

    public static EtcdException TimeoutDueToLeaderFail =>
        Unavailable("etcdserver: request timed out, possibly due to previous leader failure");

    public static EtcdException TimeoutDueToConnectionLost =>
        Unavailable("etcdserver: request timed out, possibly due to connection lost");

    public static EtcdException TimeoutWaitAppliedIndex =>
        Unavailable("etcdserver: request timed out, waiting for the applied index took too long");

    public static EtcdException IdentityUnavailable => Unavailable("etcdserver: cannot verify identity tokens now; see the member's log");

    public static EtcdException Unhealthy => Unavailable("etcdserver: unhealthy cluster");

    /// <summary>Not in etcd. The request has had no effect, so Kv's clients repeat it.</summary>
    public static EtcdException MemberDiskFull =>
        Unavailable("etcdserver: this member's disk is full or cannot be written; use another member");

    public static EtcdException Corrupt => new(StatusCode.DataLoss, "etcdserver: corrupt cluster");

    public static EtcdException RequestCanceled => new(StatusCode.Cancelled, "etcdserver: request canceled");

    public static EtcdException DeadlineExceeded =>
        new(StatusCode.DeadlineExceeded, "etcdserver: context deadline exceeded");

    /// <summary>Unknown, because etcd has no status code for this error.</summary>
    public static EtcdException TimeoutLeaderTransfer =>
        Unmapped("etcdserver: request timed out, leader transfer took too long");

    public static EtcdException NoPasswordUser =>
        Unmapped("auth: authentication failed, password was given for no password user");

    public static EtcdException PasswordTooLong => Unmapped("bcrypt: password length exceeds 72 bytes");

    public static EtcdException TokensOnlyVerified => Unmapped("auth: token signing attempted with verify-only key");

    public static EtcdException CommonNameInGateway => Invalid(
        "etcdserver: the common name of a client certificate is not used as a user name over HTTP; log in instead");

    public static EtcdException LockSessionExpired => Unmapped("mutex: session is expired");

    public static EtcdException ElectionNoLeader => Unmapped("election: no leader");

    public static EtcdException ElectionNotLeader => Unmapped("election: not leader");

    public static EtcdException MissingLeaderKey => Unmapped("\"leader\" field must be provided");

    public static EtcdException RangeStreamSorted =>
        new(StatusCode.Unimplemented, "RangeStream does not support custom sort orders");

    public static EtcdException RangeStreamFiltered =>
        new(StatusCode.Unimplemented, "RangeStream does not support revision filters");

    private static EtcdException Unmapped(string message) => new(StatusCode.Unknown, message);

    private static EtcdException Invalid(string message) => new(StatusCode.InvalidArgument, message);

    private static EtcdException Failed(string message) => new(StatusCode.FailedPrecondition, message);

    private static EtcdException Unavailable(string message) => new(StatusCode.Unavailable, message);
}

/// <summary>An error returned to a client, with etcd's status code and text.</summary>
internal sealed class EtcdException(StatusCode code, string message) : Exception(message)
{
    public StatusCode Code { get; } = code;
}
