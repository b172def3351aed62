// Messages about client calls (event IDs 500 to 519). Requests are logged as JSON objects, so that keys with any bytes are
// readable and cannot forge other fields. Values are never logged.
namespace Kv.Node.Diagnostics;

internal static partial class Log
{
    [LoggerMessage(500, LogLevel.Error, "internal error while serving a call")]
    public static partial void CallFailed(this ILogger logger, Exception error);

    [LoggerMessage(501, LogLevel.Debug,
        "{Rpc} by {Client}: {Result} after {Milliseconds:F3} ms; request {Request}, {RequestBytes} bytes; response {ResponseBytes} bytes")]
    public static partial void CallServed(
        this ILogger logger, string rpc, string client, string result, double milliseconds, string request, int requestBytes, int responseBytes);

    [LoggerMessage(204, LogLevel.Warning,
        "slow request: {Rpc} by {Client} took {Milliseconds:F0} ms (limit {Limit:F0} ms); request {Request}, {RequestBytes} bytes; response {ResponseBytes} bytes; {Untold} similar warnings suppressed")]
    public static partial void SlowRequest(
        this ILogger logger, string rpc, string client, double milliseconds, double limit, string request, int requestBytes, int responseBytes, int untold);

    [LoggerMessage(260, LogLevel.Warning, "not accepting new connections on {Address} for now: {Reason}")]
    public static partial void ConnectionsWaiting(this ILogger logger, string address, string reason);

    [LoggerMessage(502, LogLevel.Warning, "audit log {File}: dropped {Lines} lines because writing is too slow")]
    public static partial void AuditLinesDropped(this ILogger logger, string file, long lines);

    [LoggerMessage(503, LogLevel.Error, "cannot write the audit log {File}, retrying every second: {Problem}")]
    public static partial void AuditLogNotWritten(this ILogger logger, string file, string problem);

    [LoggerMessage(504, LogLevel.Information, "the audit log {File} is writable again")]
    public static partial void AuditLogGoesOn(this ILogger logger, string file);

    [LoggerMessage(505, LogLevel.Information, "loaded the identity rules in {File}")]
    public static partial void IdentityFileLoaded(this ILogger logger, string file);

    [LoggerMessage(506, LogLevel.Error,
        "logins with identity tokens and domain accounts are disabled until --identity-file is corrected: "
        + "{Problem}")]
    public static partial void IdentityFileInvalid(this ILogger logger, string problem);

    [LoggerMessage(507, LogLevel.Information, "loaded the keys of {Issuer}")]
    public static partial void IssuerKeysLoaded(this ILogger logger, string issuer);

    [LoggerMessage(508, LogLevel.Warning, "cannot get the keys of {Issuer}, retrying: {Problem}")]
    public static partial void IssuerKeysFailed(this ILogger logger, string issuer, string problem);

    [LoggerMessage(509, LogLevel.Warning, "refused an identity token for user {User} from {Client}: {Reason}; {Suppressed} similar warnings suppressed")]
    public static partial void IdentityRefused(this ILogger logger, string user, string client, string reason, int suppressed);

    [LoggerMessage(510, LogLevel.Warning,
        "login from {Client} failed: {Reason}; {Suppressed} similar warnings suppressed")]
    public static partial void LoginFailed(this ILogger logger, string client, string reason, int suppressed);

    [LoggerMessage(511, LogLevel.Warning,
        "domain login from {Client} failed: {Reason}; {Suppressed} similar warnings suppressed")]
    public static partial void DomainLoginRefused(
        this ILogger logger, string client, string reason, int suppressed);

    [LoggerMessage(512, LogLevel.Warning, "logins with a domain account may fail: {Problem}")]
    public static partial void KerberosProblem(this ILogger logger, string problem);
}
