using Kv.Client.Core.Locks;

namespace Kv.Client;

/// <summary>What others see about a client that holds or waits for a lock. Each text is cut after 200
/// characters.</summary>
public sealed class KvLockHolder
{
    /// <summary>By default, the variable KV_LOCK_MACHINE or this machine's name.</summary>
    public string? Machine { get; init; }

    /// <summary>By default, the variable KV_LOCK_USER or the user of this process.</summary>
    public string? User { get; init; }

    /// <summary>By default, the variable KV_LOCK_PROCESS or the name and id of this process.</summary>
    public string? Process { get; init; }

    /// <summary>Why the client needs the lock. By default, the variable KV_LOCK_REASON.</summary>
    public string? Reason { get; init; }

    internal LockNote ToNote(int? maxHolders = null, string? owner = null)
    {
        var note = LockNote.OfProcess(Reason);
        note.Machine = Machine ?? note.Machine;
        note.User = User ?? note.User;
        note.Process = Process ?? note.Process;
        (note.MaxHolders, note.Owner) = (maxHolders, owner);
        return note;
    }
}
