using System;
using System.Management.Automation;

namespace Kv.PowerShell.Errors;

/// <summary>The login failed, or the user has no permission for the request.</summary>
public sealed class KvAuthorizationException : KvException
{
    internal KvAuthorizationException(string errorId, ErrorCategory category, string message, Exception? inner = null)
        : base(errorId, category, message, inner)
    {
    }
}

/// <summary>The cluster cannot be used: no endpoint is reachable, there is no leader, or the endpoints belong to different
/// clusters.</summary>
public sealed class KvConnectionException : KvException
{
    internal KvConnectionException(string errorId, ErrorCategory category, string message, Exception? inner = null)
        : base(errorId, category, message, inner)
    {
    }

    internal static KvConnectionException LeaseLost(string message, bool endsCommand = false) =>
        new(KvErrorId.LeaseLost, ErrorCategory.ResourceUnavailable, message) { EndsCommand = endsCommand };

    /// <summary>Creates the error for an argument that does not lead to a usable cluster.</summary>
    internal static KvConnectionException Invalid(string errorId, string message, bool endsCommand = false) =>
        new(errorId, ErrorCategory.InvalidArgument, message) { EndsCommand = endsCommand };
}

/// <summary>A limit of the server was reached: its space quota, the size of a request, or the number of requests.</summary>
public sealed class KvLimitException : KvException
{
    internal KvLimitException(string errorId, ErrorCategory category, string message, Exception? inner = null)
        : base(errorId, category, message, inner)
    {
    }
}

/// <summary>An error of a local node's process or files.</summary>
public sealed class KvNodeException : KvException
{
    internal KvNodeException(string errorId, ErrorCategory category, string message, Exception? inner = null)
        : base(errorId, category, message, inner)
    {
    }

    /// <summary>The end of the node's log, if it explains the failure.</summary>
    public string? LogTail { get; init; }
}

/// <summary>A named key, lease, member or node does not exist. Wildcards and prefixes without a match are not an error.</summary>
public sealed class KvNotFoundException : KvException
{
    internal KvNotFoundException(string errorId, string message, Exception? inner = null)
        : base(errorId, ErrorCategory.ObjectNotFound, message, inner)
    {
        Code = KvStatusCode.NotFound;
    }
}

/// <summary>The server's response is not valid.</summary>
public sealed class KvProtocolException : KvException
{
    internal KvProtocolException(string message, Exception? inner = null)
        : base(KvErrorId.Protocol, ErrorCategory.ProtocolError, message, inner)
    {
        Code = KvStatusCode.Internal;
    }
}

/// <summary>The server refused the request for a reason without an exception type of its own. The message is the
/// server's.</summary>
public sealed class KvRequestException : KvException
{
    internal KvRequestException(ErrorCategory category, string message, Exception? inner = null)
        : base(KvErrorId.RequestRefused, category, message, inner)
    {
    }
}

/// <summary>A revision cannot be read: it has been compacted or does not exist yet.</summary>
public sealed class KvRevisionException : KvException
{
    internal KvRevisionException(string errorId, string message)
        : base(errorId, ErrorCategory.InvalidArgument, message)
    {
        Code = KvStatusCode.OutOfRange;
    }

    /// <summary>The oldest available revision, if the server reported it; otherwise 0.</summary>
    public long CompactRevision { get; init; }
}

/// <summary>The time limit was exceeded. For a write, the message says that the outcome is unknown.</summary>
public class KvTimeoutException : KvException
{
    internal KvTimeoutException(string message, Exception? inner = null)
        : base(KvErrorId.Timeout, ErrorCategory.OperationTimeout, message, inner)
    {
    }
}

/// <summary>The cluster is available, but another client has the lock or the leadership.</summary>
public sealed class KvBusyException : KvTimeoutException
{
    internal KvBusyException(string message)
        : base(message)
    {
        Code = KvStatusCode.DeadlineExceeded;
    }
}

/// <summary>A value does not have the required form.</summary>
public sealed class KvValueException : KvException
{
    internal KvValueException(string errorId, ErrorCategory category, string message, Exception? inner = null)
        : base(errorId, category, message, inner)
    {
    }

    internal static KvValueException Conflict(string message, bool endsCommand = false) =>
        new(KvErrorId.ParameterConflict, ErrorCategory.InvalidArgument, message)
        {
            EndsCommand = endsCommand,
        };

    /// <summary>Creates the error for a secret where a command needs a plain value.</summary>
    internal static KvValueException Secret(string key, string advice = "Read it with Get-KvSecret.") =>
        new(KvErrorId.KeyIsSecret, ErrorCategory.InvalidOperation, $"The key '{key}' is a secret. {advice}");

    /// <summary>Creates the error for an argument that the cmdlet checks itself.</summary>
    internal static KvValueException InvalidArgument(string message) =>
        new(KvErrorId.ArgumentInvalid, ErrorCategory.InvalidArgument, message) { EndsCommand = true };
}
