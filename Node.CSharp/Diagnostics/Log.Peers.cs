// Messages about other members (event IDs 400 to 499, 720 and 721). Member IDs are hexadecimal text.
namespace Kv.Node.Diagnostics;

internal static partial class Log
{
    [LoggerMessage(400, LogLevel.Information, "connected to peer {Peer} at {Url}")]
    public static partial void PeerConnected(this ILogger logger, string peer, string url);

    [LoggerMessage(401, LogLevel.Warning, "peer {Peer} at {Url} is unreachable: {Reason}")]
    public static partial void PeerUnreachable(this ILogger logger, string peer, string url, string reason);

    [LoggerMessage(402, LogLevel.Error, "peer {Peer} at {Url} rejected this member: {Status} {Reason}")]
    public static partial void PeerRefused(this ILogger logger, string peer, string url, int status, string reason);

    [LoggerMessage(403, LogLevel.Debug, "peer {Peer} at {Url} is still unreachable: {Reason}")]
    public static partial void PeerStillUnreachable(this ILogger logger, string peer, string url, string reason);

    [LoggerMessage(404, LogLevel.Error,
        "dropped a message of {Bytes} bytes for peer {Peer}: the limit is {BytesMax}")]
    public static partial void MessageTooLarge(this ILogger logger, string peer, long bytes, int bytesMax);

    [LoggerMessage(405, LogLevel.Information, "peer {Peer} opened its stream")]
    public static partial void PeerStreamOpened(this ILogger logger, string peer);

    [LoggerMessage(406, LogLevel.Information, "stream of peer {Peer} ended: {Reason}")]
    public static partial void PeerStreamEnded(this ILogger logger, string peer, string reason);

    [LoggerMessage(407, LogLevel.Warning, "rejected {Path} from {Remote}: {Status} {Reason}")]
    private static partial void LogPeerRequestRefused(this ILogger logger, string path, string remote, int status, string reason);

    /// <summary>Logs a refused request on the peer port. The rate is limited, because anyone can cause these messages.</summary>
    public static void PeerRequestRefused(this ILogger logger, string path, string remote, int status, string reason)
    {
        if (Refusals.TryTake(out var suppressed))
        {
            logger.LogPeerRequestRefused(path, remote, status, reason);
            logger.LogSuppressed(suppressed);
        }
    }

    [LoggerMessage(408, LogLevel.Information, "sending a snapshot at index {Index} to peer {Peer}")]
    public static partial void SnapshotSending(this ILogger logger, ulong index, string peer);

    [LoggerMessage(409, LogLevel.Information,
        "sent a snapshot of {Bytes} bytes at index {Index} to peer {Peer} in {Milliseconds} ms")]
    public static partial void SnapshotSent(this ILogger logger, long bytes, ulong index, string peer, long milliseconds);

    [LoggerMessage(410, LogLevel.Warning, "sending a snapshot to peer {Peer} failed: {Reason}")]
    public static partial void SnapshotSendFailed(this ILogger logger, string peer, string reason);

    [LoggerMessage(411, LogLevel.Information, "receiving a snapshot at index {Index} from peer {Peer}")]
    public static partial void SnapshotReceiving(this ILogger logger, ulong index, string peer);

    [LoggerMessage(412, LogLevel.Warning, "receiving a snapshot from peer {Peer} failed: {Reason}")]
    public static partial void SnapshotReceiveFailed(this ILogger logger, string peer, string reason);

    [LoggerMessage(720, LogLevel.Warning, "sending a snapshot to peer {Peer} was interrupted: {Reason}")]
    public static partial void SnapshotInterrupted(this ILogger logger, string peer, string reason);

    [LoggerMessage(721, LogLevel.Information,
        "resuming the snapshot at index {Index} for peer {Peer} after {Bytes} bytes")]
    public static partial void SnapshotResumed(this ILogger logger, ulong index, string peer, long bytes);

    [LoggerMessage(413, LogLevel.Error, "unexpected error while sending to peer {Peer}, reconnecting")]
    public static partial void PeerLinkFaulted(this ILogger logger, Exception error, string peer);

    [LoggerMessage(414, LogLevel.Information, "reading {Kind} from peer {Peer} at {Url}, an etcd member")]
    public static partial void EtcdPeerConnected(this ILogger logger, string peer, string url, string kind);

    [LoggerMessage(415, LogLevel.Information, "sending the log from index {Index} to peer {Peer}")]
    public static partial void LogSending(this ILogger logger, ulong index, string peer);

    [LoggerMessage(416, LogLevel.Warning, "cannot send the log to peer {Peer}, sending a snapshot instead: {Reason}")]
    public static partial void LogNotSent(this ILogger logger, string peer, string reason);
}
