using System;
using System.Management.Automation;
using System.Threading;
using System.Threading.Tasks;
using Kv.PowerShell.Client;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Base class of the cmdlets that acquire locks.</summary>
public abstract class LockCommandBase : QueueCommandBase
{
    private static readonly TimeSpan LeaveLimit = TimeSpan.FromSeconds(1);

    /// <summary>The name of the lock.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipelineByPropertyName = true)]
    [Alias("N")]
    [ValidateNotNullOrEmpty]
    [KeyTransformation]
    public string Name { get; set; } = string.Empty;

    /// <summary>How many clients may hold the lock at the same time. All of them must specify the same
    /// number.</summary>
    [Parameter]
    [ValidateRange(1, LockNote.HoldersMax)]
    public int MaxHolders { get; set; } = 1;

    /// <summary>Why you need the lock. Get-KvLock and waiting clients show up to 200 characters of
    /// it.</summary>
    [Parameter]
    public string? Reason { get; set; }

    private protected override int HoldersMax => MaxHolders;

    private protected override byte[] QueuedValue => NewNote().ToBytes();

    private protected virtual LockNote NewNote()
    {
        var note = LockNote.OfProcess(Reason);
        note.MaxHolders = MaxHolders;
        return note;
    }

    /// <summary>Acquires the lock with the given lease, or with a new one if that is 0.</summary>
    private protected KvLock Take(long givenLease)
    {
        var late = $"The lock '{Name}' could not be acquired in time.";
        var turn = new LockTurn(Used.Client, Name, QueuedValue, MaxHolders);
        if (givenLease <= 0)
        {
            var (key, keeper) = Acquire(Name, LockAsync, late);
            return new KvLock(Used.Client, Name, key, keeper.Lease.Id, keeper);
        }

        try
        {
            var key = Acquire(Name, givenLease, LockAsync, late);
            return new KvLock(Used.Client, Name, key, givenLease, null);
        }
        catch when (turn.Created is { } own)
        {
            // The caller's lease would keep the key in the queue. In an outage, it does.
            Task.WaitAny(Used.Client.LeaveQueueAsync(own, new KvCall(LeaveLimit, CancellationToken.None)));
            throw;
        }

        Task<LockKey> LockAsync(KvClient _, long lease, KvCall call) =>
            turn.AcquireAsync(lease, !NoWait, call);
    }
}
