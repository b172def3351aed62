using Kv.PowerShell.Client;

namespace Kv.PowerShell.Calls;

/// <summary>Uses claims and leases from code that cannot be asynchronous.</summary>
internal static class HeldClaims
{
    private static readonly TimeSpan ReleaseTime = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan StoppedReleaseTime = TimeSpan.FromMilliseconds(300);

    /// <summary>The end of the lease also ends the wait, even if the host has blocked the thread
    /// pool.</summary>
    public static bool IsHeldNow(this Claim claim)
    {
        var check = Task.Run(() => claim.IsHeldAsync(CancellationToken.None));
        while (!claim.HasEnded)
        {
            if (check.Wait(millisecondsTimeout: 100))
            {
                return check.Result;
            }
        }

        return false;
    }

    /// <inheritdoc cref="Release(LeaseKeeper, Action{string}, CancellationToken)"/>
    public static void Release(this Claim claim, Action<string> note, CancellationToken stop)
    {
        claim.Keeper?.Release(note, stop);
        _ = claim.ReleaseAsync(TimeSpan.Zero);
    }

    /// <summary>Revokes the lease, even while the command is being stopped. In an outage, that continues in
    /// the background.</summary>
    /// <param name="note">Receives the results of the renewals.</param>
    public static void Release(this LeaseKeeper keeper, Action<string> note, CancellationToken stop)
    {
        var time = stop.IsCancellationRequested ? StoppedReleaseTime : ReleaseTime;
        keeper.ReleaseAsync(time).Wait(time);
        while (!stop.IsCancellationRequested && keeper.Observer is KvCall call
            && call.TryTakeNote(out var one))
        {
            note(one.Text);
        }
    }
}
