using Grpc.Core;
using Kv.Client.Core.Host;

namespace Kv.Client;

/// <summary>A call failed. This class itself reports a refusal, such as a denied permission.</summary>
public class KvException(string message, StatusCode statusCode, Exception? innerException = null)
    : Exception(message, innerException), IFailed
{
    /// <summary>The gRPC status code of etcd's API.</summary>
    public StatusCode StatusCode { get; } = statusCode;

    Failure IFailed.Failure => Failure ?? new(FailureKind.Refused, (RpcCode)StatusCode, Message);

    internal Failure? Failure { get; set; }
}

/// <summary>No member could serve the call in time. Nothing was changed, so it is safe to try again.</summary>
public sealed class KvUnavailableException(string message, Exception? innerException = null)
    : KvException(message, StatusCode.Unavailable, innerException);

/// <summary>A write was sent, but its result did not arrive. It may have been applied, or may still be.</summary>
public sealed class KvOutcomeUnknownException(string message, StatusCode statusCode, Exception? innerException = null)
    : KvException(message, statusCode, innerException)
{
    internal const string Hint = "; the change may have been made";
}

/// <summary>A watch or list cannot continue, because its revision was compacted or the cluster was restored. Read the keys
/// again.</summary>
public sealed class KvHistoryLostException(string message, Exception? innerException = null)
    : KvException(message, StatusCode.OutOfRange, innerException);

/// <summary>The time ran out while a call waited for a lock. The message names the holders, and any key that
/// blocks the lock.</summary>
public sealed class KvLockTimeoutException(string message)
    : KvException(message, StatusCode.DeadlineExceeded);

/// <summary>A lock is no longer held, because it has expired or another client has released it.</summary>
public sealed class KvLockLostException(string message, Exception? innerException)
    : KvException(message, StatusCode.FailedPrecondition, innerException)
{
    /// <summary>Creates the exception without a cause.</summary>
    public KvLockLostException(string message)
        : this(message, null)
    {
    }
}

/// <summary>A change was not made, because its keys have changed in the meantime, or because its destination
/// exists. The message names the keys.</summary>
public sealed class KvConflictException(string message) : KvException(message, StatusCode.FailedPrecondition);

/// <summary>A change with <see cref="KvChangeOptions.IsNonAtomic"/> has failed after its first revision. The
/// message says how far it got, and the inner exception says why.</summary>
public sealed class KvPartialChangeException(string message, KvException innerException)
    : KvException(message, innerException.StatusCode, innerException);
