// The key by which a session holds a lock or leads an election. Any client can delete it, so each check reads it. A watch would
// report a loss later.

using System;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Client;

/// <param name="client">The connection that acquired the key.</param>
/// <param name="entry">The key. If it was created again later, it is at the end of the queue.</param>
/// <param name="revision">A revision at which the key was a holder.</param>
/// <param name="keeper">Renews the key's lease; null if the user does.</param>
internal sealed class Claim(KvClient client, LockEntry entry, long revision, LeaseKeeper? keeper)
{
    private volatile bool _isReleased;
    private volatile bool _isLost;

    public LockEntry Entry => entry;

    public long Revision => revision;

    public LeaseKeeper? Keeper => keeper;

    /// <summary>Checks the claim for a property, which cannot be asynchronous. The lease's end also ends the wait, even if the host
    /// has blocked the thread pool.</summary>
    public bool IsHeld
    {
        get
        {
            var check = Task.Run(() => IsHeldAsync(new KvCall(client.Options.OperationTimeout, CancellationToken.None)));
            while (!HasEnded)
            {
                if (check.Wait(millisecondsTimeout: 100))
                {
                    return check.Result;
                }
            }

            return false;
        }
    }

    /// <summary>True if the claim was released, is known to be lost, or can no longer be checked. Sends no request.</summary>
    public bool HasEnded => _isReleased || _isLost || client.IsClosed || keeper is { IsLost: true };

    public async Task<bool> IsHeldAsync(KvCall call)
    {
        if (HasEnded)
        {
            return false;
        }

        try
        {
            var request = new RangeRequest { Key = entry.Key };
            return Observe(await client.RangeAsync(request, call).ConfigureAwait(false)) && !HasEnded;
        }
        catch (Exception failure) when (failure is KvException or ObjectDisposedException)
        {
            // A claim outlasts an outage for as long as its last renewal is valid.
            return failure is KvConnectionException or KvTimeoutException && keeper is not null && !HasEnded;
        }
    }

    /// <summary>Records the result of a read of the key, and returns whether the key still has its
    /// place.</summary>
    public bool Observe(RangeResponse found)
    {
        var exists = found.Kvs.Any(
            row => row.CreateRevision == entry.CreateRevision && LockState.IsQueued(row.Lease));
        if (!exists)
        {
            _isLost = true;
        }

        return exists;
    }

    /// <summary>Returns whether the claim has ended without being released.</summary>
    public async Task<bool> IsLostAsync(KvCall call) => !_isReleased && !await IsHeldAsync(call).ConfigureAwait(false);

    /// <summary>Revokes the lease if it belongs to the claim, which also deletes the key.</summary>
    public void Release(Action<string> note, CancellationToken stop)
    {
        _isReleased = true;
        keeper?.End(note, stop);
    }
}
