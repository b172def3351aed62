// Messages about joins (event IDs 640 to 659).
namespace Kv.Node.Diagnostics;

internal static partial class Log
{
    [LoggerMessage(640, LogLevel.Warning, "waiting to join a cluster: {Reason}")]
    public static partial void WaitingToJoin(this ILogger logger, string reason);

    [LoggerMessage(641, LogLevel.Information, "waiting for promotion: {Reason}")]
    public static partial void WaitingForPromotion(this ILogger logger, string reason);

    [LoggerMessage(642, LogLevel.Information, "promoted to voter")]
    public static partial void Promoted(this ILogger logger);

    [LoggerMessage(643, LogLevel.Information, "join of {Name}: {Change} {Member}")]
    public static partial void JoinAdvanced(this ILogger logger, string name, string change, string member);

    [LoggerMessage(644, LogLevel.Warning, "to join the cluster again as a new member, move {Directories} away and start this node")]
    public static partial void HowToRejoin(this ILogger logger, string directories);

    [LoggerMessage(645, LogLevel.Information, "restoring {Source} as a new cluster")]
    public static partial void Restoring(this ILogger logger, string source);

    [LoggerMessage(646, LogLevel.Warning, "the cluster knows this member as {Known}, but it is running as {Host}: restart it")]
    public static partial void HostDiffers(this ILogger logger, string known, string host);

    [LoggerMessage(647, LogLevel.Warning, "a start from another directory would replace this member: set --data-dir to an absolute path ({Reason})")]
    public static partial void LocationNotSaved(this ILogger logger, string reason);

    [LoggerMessage(648, LogLevel.Information, "restored {Summary}")]
    public static partial void Restored(this ILogger logger, string summary);
}
