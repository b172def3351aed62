using Checking;
using Torture.Workload;

namespace Torture.Chart;

/// <summary>Puts new keys through one member. The other clients overwrite a few keys, and all of them can be
/// waiting for a pod that is gone. With one of these writers per member, writes never pause.</summary>
internal static class NewKeyWriter
{
    /// <summary>Limits the size of the history.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    /// <summary>Returns the keys that the member has acknowledged.</summary>
    public static async Task<List<string>> RunAsync(Caller caller, Endpoint member, CancellationToken end)
    {
        var acknowledged = new List<string>();
        for (var number = 0; !end.IsCancellationRequested; number++)
        {
            var key = $"new/{member.Name}/{number}";
            if ((await caller.AskAsync(member, new Put(key, key))).Outcome == Outcome.Ok)
            {
                acknowledged.Add(key);
            }

            await Task.Delay(Interval, CancellationToken.None);
        }

        return acknowledged;
    }
}
