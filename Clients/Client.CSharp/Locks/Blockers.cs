using System.Collections.Concurrent;
using Kv.Client.Core.Locks;
using Microsoft.Extensions.Logging;

namespace Kv.Client;

/// <summary>Reports the keys that are not claims, and block a client's locks and elections.</summary>
internal sealed partial class Blockers(ILogger logger)
{
    private const int RememberedMax = 1000;

    private readonly ConcurrentDictionary<LockWait, string> _waits = new();
    private readonly ConcurrentDictionary<(string Text, long Created), bool> _reported = new();

    /// <summary>Describes each key behind which a call is waiting now.</summary>
    public IEnumerable<string> Current => _waits.Values.Distinct().Order(StringComparer.Ordinal);

    /// <summary>Records the key that blocks a waiting claim, and logs a warning if the key is new.</summary>
    public void NoteWait(LockWait wait, LockState? queue)
    {
        if (queue is not { Blockers.Count: > 0 })
        {
            _waits.TryRemove(wait, out _);
        }
        else if (_waits.GetValueOrDefault(wait) != Describe(queue))
        {
            _waits[wait] = Describe(queue);
            Warn(queue);
        }
    }

    /// <summary>Logs a warning once for each key, because applications poll for the leader.</summary>
    public void NoteQuery(LockState queue)
    {
        if (_reported.Count >= RememberedMax)
        {
            _reported.Clear();
        }

        if (queue.Blockers is [var blocker, ..]
            && _reported.TryAdd((Describe(queue), blocker.CreateRevision), true))
        {
            Warn(queue);
        }
    }

    // Structured logs also get the name and the key as properties.
#pragma warning disable SYSLIB1015
    [LoggerMessage(9, LogLevel.Warning, "{Explanation}")]
    public partial void LockBlocked(string name, string key, string explanation);
#pragma warning restore SYSLIB1015

    private static string Describe(LockState queue) =>
        KeyText.Printable(queue.DescribeBlocker(queue.Blockers[0]));

    private void Warn(LockState queue) =>
        LockBlocked(KeyText.Printable(queue.Name), KeyText.Printable(queue.Blockers[0].Key), Describe(queue));
}
