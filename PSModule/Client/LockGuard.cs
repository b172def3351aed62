using System;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Client;

/// <summary>Makes the writes of a script conditional on its lock.</summary>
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

    /// <exception cref="KvConnectionException">A lock was lost, and nothing was written.</exception>
    public static Task<TxnResponse> RunAsync(
        LockGuard[] guards, TxnRequest request, Func<TxnRequest, Task<TxnResponse>> send) => Claim.GuardAsync(
        [.. guards.Select(guard => guard._claim)], request, send,
        lost => guards.First(guard => guard._claim == lost).Lose());

    /// <summary>Call this on the thread that created the guard, before the lock is released. After a loss,
    /// the guard stays in force for the thread jobs that outlive the script.</summary>
    public void Dispose()
    {
        _isActive = _claim.HasEnded;
        Innermost.Value = _outer;
    }

    private KvConnectionException Lose()
    {
        _onLoss();
        var message = $"The lock '{KvText.Decode(_claim.Entry.Name)}' was lost, so nothing was written.";
        return KvConnectionException.LeaseLost(message, endsCommand: true);
    }
}
