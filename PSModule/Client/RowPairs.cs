// Merges two lists of rows, both sorted by key, without loading either into memory.

using System.Collections.Generic;
using Kv.PowerShell.Client.Json;

namespace Kv.PowerShell.Client;

internal static class RowPairs
{
    /// <summary>Returns the rows of each key, with null for the list that lacks it.</summary>
    public static IEnumerable<(KeyValue? Before, KeyValue? After)> Of(IEnumerable<KeyValue> allBefore, IEnumerable<KeyValue> allAfter)
    {
        using var before = allBefore.GetEnumerator();
        using var after = allAfter.GetEnumerator();
        var (hasBefore, hasAfter) = (before.MoveNext(), after.MoveNext());
        while (hasBefore || hasAfter)
        {
            var order = !hasAfter
                ? -1 : !hasBefore ? 1
                : KeyBytes.Compare(before.Current.Key, after.Current.Key);
            yield return (order <= 0 ? before.Current : null, order >= 0 ? after.Current : null);
            (hasBefore, hasAfter) = (order <= 0 ? before.MoveNext() : hasBefore, order >= 0 ? after.MoveNext() : hasAfter);
        }
    }
}
