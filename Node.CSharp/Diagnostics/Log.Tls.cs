// Messages about TLS (event IDs 600 to 619).
namespace Kv.Node.Diagnostics;

internal static partial class Log
{
    [LoggerMessage(600, LogLevel.Information, "loaded the new certificate files")]
    public static partial void TlsFilesReloaded(this ILogger logger);

    [LoggerMessage(601, LogLevel.Warning, "cannot use the new certificate files, keeping the previous ones: {Problem}")]
    public static partial void TlsFilesUnusable(this ILogger logger, string problem);

    [LoggerMessage(602, LogLevel.Warning, "rejected TLS connection from {Remote}: {Reason}")]
    private static partial void LogTlsRefused(this ILogger logger, string remote, string reason);

    [LoggerMessage(603, LogLevel.Warning, "insecure TLS settings: {Problem}")]
    public static partial void TlsInsecure(this ILogger logger, string problem);

    [LoggerMessage(604, LogLevel.Information, "signed a certificate for the {Port} port with the cluster key (pairs {Pairs}), valid until {End}")]
    public static partial void TlsSigned(this ILogger logger, string port, string pairs, string end);

    [LoggerMessage(605, LogLevel.Information, "closed {Count} connections of the {Port} port whose authority is no longer in the cluster key")]
    public static partial void TlsConnectionsClosed(this ILogger logger, int count, string port);

    [LoggerMessage(606, LogLevel.Error, "cannot renew the certificate of the {Port} port: {Problem}")]
    public static partial void TlsRenewalFailed(this ILogger logger, string port, string problem);

    [LoggerMessage(607, LogLevel.Warning, "the client certificate of \"{User}\" is valid only until {End}: replace it and reconnect the client")]
    public static partial void UserCertificateExpiring(this ILogger logger, string user, string end);

    [LoggerMessage(608, LogLevel.Warning,
        "the {Kind} certificate \"{Name}\" of the {Port} port is valid only until {End}: replace it")]
    public static partial void OwnCertificateExpiring(
        this ILogger logger, string kind, string name, string port, string end);

    /// <summary>Logs a refused TLS handshake. The rate is limited, because anyone can cause these messages.</summary>
    public static void TlsRefused(this ILogger logger, string remote, string reason)
    {
        if (Refusals.TryTake(out var suppressed))
        {
            logger.LogTlsRefused(remote, reason);
            logger.LogSuppressed(suppressed);
        }
    }
}
