using System;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Model;

/// <summary>A client that holds a lock or waits for it, in its own words.</summary>
public sealed class KvLockClaim : KvClusterItem
{
    private readonly LockNote? _note;

    internal KvLockClaim(string name, LockEntry row, bool isClaim, bool isHolder)
    {
        (Name, Row, IsClaim, IsHolder) = (name, row, isClaim, isHolder);
        _note = row.Note;
        if (DateTime.UtcNow - _note?.Since is { } age)
        {
            Age = TimeSpan.FromSeconds(Math.Max(0, Math.Floor(age.TotalSeconds)));
        }
    }

    /// <summary>The name of the lock.</summary>
    public string Name { get; }

    /// <summary>False for an ordinary key or the claim on a nested lock. Such a key never holds the lock, but
    /// blocks all later clients.</summary>
    public bool IsClaim { get; }

    /// <summary>False if the client waits, or if the key is not a claim.</summary>
    public bool IsHolder { get; }

    /// <summary>All that is known about the client, in one line.</summary>
    public string Client => Printable.Line(IsClaim ? Row.ToString() : $"the key '{Key}'");

    /// <summary>The client's machine; null if it did not say.</summary>
    public string? Machine => _note?.Machine;

    /// <summary>The user of the client's process.</summary>
    public string? User => _note?.User;

    /// <summary>The name and id of the client's process.</summary>
    public string? Process => _note?.Process;

    /// <summary>Why the client needs the lock.</summary>
    public string? Reason => _note?.Reason;

    /// <summary>The name under which the lock outlives its process.</summary>
    public string? Owner => _note?.Owner;

    /// <summary>The limit that the client has specified.</summary>
    public int? MaxHolders => _note?.MaxHolders;

    /// <summary>The time since the client asked for the lock, if its clock is right.</summary>
    public TimeSpan? Age { get; }

    /// <summary>The client's key in the queue.</summary>
    public string Key => KvText.Decode(Row.Key);

    /// <summary>The lease that the claim depends on.</summary>
    public long LeaseId => Row.Lease;

    internal LockEntry Row { get; }

    /// <summary>The lock and the client.</summary>
    public override string ToString() => $"the claim on '{Name}' by {Client}";
}
