using System.Management.Automation;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Values;

namespace Kv.PowerShell.Client;

/// <summary>Converts the failures of the client core to the module's exceptions.</summary>
internal static class ClientError
{
    private const string ProfileAdvice =
        "A profile stays valid after a restore or repair in place. For a copy or a new installation, get a "
        + "new profile from Export-KvProfile, and store it with Import-KvProfile -Force. A cluster that was "
        + "restored by hand needs the old id in its setting replaces-clusters. If the endpoints lead to a "
        + "cluster that was replaced, start its successor or add the successor's endpoints.";

    public static KvException ToException(Failure failure, KvClientOptions options, ulong clusterId)
    {
        var (message, last) = (Printable.Line(failure.Message), failure.LastError);
        KvException exception = failure.Kind switch
        {
            FailureKind.Unavailable or FailureKind.WrongCluster when !failure.IsForOneMember =>
                NoEndpoint(failure.Errors, options.Endpoints.Count, clusterId),
            FailureKind.OutcomeUnknown => OutcomeUnknown(
                last is null ? new KvTimeoutException(Sentence(message)) : ToException(last)),
            FailureKind.Compacted when last is null =>
                new KvRevisionException(KvErrorId.RevisionCompacted, Sentence(message)),
            FailureKind.Refused when last is null =>
                ServerError.ToException((KvStatusCode)failure.Code, Sentence(message), endpoint: null),
            FailureKind.Conflict or FailureKind.KeyExists or FailureKind.NeedsRemoval
                or FailureKind.NeedsForce or FailureKind.NeedsTakeover =>
                new KvValueException(KvErrorId.Conflict, ErrorCategory.InvalidOperation, message),
            FailureKind.NeedsSecretChoice =>
                new KvValueException(KvErrorId.KeyIsSecret, ErrorCategory.InvalidOperation, message),
            FailureKind.KeyNotFound when failure.Request is byte[] key => KeyAdvice.NotFound(key),
            FailureKind.KeyNotFound => new KvNotFoundException(KvErrorId.KeyNotFound, message),
            FailureKind.Invalid => KvValueException.InvalidArgument(message),
            FailureKind.TooLarge =>
                new KvLimitException(
                    KvErrorId.RequestTooLarge, ErrorCategory.LimitsExceeded, Sentence(message)),
            FailureKind.NeedsLarge =>
                new KvLimitException(KvErrorId.RequestTooLarge, ErrorCategory.LimitsExceeded, message),
            FailureKind.Unsupported => new KvRequestException(ErrorCategory.NotImplemented, Sentence(message))
            {
                Code = KvStatusCode.Unimplemented,
            },
            FailureKind.Compacted when failure.Request is WatchCreateRequest => Compacted(failure),
            // Scripts catch this id for a restore, although the revision may have moved in either direction.
            FailureKind.Restored => new KvRevisionException(KvErrorId.RevisionFuture, Sentence(message))
            {
                RecommendedAction =
                    "Use Watch-KvKey -IncludeSnapshot, which loads the restored keys and continues.",
            },
            FailureKind.LockBusy => new KvBusyException(message),
            FailureKind.LockLost =>
                new KvValueException(KvErrorId.LeaseLost, ErrorCategory.ResourceUnavailable, message),
            FailureKind.LimitConflict => KvValueException.Conflict(message),
            FailureKind.TaskRefused when failure.Code == RpcCode.NotFound =>
                new KvNotFoundException(KvErrorId.TaskNotFound, message),
            FailureKind.TaskRefused =>
                new KvValueException(KvErrorId.TaskRefused, ErrorCategory.InvalidOperation, message),
            FailureKind.TaskFailed =>
                new KvValueException(KvErrorId.TaskFailed, ErrorCategory.OperationStopped, message),
            FailureKind.Closed => new KvConnectionException(
                KvErrorId.NotConnected, ErrorCategory.ConnectionError, Sentence(message))
            {
                EndsCommand = true,
            },
            _ => ToException(last!),
        };
        (exception.Failure, exception.Subject) = (failure, SubjectOf(failure.Request, exception, options));
        return exception;
    }

    public static KvException ToException(AttemptException error) => error switch
    {
        { IsWrongCluster: true } =>
            new KvConnectionException(KvErrorId.ClusterMismatch, ErrorCategory.InvalidData, error.Message)
            {
                Endpoint = error.Endpoint,
            },
        { Fault: AttemptFault.Refused } =>
            ServerError.ToException((KvStatusCode)error.Code, error.Detail, error.Endpoint),
        { Fault: AttemptFault.BadCredentials } =>
            new KvAuthorizationException(
                KvErrorId.AuthFailed, ErrorCategory.AuthenticationError,
                $"Cannot log in: {error.Message.TrimEnd('.')}.", error)
            {
                Code = (KvStatusCode)error.Code,
                Endpoint = error.Endpoint,
                EndsCommand = true,
            },
        { Code: RpcCode.DeadlineExceeded or RpcCode.Canceled } =>
            new KvTimeoutException(error.Message, error)
            {
                Code = KvStatusCode.DeadlineExceeded,
                Endpoint = error.Endpoint,
            },
        _ => new KvConnectionException(
            KvErrorId.EndpointUnavailable,
            error.Fault == AttemptFault.NoCredentials
                ? ErrorCategory.AuthenticationError
                : ErrorCategory.ConnectionError,
            error.Message,
            error.InnerException)
        {
            Code = KvStatusCode.Unavailable,
            Endpoint = error.Endpoint,
            RecommendedAction = error.Advice,
        },
    };

    /// <summary>The error for a connection that reaches only other clusters.</summary>
    public static KvConnectionException OtherClusters(ulong expected, IEnumerable<Exception> errors)
    {
        var reasons = string.Join("; ", errors.Select(error => error.Message));
        var message = $"No endpoint leads to cluster {expected:x}: {reasons}. {ProfileAdvice}";
        return new(KvErrorId.ClusterMismatch, ErrorCategory.InvalidData, message) { EndsCommand = true };
    }

    /// <summary>The error for one member of a review. It does not end the command, which still has the
    /// results of the other members.</summary>
    public static KvRequestException NotAsked(MemberFailure failure) => new(
        ErrorCategory.ResourceUnavailable,
        Printable.Line($"The result lacks member {failure.Member}: {failure.Cause.Message.TrimEnd('.')}."),
        failure.Cause);

    public static string Sentence(string text) =>
        char.ToUpperInvariant(text[0]) + text.Substring(1).TrimEnd('.') + ".";

    private static KvException NoEndpoint(
        IReadOnlyList<AttemptException> errors, int endpoints, ulong clusterId)
    {
        if (errors.All(error => error.IsWrongCluster))
        {
            return OtherClusters(clusterId, errors);
        }

        var all = errors.Select(ToException).ToList();
        var (last, reasons) = (all[all.Count - 1], all.Select(one => one.Message).Distinct().ToList());
        var message = reasons.Count == 1
            ? last.Message
            : $"No endpoint could be used: {string.Join("; ", reasons)}.";

        // Which members a call has reached in an outage is a matter of timing, and must not decide the id.
        var isFromAll = errors.Count >= endpoints;
        if (errors.Any(error => error.IsSlow)
            || (isFromAll && all.TrueForAll(one => one is KvTimeoutException)))
        {
            return new KvTimeoutException(message, last) { Code = last.Code, Endpoint = last.Endpoint };
        }

        var leaderless = isFromAll && all.TrueForAll(one => one.ErrorId == KvErrorId.NoLeader) ? last : null;
        return new KvConnectionException(
            leaderless?.ErrorId ?? KvErrorId.EndpointUnavailable,
            leaderless?.Category ?? ErrorCategory.ConnectionError, message, last)
        {
            Code = KvStatusCode.Unavailable,
            Endpoint = last.Endpoint,
            EndsCommand = leaderless is null,
            RecommendedAction =
                all.Find(one => one.RecommendedAction is not null)?.RecommendedAction
                ?? "Check that the cluster is running and that "
                + "the endpoints of Connect-KvCluster are correct.",
        };
    }

    private static KvException OutcomeUnknown(KvException cause)
    {
        cause.Advice = "It is unknown whether the write was applied.";
        cause.RecommendedAction = "Read the key to see whether it was written.";
        return cause;
    }

    private static KvRevisionException Compacted(Failure failure) => new(
        KvErrorId.RevisionCompacted,
        $"The requested history has been compacted; "
        + $"the oldest available revision is {failure.CompactRevision}.")
    {
        Endpoint = failure.LastError?.Endpoint,
        CompactRevision = failure.CompactRevision,
        RecommendedAction =
            "Read the keys again and watch from the revision of that read (-IncludeSnapshot does both).",
    };

    /// <summary>Returns, for example, "user 'anna', key 'job/1'"; null if the message is
    /// sufficient.</summary>
    private static string? SubjectOf(object? request, KvException refusal, KvClientOptions options)
    {
        var leases = RequestSubject.LeasesOf(request).ToList();
        return refusal switch
        {
            { ErrorId: KvErrorId.PermissionDenied } =>
                RequestSubject.Join(options.CallerName, Things(request)),
            KvRevisionException =>
                RevisionOf(request) is > 0 and var revision ? $"revision {revision}" : null,
            { ErrorId: KvErrorId.LeaseNotFound } when leases.Count > 0 => RequestSubject.Join(null, leases),
            KvNotFoundException or KvRequestException or { ErrorId: KvErrorId.RequestTooLarge } =>
                RequestSubject.Join(null, Things(request)),
            _ => null,
        };
    }

    private static IEnumerable<string> Things(object? request) =>
        RequestSubject.Of(request).Select(Printable.Line);

    private static long RevisionOf(object? request) => request switch
    {
        RangeRequest range => range.Revision,
        HashKvRequest hash => hash.Revision,
        CompactionRequest compaction => compaction.Revision,
        WatchCreateRequest watch => watch.StartRevision,
        _ => 0,
    };
}
