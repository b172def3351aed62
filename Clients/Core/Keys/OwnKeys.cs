using Kv.Client.Core.Messages;

namespace Kv.Client.Core;

/// <summary>Recognizes the keys that Kv stores for its own use: the claims of locks and elections, and the
/// records of tasks. A command for many keys never selects them.</summary>
internal static class OwnKeys
{
    /// <param name="row">A key with its value, which can be the only sign of a claim.</param>
    public static bool Contains(KeyValue row) => LockQueue.IsClaim(row) || TaskKeys.IsRecord(row.Key);
}
