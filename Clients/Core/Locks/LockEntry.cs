using System.Globalization;
using System.Text;

namespace Kv.Client.Core.Locks;

/// <summary>What a claim is for, as far as its value shows.</summary>
internal enum LockUse
{
    /// <summary>The value is empty: a lock of an etcd client, or a candidate without a value.</summary>
    Unknown,
    Lock,
    Election,
}

/// <summary>A key below the name of a lock or election. A claim is a key that a client has created to hold
/// the lock or to wait for it.</summary>
internal sealed class LockEntry
{
    public LockEntry(byte[] key, byte[] value, long lease, long createRevision, long modRevision)
    {
        (Key, Value, Lease, CreateRevision, ModRevision) = (key, value, lease, createRevision, modRevision);
        Note = LockNote.Parse(value);
        var slash = Array.LastIndexOf(key, (byte)'/');
        Name = [.. key.Take(slash)];
        IsClaim = LockState.IsQueued(lease) && slash >= 0
            && (Note is not null || NamesLease(Encoding.UTF8.GetString([.. key.Skip(slash + 1)])));
    }

    public byte[] Key { get; }

    public byte[] Value { get; }

    public long Lease { get; }

    public long CreateRevision { get; }

    public long ModRevision { get; }

    public LockNote? Note { get; }

    /// <summary>The key up to its last slash. For a claim, this is the name of its lock.</summary>
    public byte[] Name { get; }

    /// <summary>Whether the key is a claim on <see cref="Name"/>. A key with a note needs no particular
    /// name, because a lock with an owner keeps its key when it moves to another lease.</summary>
    public bool IsClaim { get; }

    public LockUse Use => Note is not null ? LockUse.Lock
        : Value.Length > 0 ? LockUse.Election
        : LockUse.Unknown;

    /// <summary>Names the client of a claim, or any other key. The text may contain any character.</summary>
    public override string ToString() => IsClaim
        ? Note?.ToString() ?? $"a client with lease {Lease:x}"
        : $"the key '{Encoding.UTF8.GetString(Key)}'";

    /// <summary>etcd's clients write the lease's id in hexadecimal, and npm's etcd3 in decimal. A leader that
    /// Go's ResumeElection has moved to a new lease keeps the id of its first lease.</summary>
    private bool NamesLease(string id) =>
        id.TrimStart('0') == $"{Lease:x}"
        || (Lease < 0 && id == $"-{unchecked(-Lease):x}")
        || id == Lease.ToString(CultureInfo.InvariantCulture)
        || (ModRevision > CreateRevision && id.Length is 15 or 16 && id.All(Uri.IsHexDigit));
}
