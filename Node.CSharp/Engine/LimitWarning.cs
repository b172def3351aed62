using Kv.Node.Diagnostics;

namespace Kv.Node.Engine;

/// <summary>Warns in the status and in the log while more than 80 % of a limit is in use.
/// Thread-safe.</summary>
internal sealed class LimitWarning
{
    private static readonly TimeSpan LogInterval = TimeSpan.FromMinutes(10);

    private readonly NodeContext _node;
    private readonly long _limit;
    private readonly string _text;
    private readonly Lock _lock = new();
    private long? _loggedAt;

    /// <param name="used">Returns how much is in use.</param>
    /// <param name="text">The warning, in complete sentences.</param>
    public LimitWarning(NodeContext node, long limit, Func<long> used, string text)
    {
        (_node, _limit, _text) = (node, limit, text);
        node.Warnings.Add(() => IsNear(used()) ? [text] : []);
    }

    /// <summary>Call this when the use has grown.</summary>
    public void Check(long used)
    {
        if (!IsNear(used))
        {
            return;
        }

        lock (_lock)
        {
            if (_loggedAt is not { } at || _node.Clock.GetElapsedTime(at) >= LogInterval)
            {
                _loggedAt = _node.Clock.GetTimestamp();
                _node.Logger.LimitNearlyReached(_text);
            }
        }
    }

    private bool IsNear(long used) => used > _limit / 5 * 4;
}
