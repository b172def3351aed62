using Checking;

namespace Torture.Takeover;

/// <summary>The longest interruption of writes for clients.</summary>
/// <param name="Longest">The longest time from a write that failed or was slow to the same client's next acknowledged write, in
/// nanoseconds.</param>
/// <param name="At">The end of this interruption.</param>
internal sealed record Pauses(long Longest, long At)
{
    /// <summary>Measures the interruptions of all clients that write continuously.</summary>
    public static Pauses Of(History history, int clients)
    {
        var longest = new Pauses(0, 0);
        foreach (var client in history.Operations.Where(operation => operation.Client <= clients).GroupBy(operation => operation.Client))
        {
            long? since = null;
            foreach (var write in client.Where(operation => operation.Request is Put or DeleteRange or Txn))
            {
                since ??= write.CallTime;
                if (write.Outcome == Outcome.Ok)
                {
                    longest = write.ReturnTime - since.Value > longest.Longest ? new Pauses(write.ReturnTime - since.Value, write.ReturnTime) : longest;
                    since = null;
                }
            }
        }

        return longest;
    }
}
