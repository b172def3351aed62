using System.Management.Automation;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Base class of the cmdlets that acquire locks.</summary>
public abstract class LockCommandBase : QueueCommandBase
{
    /// <summary>The name of the lock.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipelineByPropertyName = true)]
    [AllowNull]
    [AllowEmptyString]
    [ArgumentCompleter(typeof(KvLockCompleter))]
    [KeyTransformation]
    public string Name { get; set; } = string.Empty;

    /// <summary>How many clients may hold the lock at the same time. All of them must specify the same
    /// number.</summary>
    [Parameter]
    [CheckedByCmdlet(typeof(int))]
    public int MaxHolders { get; set; } = 1;

    /// <summary>Why you need the lock. Get-KvLock and waiting clients show up to 200 characters of
    /// it.</summary>
    [Parameter]
    public string? Reason { get; set; }

    private protected virtual void CheckArguments()
    {
        CheckArgument(nameof(Name), !string.IsNullOrEmpty(Name), "the name of a lock");
        CheckArgument(
            nameof(MaxHolders),
            MaxHolders is >= 1 and <= LockNote.HoldersMax,
            $"a number from 1 to {LockNote.HoldersMax}");
    }

    /// <summary>Acquires the lock with the given lease, or with a new one if that is 0.</summary>
    private protected KvLock Take(long lease) =>
        new(Name, Acquire(Name, CreateNote().ToBytes(), isElection: false, lease));

    private protected LockNote CreateNote()
    {
        var note = LockNote.OfProcess(Reason);
        note.MaxHolders = MaxHolders;
        return note;
    }
}
