using Kv.Client.Core.Locks;
using Kv.Client.Core.Text;

namespace Kv.Client;

/// <summary>A client that holds a lock or waits for it. Each client describes itself, and nothing verifies
/// that description. etcd's clients and the candidates of an election have none.</summary>
public sealed class KvLockClaim
{
    internal KvLockClaim(LockEntry entry) => Entry = entry;

    /// <summary>The claim's key.</summary>
    public string Key => KvText.Decode(Entry.Key);

    /// <summary>The key's value. In an election, this is the candidate's value.</summary>
    public KvValue Value => new(Entry.Value);

    /// <summary>The lease with which the claim ends.</summary>
    public long LeaseId => Entry.Lease;

    /// <summary>The fencing token that the client has while it holds the lock.</summary>
    public long FencingToken => Entry.CreateRevision;

    /// <summary>The client's machine.</summary>
    public string? Machine => Entry.Note?.Machine;

    /// <summary>The user of the client's process.</summary>
    public string? User => Entry.Note?.User;

    /// <summary>The name and id of the client's process.</summary>
    public string? Process => Entry.Note?.Process;

    /// <summary>Why the client needs the lock.</summary>
    public string? Reason => Entry.Note?.Reason;

    /// <summary>The name under which the claim outlives its process.</summary>
    public string? Owner => Entry.Note?.Owner;

    /// <summary>When the client asked for the lock, by its own clock.</summary>
    public DateTimeOffset? Since => Entry.Note?.Since is { } since
        ? new DateTimeOffset(since.Ticks, TimeSpan.Zero)
        : null;

    internal LockEntry Entry { get; }

    /// <summary>Returns one line such as "anna on web1 (pwsh 812): release 7".</summary>
    public override string ToString() => KeyText.Printable(Entry.ToString());
}
