// Converts the status and message of a server's error to the module's exceptions. etcd distinguishes many cases only by the
// message, so all messages are matched here.

using System;
using System.Management.Automation;

namespace Kv.PowerShell.Errors;

internal static class ServerError
{
    /// <summary>Creates the exception for this status and message.</summary>
    public static KvException ToException(KvStatusCode code, string message, string endpoint) => code switch
    {
        KvStatusCode.Unavailable => Unavailable(message, endpoint),
        KvStatusCode.DeadlineExceeded => new KvTimeoutException(message) { Code = code, Endpoint = endpoint },
        KvStatusCode.Unauthenticated => AuthFailed(code, message, endpoint),
        KvStatusCode.PermissionDenied => new KvAuthorizationException(
            KvErrorId.PermissionDenied, ErrorCategory.PermissionDenied, message)
        { Code = code, Endpoint = endpoint },
        KvStatusCode.OutOfRange when Has(message, "compacted") => new KvRevisionException(
            KvErrorId.RevisionCompacted, message)
        { Endpoint = endpoint, RecommendedAction = "Read without -Revision, or at a newer revision." },
        KvStatusCode.OutOfRange when Has(message, "future revision") => new KvRevisionException(
            KvErrorId.RevisionFuture, message)
        { Endpoint = endpoint },
        KvStatusCode.NotFound when Has(message, "lease") => NotFound(KvErrorId.LeaseNotFound, message, endpoint),
        KvStatusCode.NotFound when Has(message, "member") => NotFound(KvErrorId.MemberNotFound, message, endpoint),
        _ when Has(message, "requested lease not found") => NotFound(KvErrorId.LeaseNotFound, message, endpoint),
        _ when Has(message, "user name not found") => NotFound(KvErrorId.UserNotFound, message, endpoint),
        _ when Has(message, "role name not found") => NotFound(KvErrorId.RoleNotFound, message, endpoint),
        _ when Limit(code, message, endpoint) is { } limit => limit,
        _ when IsAuthText(message) => AuthFailed(code, message, endpoint),
        _ => new KvRequestException(CategoryOf(code, message), message) { Code = code, Endpoint = endpoint },
    };

    private static KvException Unavailable(string message, string endpoint)
    {
        if (Has(message, "unhealthy cluster"))
        {
            // The server refused the request, so nothing was changed, regardless of the code.
            return new KvRequestException(ErrorCategory.ResourceUnavailable, message)
            {
                Code = KvStatusCode.Unavailable,
                Endpoint = endpoint,
                RecommendedAction = "All members must have been connected for a few seconds. Check them with Get-KvMember, then try again.",
            };
        }

        if (Has(message, "disk is full"))
        {
            return new KvConnectionException(
                KvErrorId.EndpointUnavailable, ErrorCategory.ResourceUnavailable, message)
            {
                Code = KvStatusCode.Unavailable,
                Endpoint = endpoint,
                RecommendedAction =
                    "Connect with the addresses of all members, and free space on this member's disk.",
            };
        }

        if (Has(message, "timed out"))
        {
            return new KvTimeoutException(message) { Code = KvStatusCode.Unavailable, Endpoint = endpoint };
        }

        return Has(message, "no leader") || Has(message, "leader changed")
            ? new KvConnectionException(KvErrorId.NoLeader, ErrorCategory.ResourceUnavailable, message)
            {
                Code = KvStatusCode.Unavailable,
                Endpoint = endpoint,
                RecommendedAction = "Wait until a leader is elected. Get-KvMember shows which members respond.",
            }
            : new KvConnectionException(KvErrorId.EndpointUnavailable, ErrorCategory.ConnectionError, message)
            {
                Code = KvStatusCode.Unavailable,
                Endpoint = endpoint,
            };
    }

    private static KvAuthorizationException AuthFailed(KvStatusCode code, string message, string endpoint)
    {
        // This is part of the message because PowerShell drops the recommended action of a drive's errors.
        var isNobody = Has(message, "user name is empty");
        return new(
            KvErrorId.AuthFailed,
            ErrorCategory.AuthenticationError,
            isNobody ? message + ". The cluster requires a login: use Connect-KvCluster -Credential." : message)
        {
            Code = code,
            Endpoint = endpoint,
            EndsCommand = true,
            RecommendedAction = isNobody ? null : "Connect again with -Credential.",
        };
    }

    private static KvNotFoundException NotFound(string errorId, string message, string endpoint) =>
        new(errorId, message) { Endpoint = endpoint };

    private static KvLimitException? Limit(KvStatusCode code, string message, string endpoint)
    {
        if (Has(message, "database space exceeded"))
        {
            return new KvLimitException(KvErrorId.NoSpace, ErrorCategory.QuotaExceeded, message)
            {
                Code = code,
                Endpoint = endpoint,
                RecommendedAction = "Get-KvClusterStatus shows which limit is reached, and what uses the "
                    + "space. Raise that limit, or remove data. After removing keys, run Compress-KvHistory.",
            };
        }

        if (Has(message, "request is too large") || Has(message, "larger than max"))
        {
            return new KvLimitException(KvErrorId.RequestTooLarge, ErrorCategory.LimitsExceeded, message)
            {
                Code = code,
                Endpoint = endpoint,
            };
        }

        return code == KvStatusCode.ResourceExhausted || Has(message, "too many requests")
            ? new KvLimitException(KvErrorId.TooManyRequests, ErrorCategory.LimitsExceeded, message)
            {
                Code = code,
                Endpoint = endpoint,
            }
            : null;
    }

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
