using System;
using System.Collections.Generic;
using System.Linq;
using System.Management.Automation;
using System.Threading;
using System.Threading.Tasks;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Client;

/// <summary>Makes the writes of a script conditional on its lock. The cluster checks the condition together
/// with the write, so a holder that was paused cannot write after its successor.</summary>
/// <remarks>The guard flows with the execution context. So it also covers writes that are queued, and the
/// parallel iterations and thread jobs that the script starts.</remarks>
internal sealed class LockGuard : IDisposable
{
    private static readonly AsyncLocal<LockGuard?> Innermost = new();

    private readonly LockGuard? _outer = Innermost.Value;
    private readonly Claim _claim;
    private readonly Func<KvClient, bool> _isSameCluster;
    private readonly Action _onLoss;
    private volatile bool _isActive = true;

    /// <param name="claim">The key of the lock.</param>
    /// <param name="isSameCluster">Returns whether a connection leads to the cluster of the lock.</param>
    /// <param name="onLoss">Called on any thread before a write fails because of this lock.</param>
    public LockGuard(Claim claim, Func<KvClient, bool> isSameCluster, Action onLoss)
    {
        (_claim, _isSameCluster, _onLoss) = (claim, isSameCluster, onLoss);
        Innermost.Value = this;
    }

    /// <summary>A key that was created again has another place in the queue, and a key that was written
    /// without its lease has none.</summary>
    private Compare[] Conditions =>
    [
        new() { Target = "CREATE", Key = _claim.Entry.Key, CreateRevision = _claim.Entry.CreateRevision },
        new() { Target = "LEASE", Key = _claim.Entry.Key, Result = "NOT_EQUAL", Lease = 0 },
    ];

    private RequestOp Read => new() { Range = new() { Key = _claim.Entry.Key } };

    /// <summary>Returns the guards that the current code must add to its writes through a client.</summary>
    public static LockGuard[] For(KvClient client)
    {
        List<LockGuard> guards = [];
        for (var guard = Innermost.Value; guard is not null; guard = guard._outer)
        {
            if (guard._isActive && guard._isSameCluster(client))
            {
                guards.Add(guard);
            }
        }

        return [.. guards];
    }

    /// <summary>Runs a transaction if all locks are still held, and returns the response that it would have
    /// had without the guards.</summary>
    /// <exception cref="KvConnectionException">A lock was lost, and nothing was written.</exception>
    public static async Task<TxnResponse> RunAsync(
        LockGuard[] guards, TxnRequest request, Func<TxnRequest, Task<TxnResponse>> send)
    {
        if (RequestOp.AnyWrites(request.Failure))
        {
            // A lost lock selects the failure branch, so that branch must not write. Other transactions are
            // not nested, because nesting lowers the server's limit for their operations.
            var nested = new TxnRequest { Success = [new() { Txn = request }] };
            var outer = await RunAsync(guards, nested, send).ConfigureAwait(false);
            var inner = outer.Responses[0].Txn!;
            inner.Header = outer.Header;
            return inner;
        }

        var response = await send(new TxnRequest
        {
            Compare = [.. request.Compare ?? [], .. guards.SelectMany(static guard => guard.Conditions)],
            Success = request.Success,
            Failure = [.. guards.Select(static guard => guard.Read), .. request.Failure ?? []],
        }).ConfigureAwait(false);
        if (!response.Succeeded)
        {
            for (var i = 0; i < guards.Length; i++)
            {
                guards[i].RequireHeld(response.Responses[i].Range!);
            }

            response.Responses = [.. response.Responses.Skip(guards.Length)];
        }

        return response;
    }

    /// <summary>Call this on the thread that created the guard, before the lock is released. After a loss,
    /// the guard stays in force for the thread jobs that outlive the script.</summary>
    public void Dispose()
    {
        _isActive = _claim.HasEnded;
        Innermost.Value = _outer;
    }

    private void RequireHeld(RangeResponse found)
    {
        if (_claim.Observe(found))
        {
            return;
        }

        _onLoss();
        throw new KvConnectionException(
            KvErrorId.LeaseLost,
            ErrorCategory.ResourceUnavailable,
            $"The lock '{KvText.Decode(_claim.Entry.Name)}' was lost, so nothing was written.")
        {
            EndsCommand = true,
        };
    }
}
