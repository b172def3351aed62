using System.Security.Cryptography;
using Kv.Core.Apply;
using Kv.Core.Raft;
using Kv.Node.Engine;
using Kv.Node.Storage.Values;

namespace Damage;

/// <summary>The recovered content of a directory. Two fingerprints are equal if the content is, regardless of the snapshots it
/// was recovered from.</summary>
/// <param name="HardState">Term, vote and commit.</param>
/// <param name="Last">The index of the last entry.</param>
/// <param name="LastTerm">The term of the last entry.</param>
/// <param name="State">The hash of the state after applying all entries.</param>
/// <param name="Tail">A digest of the entries after the newest snapshot.</param>
internal sealed record Fingerprint(string HardState, ulong Last, ulong LastTerm, ulong State, string Tail)
{
    /// <summary>The fingerprint of an opened directory.</summary>
    public static Fingerprint Of(NodeStorage storage, ulong newestSnapshot) =>
        Of(storage.HardState, storage.State, storage.Entries, newestSnapshot);

    /// <summary>The fingerprint of the expected content.</summary>
    public static Fingerprint Of(HardState hard, StoreState snapshot, Entry[] entries, ulong newestSnapshot)
    {
        var state = StoreMachine.Apply(snapshot, entries, []);
        using var digest = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        foreach (var entry in entries.Where(entry => entry.Index > newestSnapshot))
        {
            digest.AppendData(BitConverter.GetBytes(entry.Index));
            digest.AppendData(BitConverter.GetBytes(entry.Term));
            digest.AppendData([(byte)entry.Kind]);
            digest.AppendData(entry.Data.Span);
        }

        return new Fingerprint(
            $"{hard.Term}.{hard.Vote}.{hard.Commit}", state.AppliedIndex, state.AppliedTerm, ValueReader.Hash(state),
            Convert.ToHexString(digest.GetHashAndReset()));
    }
}
