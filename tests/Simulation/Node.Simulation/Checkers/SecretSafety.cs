using System.Text;
using Kv.Core.Apply;
using Kv.Core.Mvcc;
using Kv.Core.Secrets;
using Kv.Node.Protocol;
using Kv.Simulation.Cluster;

namespace Kv.Simulation.Checkers;

/// <summary>Every member can decrypt each secret that it has applied, even after a crash. So a secret
/// survives whenever its log entry does, also if only one member is left. Everyone who has seen a version
/// is among its readers.</summary>
internal sealed class SecretSafety
{
    public const string Prefix = "s/";

    private readonly Dictionary<Guid, string> _texts = [];
    private readonly HashSet<(Guid Id, SecretReader Reader)> _seen = [];

    /// <summary>Called before a client sets a key to this version.</summary>
    public void OnStored(Guid id, string text) => _texts[id] = text;

    public string TextOf(Guid id) => _texts[id];

    /// <summary>Returns false if the state of the member that has returned a text lacks its reader.</summary>
    public bool OnSeen(StoreState state, Guid id, SecretReader reader)
    {
        _seen.Add((id, reader));
        return IsRecorded(state, id, reader);
    }

    /// <summary>Called for each state of a member, including the first one after a start.</summary>
    /// <exception cref="Violation">The member lacks a data key.</exception>
    public static void OnState(SimMember member, StoreState state)
    {
        if (member.Engine?.Secrets.Ring.MissingFor(state) is [var id, ..])
        {
            throw new Violation("data-keys", $"{member.Name} lacks the key {id:x} at {state.AppliedIndex}");
        }
    }

    /// <exception cref="Violation">The member cannot return the text of a current secret.</exception>
    public void OnConverged(SimMember member)
    {
        var state = member.Engine!.Store.State;
        var (_, secrets) = state.Range(RangeRequest.OfPrefix(Encoding.ASCII.GetBytes(Prefix)));
        foreach (var id in secrets.Rows.Select(SecretReference.IdIn))
        {
            if (Decrypt(member, state.Secrets.Find(id)) != _texts[id])
            {
                throw new Violation("secrets", $"{member.Name} has lost the secret {_texts[id]}");
            }
        }

        foreach (var (id, reader) in _seen.Where(one => !IsRecorded(state, one.Id, one.Reader)))
        {
            throw new Violation("secrets", $"{member.Name} has lost {reader} of the secret {_texts[id]}");
        }
    }

    private static bool IsRecorded(StoreState state, Guid id, SecretReader reader) =>
        state.Secrets.Find(id) is not { Facts: { IsComplete: true } facts } || facts.Readers.Contains(reader);

    private static string? Decrypt(SimMember member, SecretVersion? version)
    {
        try
        {
            var cipher = member.Engine!.Secrets.Cipher;
            return version is null ? null : Encoding.UTF8.GetString(cipher.Decrypt(version).Value.Span);
        }
        catch (EtcdException)
        {
            return null;
        }
    }
}
