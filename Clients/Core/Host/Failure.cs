namespace Kv.Client.Core.Host;

internal enum FailureKind
{
    /// <summary>A member has refused the request, or the client's credentials are invalid.</summary>
    Refused,

    /// <summary>No member has served the call, and a write had no effect.</summary>
    Unavailable,

    /// <summary>A write may have been applied, or may still be.</summary>
    OutcomeUnknown,
    Compacted,

    /// <summary>The cluster no longer has the history that a watch or a paged read continues.</summary>
    Restored,

    /// <summary>All members belong to unrelated clusters.</summary>
    WrongCluster,

    /// <summary>The time ran out behind the holders of a lock.</summary>
    LockBusy,
    LockLost,

    /// <summary>A lock is in use with another limit of holders.</summary>
    LimitConflict,

    /// <summary>Keys have changed since they were read. The request is the first of them, if it
    /// exists.</summary>
    Conflict,

    /// <summary>The destination of a copy exists. The request is that key.</summary>
    KeyExists,

    /// <summary>The source of a copy or a restore is missing. The request is its name, or null.</summary>
    KeyNotFound,

    /// <summary>A file contradicts a stored key that the command may not remove. The request is that
    /// key.</summary>
    NeedsRemoval,

    /// <summary>An undo may do something else than the user expects, unless it is forced.</summary>
    NeedsForce,

    /// <summary>A restore would change a secret, and the user has neither included nor excluded
    /// secrets.</summary>
    NeedsSecretChoice,

    /// <summary>An import or a sync would make an expiring key permanent. The request is that key.</summary>
    NeedsTakeover,

    /// <summary>A change names a key that it must not write.</summary>
    Invalid,

    /// <summary>A change does not fit one revision.</summary>
    TooLarge,

    /// <summary>A change exceeds the limit for watchers, and the caller has not allowed
    /// that.</summary>
    NeedsLarge,

    /// <summary>The member is etcd, or the cluster has members of etcd.</summary>
    Unsupported,

    /// <summary>The state of a task, or the lack of the cluster's time, does not allow the call.</summary>
    TaskRefused,

    /// <summary>A run has exceeded its time limit, or this machine could not start it.</summary>
    TaskFailed,

    /// <summary>The client was disposed.</summary>
    Closed,
}

/// <summary>Why a call has failed. Each client turns it into its own exception.</summary>
internal sealed record Failure(FailureKind Kind, RpcCode Code, string Message)
{
    /// <summary>The last error of each endpoint, with the newest at the end.</summary>
    public IReadOnlyList<AttemptException> Errors { get; init; } = [];

    public AttemptException? LastError => Errors.Count > 0 ? Errors[Errors.Count - 1] : null;

    public bool IsSlow => Errors.Any(error => error.IsSlow);

    /// <summary>The request, whose keys a denial names.</summary>
    public object? Request { get; init; }

    /// <summary>Whether any attempt may have reached a member.</summary>
    public bool WasSent { get; init; }

    /// <summary>Whether the call was for one member, so that others may still work.</summary>
    public bool IsForOneMember { get; init; }

    /// <summary>The oldest revision that a watch can start at; 0 if unknown.</summary>
    public long CompactRevision { get; init; }

    public bool IsHistoryLost => Kind is FailureKind.Compacted or FailureKind.Restored;
}

/// <summary>The exceptions of a client, so that the core can recognize them.</summary>
internal interface IFailed
{
    Failure Failure { get; }
}

internal static class FailedExtensions
{
    public static Failure? AsFailure(this Exception problem) => (problem as IFailed)?.Failure;

    public static bool Is(this Exception problem, FailureKind kind) => problem.AsFailure()?.Kind == kind;

    public static bool IsRefusal(this Exception problem, RpcCode code) =>
        problem.AsFailure() is { Kind: FailureKind.Refused } failure && failure.Code == code;

    /// <summary>Whether an error says that the cluster lacks the service. etcd's gateway reports an unknown
    /// path.</summary>
    public static bool IsUnsupported(this Exception problem) =>
        problem.IsRefusal(RpcCode.Unimplemented) || problem.IsRefusal(RpcCode.NotFound)
        || problem is AttemptException { Code: RpcCode.Unimplemented or RpcCode.NotFound };
}
