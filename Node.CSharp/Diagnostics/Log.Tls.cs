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
