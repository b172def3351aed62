using Kv.PowerShell.Calls;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Commands;

/// <summary>The steps that the cmdlets for locks and for elections share.</summary>
internal static class ClaimSteps
{
    /// <summary>Gives up a lock or leadership, and returns whether it was still held. If the request fails,
    /// the renewals end all the same.</summary>
    public static bool Release(this KvConnectedCommandBase command, Claim claim)
    {
        try
        {
            var wasHeld = claim.IsReleased || command.Send((_, call) => claim.IsHeldAsync(call));
            command.Send((client, call) => OwnerLock.ReleaseAsync(client.Core, claim.Entry, call));
            return wasHeld;
        }
        finally
        {
            claim.Release(command.WriteVerbose, command.Stop);
        }
    }

    /// <summary>Warns about the oldest key in a queue that is not a claim.</summary>
    public static void WarnOfBlocker(this KvConnectedCommandBase command, LockState queue)
    {
        if (queue.Blockers.Count > 0)
        {
            command.WriteWarning(Printable.Line(queue.DescribeBlocker(queue.Blockers[0])));
        }
    }
}
