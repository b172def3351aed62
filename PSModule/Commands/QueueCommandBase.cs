using System;
using System.Management.Automation;
using System.Threading.Tasks;
using Kv.PowerShell.Client;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Commands;

/// <summary>Base class of the cmdlets that wait for a lock or an election. They use a lease of their own, which is revoked if the
/// wait is canceled, and wait without a time limit by default.</summary>
public abstract class QueueCommandBase : KvConnectedCommandBase
{
    private static readonly TimeSpan Patience = TimeSpan.FromDays(1);

    /// <summary>How long the lock or leadership remains if the session ends unexpectedly, as a time span, text like 5m, or
    /// seconds.</summary>
    [Parameter]
    [SecondsTransformation]
    [ValidateTimeToLive]
    public TimeSpan TimeToLive { get; set; } = TimeSpan.FromSeconds(60);

    /// <summary>Waits with a new lease, which the caller must keep alive.</summary>
    private protected (T Won, LeaseKeeper Keeper) Acquire<T>(Func<KvClient, long, KvCall, Task<T>> request, string late)
    {
        var keeper = Send((client, call) => LeaseKeeper.GrantAsync(client, TimeToLive, call));
        var isWon = false;
        try
        {
            var won = Acquire(keeper.Lease.Id, request, late);
            isWon = true;
            return (won, keeper);
        }
        finally
        {
            if (!isWon)
            {
                keeper.End(WriteVerbose, Stop);
            }
        }
    }

    /// <summary>Waits with an existing lease.</summary>
    private protected T Acquire<T>(long lease, Func<KvClient, long, KvCall, Task<T>> request, string late)
    {
        try
        {
            return Send((client, call) => request(client, lease, call), GivenTimeout ?? Patience);
        }
        catch (KvTimeoutException failure)
        {
            throw new KvTimeoutException(late, failure) { Code = failure.Code, Endpoint = failure.Endpoint };
        }
    }
}
