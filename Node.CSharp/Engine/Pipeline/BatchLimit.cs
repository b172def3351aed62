using Kv.Core.Apply;

namespace Kv.Node.Engine.Pipeline;

/// <summary>How many entries are applied together. Callers wait for the end of their batch, and large values can move to files only
/// between batches.</summary>
internal readonly record struct BatchLimit(long Bytes, long Entries = 2_048)
{
    /// <summary>A replayed batch may be this fraction of the state's size in memory.</summary>
    private const int ReplayShare = 4;

    /// <summary>Approximate memory for an entry and its outcome, without the data.</summary>
    private const int EntryBytes = 128;

    /// <summary>The limit for the entries that a start finds in the log. Each batch copies the parts of the trees that it changes,
    /// so a large state needs large batches.</summary>
    public BatchLimit ToReplay(StoreState state)
    {
        var bytes = state.MemoryBytes / ReplayShare;
        return new(Math.Max(Bytes, bytes), Math.Max(Entries, bytes / EntryBytes));
    }

    public bool IsReached(int entries, long bytes) => entries >= Entries || bytes >= Bytes;
}
