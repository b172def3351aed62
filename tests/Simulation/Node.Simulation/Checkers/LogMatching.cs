// Raft figure 3, log matching: entries with the same index and term are equal, and so are all entries before them. It
// is sufficient to check that each one has the same content and predecessor wherever it is seen.
using Kv.Core;
using Kv.Core.Raft;
using Kv.Simulation.Cluster;

namespace Kv.Simulation.Checkers;

internal sealed class LogMatching
{
    private readonly Dictionary<(ulong Index, ulong Term), (ulong Previous, uint Content)> _known = [];

    /// <summary>Called when a leader sends entries.</summary>
    /// <exception cref="Violation">They differ from entries seen before with the same index and term.</exception>
    public void OnEntries(SimMember member, ulong previousTerm, Entry[] entries)
    {
        foreach (var entry in entries)
        {
            var seen = (previousTerm, Content(entry));
            if (!_known.TryAdd((entry.Index, entry.Term), seen) && _known[(entry.Index, entry.Term)] != seen)
            {
                throw new Violation(
                    "log-matching", $"{member.Name} sends entry {entry.Index} of term {entry.Term}, which differs from the one on another member");
            }

            previousTerm = entry.Term;
        }
    }

    private static uint Content(Entry entry) => Crc32C.Append((uint)entry.Kind, entry.Data.Span);
}
