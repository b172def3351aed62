using Kv.Client.Core.Keys;
using Kv.Core.Apply;
using Kv.Core.Secrets;

namespace Kv.Node.Storage;

/// <summary>The data keys that a restore lacks, and the secrets that depend on them.</summary>
/// <param name="Required">The ids of the keys that encrypt the current value of a secret.</param>
/// <param name="Optional">The ids of the keys that encrypt only earlier versions and the output of
/// tasks.</param>
/// <param name="Secrets">The secrets whose current values need one of the required keys, in order.</param>
internal sealed record MissingDataKeys(ulong[] Required, ulong[] Optional, ReadOnlyMemory<byte>[] Secrets)
{
    public ulong[] All => [.. Required, .. Optional];

    public static MissingDataKeys Of(StoreState state, IEnumerable<byte[]> known) =>
        Of(state.Secrets, known, key => SecretReference.IdIn(state.Get(key, 0)));

    /// <param name="currentOf">Returns the id of a key's current version.</param>
    public static MissingDataKeys Of(
        SecretState table, IEnumerable<byte[]> known, Func<ReadOnlyMemory<byte>, Guid> currentOf)
    {
        var available = known.Select(Cipher.IdOf).Append(0UL).ToHashSet();
        SortedSet<ulong> used = [];
        SortedSet<ulong> required = [];
        List<ReadOnlyMemory<byte>> secrets = [];
        foreach (var version in table.Versions.Where(version => !available.Contains(version.DataKey)))
        {
            used.Add(version.DataKey);
            foreach (var key in table.HoldersOf(version.Id))
            {
                if (currentOf(key) == version.Id && !TaskKeys.IsOutput(key.ToArray()))
                {
                    required.Add(version.DataKey);
                    secrets.Add(key);
                }
            }
        }

        secrets.Sort((left, right) => left.Span.SequenceCompareTo(right.Span));
        return new([.. required], [.. used.Except(required)], [.. secrets]);
    }
}
