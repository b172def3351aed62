// Converts the status and message of a server's error to the module's exceptions. etcd distinguishes many cases only by the
// message, so all messages are matched here.

using System;
using System.Management.Automation;

namespace Kv.PowerShell.Errors;

internal static class ServerError
{
    /// <summary>Creates the exception for this status and message.</summary>
    public static KvException ToException(KvStatusCode code, string message, string? endpoint)
    {
        var exception = Create(code, message);
        exception.Endpoint = endpoint;
        // The server reports a missing user or role as a failed precondition.
        exception.Code = exception is KvNotFoundException ? KvStatusCode.NotFound : code;
        return exception;
    }

    private static KvException Create(KvStatusCode code, string message) => code switch
    {
        KvStatusCode.Unavailable => Unavailable(message),
        KvStatusCode.DeadlineExceeded => new KvTimeoutException(message),
        KvStatusCode.Unauthenticated => AuthFailed(message),
        KvStatusCode.PermissionDenied =>
            new KvAuthorizationException(KvErrorId.PermissionDenied, ErrorCategory.PermissionDenied, message)
            {
                RecommendedAction = "Get-KvAccess lists the keys and folders that you may use.",
            },
        KvStatusCode.OutOfRange when Has(message, "compacted") =>
            new KvRevisionException(KvErrorId.RevisionCompacted, message)
            {
                RecommendedAction = "Read without -Revision, or at a newer revision.",
            },
        KvStatusCode.OutOfRange when Has(message, "future revision") =>
            new KvRevisionException(KvErrorId.RevisionFuture, message),
        KvStatusCode.NotFound when Has(message, "lease") => NotFound(KvErrorId.LeaseNotFound, message),
        KvStatusCode.NotFound when Has(message, "member") => NotFound(KvErrorId.MemberNotFound, message),
        KvStatusCode.FailedPrecondition when Has(message, "is a secret, and cannot get a plain value") =>
            new KvValueException(KvErrorId.KeyIsSecret, ErrorCategory.InvalidOperation, message)
            {
                RecommendedAction = "To write a secret, pass a SecureString or -Secret to Set-KvKey.",
            },
        KvStatusCode.FailedPrecondition when Has(message, "cannot get this version of a secret") =>
            NotFound(KvErrorId.SecretNotFound, message),
        _ when Has(message, "requested lease not found") => NotFound(KvErrorId.LeaseNotFound, message),
        _ when Has(message, "user name not found") => NotFound(KvErrorId.UserNotFound, message),
        _ when Has(message, "role name not found") => NotFound(KvErrorId.RoleNotFound, message),
        _ when Has(message, "database space exceeded") => NoSpace(message),
        _ when Has(message, "request is too large") || Has(message, "larger than max") =>
            new KvLimitException(KvErrorId.RequestTooLarge, ErrorCategory.LimitsExceeded, message),
        _ when code == KvStatusCode.ResourceExhausted || Has(message, "too many requests") =>
            new KvLimitException(KvErrorId.TooManyRequests, ErrorCategory.LimitsExceeded, message),
        _ when IsAuthText(message) => AuthFailed(message),
        _ => new KvRequestException(CategoryOf(code, message), message),
    };

    private static KvException Unavailable(string message) => message switch
    {
        // The server refused the request, so nothing was changed, regardless of the code.
        _ when Has(message, "unhealthy cluster") =>
            new KvRequestException(ErrorCategory.ResourceUnavailable, message)
            {
                RecommendedAction = "All members must have been connected for a few seconds. "
                    + "Check them with Get-KvMember, then try again.",
            },
        _ when Has(message, "disk is full") => NotServing(
            KvErrorId.EndpointUnavailable,
            message,
            "Connect with the addresses of all members, and free space on this member's disk."),
        _ when Has(message, "timed out") => new KvTimeoutException(message),
        _ when Has(message, "no leader") || Has(message, "leader changed") => NotServing(
            KvErrorId.NoLeader,
            message,
            "Wait until a leader is elected. Get-KvMember shows which members respond."),
        _ => new KvConnectionException(KvErrorId.EndpointUnavailable, ErrorCategory.ConnectionError, message),
    };

    private static KvConnectionException NotServing(string errorId, string message, string action) =>
        new(errorId, ErrorCategory.ResourceUnavailable, message) { RecommendedAction = action };

    private static KvAuthorizationException AuthFailed(string message)
    {
        // This is part of the message because PowerShell drops the recommended action of a drive's errors.
        var isNobody = Has(message, "user name is empty");
        return new(
            KvErrorId.AuthFailed,
            ErrorCategory.AuthenticationError,
            isNobody ? message + ". The cluster requires a login: use Connect-KvCluster -Credential." : message)
        {
            EndsCommand = true,
            RecommendedAction = isNobody ? null : "Connect again with -Credential.",
        };
    }

    private static KvNotFoundException NotFound(string errorId, string message) => new(errorId, message);

    private static KvLimitException NoSpace(string message) =>
        new(KvErrorId.NoSpace, ErrorCategory.QuotaExceeded, message)
        {
            RecommendedAction = "Get-KvClusterStatus shows which limit is reached, and what uses the "
                + "space. Raise that limit, or remove data. Removed keys use space until you delete the "
                + "history with Compress-KvHistory -Keep 0.",
        };

    private static bool IsAuthText(string message) =>
        Has(message, "authentication failed") || Has(message, "invalid auth token")
            || Has(message, "user name is empty")
        || Has(message, "revision of auth store is old")
            || Has(message, "is not used as a user name over HTTP");

    private static ErrorCategory CategoryOf(KvStatusCode code, string message) => code switch
    {
        _ when Has(message, "already exists") => ErrorCategory.ResourceExists,
        KvStatusCode.InvalidArgument or KvStatusCode.OutOfRange => ErrorCategory.InvalidArgument,
        KvStatusCode.NotFound => ErrorCategory.ObjectNotFound,
        KvStatusCode.AlreadyExists => ErrorCategory.ResourceExists,
        KvStatusCode.FailedPrecondition or KvStatusCode.Aborted => ErrorCategory.InvalidOperation,
        KvStatusCode.Unimplemented => ErrorCategory.NotImplemented,
        KvStatusCode.DataLoss => ErrorCategory.InvalidData,
        _ => ErrorCategory.NotSpecified,
    };

    private static bool Has(string message, string part) => message.IndexOf(part, StringComparison.Ordinal) >= 0;
}
