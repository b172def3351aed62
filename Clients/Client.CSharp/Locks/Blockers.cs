using System.Collections.Concurrent;
using Google.Protobuf;
using Microsoft.Extensions.Logging;

namespace Kv.Client;

/// <summary>Reports the keys that are not claims, and block a client's locks and elections.</summary>
internal sealed class Blockers(ILogger? logger)
{
    private const int RememberedMax = 1000;

    private readonly ConcurrentDictionary<Claim, string> _waits = new();
    private readonly ConcurrentDictionary<(ByteString Key, long Created), bool> _reported = new();

    /// <summary>Describes each key behind which a call is waiting now.</summary>
    public IEnumerable<string> Current => _waits.Values.Distinct().Order(StringComparer.Ordinal);

    /// <summary>Records the key that blocks a waiting claim, and logs a warning if the key is new.</summary>
    public void NoteWait(Claim claim, LockState state, LockEntry blocker)
    {
        var text = Describe(state, blocker);
        if (_waits.GetValueOrDefault(claim) != text)
        {
            _waits[claim] = text;
            Warn(claim.Name, blocker, text);
        }
    }

    public void EndWait(Claim claim) => _waits.TryRemove(claim, out _);

    /// <summary>Logs a warning once for each key, because applications poll for the leader.</summary>
    public void NoteQuery(ByteString name, LockState state, LockEntry blocker)
    {
        if (_reported.Count >= RememberedMax)
        {
            _reported.Clear();
        }

        if (_reported.TryAdd((ByteString.CopyFrom(blocker.Key), blocker.CreateRevision), true))
        {
            Warn(name, blocker, Describe(state, blocker));
        }
    }

    private static string Describe(LockState state, LockEntry blocker) =>
        KeyText.Printable(state.DescribeBlocker(blocker));

    private void Warn(ByteString name, LockEntry blocker, string text) => logger?.LockBlocked(
        KeyText.Printable(name), KeyText.Printable(ByteString.CopyFrom(blocker.Key)), text);
}
