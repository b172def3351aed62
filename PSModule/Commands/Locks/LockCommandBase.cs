using System.Management.Automation;
using System.Threading.Tasks;
using Kv.PowerShell.Client;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Base class of the cmdlets that acquire locks.</summary>
public abstract class LockCommandBase : QueueCommandBase
{
    /// <summary>The name of the lock.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipelineByPropertyName = true)]
    [Alias("N")]
    [ValidateNotNullOrEmpty]
    public string Name { get; set; } = string.Empty;

    private string Late => $"The lock '{Name}' could not be acquired in time.";

    /// <summary>Acquires the lock with the given lease, or with a new one if that is 0.</summary>
    private protected KvLock Take(long givenLease)
    {
        if (givenLease > 0)
        {
            return new KvLock(Used.Client, Name, Acquire(Name, givenLease, LockAsync, Late), givenLease, null);
        }

        var (key, keeper) = Acquire(Name, LockAsync, Late);
        return new KvLock(Used.Client, Name, key, keeper.Lease.Id, keeper);
    }

    private Task<LockKey> LockAsync(KvClient client, long lease, KvCall call) => client.LockAsync(Name, lease, call);
}
