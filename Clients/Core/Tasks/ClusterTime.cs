using Kv.Client.Core.Calls;
using Kv.Client.Core.Host;
using Kv.Client.Core.Members;
using Kv.Client.Core.Messages;

namespace Kv.Client.Core.Tasks;

/// <summary>The cluster's time of day, which continues on the client's monotonic clock. The client's own time
/// of day is never used, because it may be wrong.</summary>
internal sealed class ClusterTime(IRuntime runtime, DateTime reported)
{
    /// <summary>A member that has just started needs a few seconds to read the other clocks.</summary>
    private static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(15);

    private readonly TimeSpan _received = runtime.Now;

    /// <summary>A time that has certainly passed, even if the client's clock runs fast.</summary>
    public DateTime Reported => reported;

    public DateTime Now => reported + (runtime.Now - _received);

    public static async Task<ClusterTime> ReadAsync(ClusterClient client, Call call)
    {
        var limit = new Deadline(client.Runtime, TimeLimit);
        while (true)
        {
            var time = (await client.SendAsync(new ClockRequest(), call).ConfigureAwait(false)).Time;
            time = time > 0 ? time : await AskOthersAsync(client, time, call).ConfigureAwait(false);
            if (time > 0)
            {
                return new(client.Runtime, TaskTimes.FromMilliseconds(time));
            }

            if (time == 0)
            {
                const string Message = "Tasks need the cluster's time, which etcd does not report. Move the "
                    + "cluster to Kv, or add the endpoint of a kvnode.";
                throw client.Fail(FailureKind.TaskRefused, RpcCode.FailedPrecondition, Message);
            }

            if (limit.IsOver)
            {
                const string Message = "The cluster's time is unknown, because no member can read the clocks "
                    + "of a majority.";
                throw client.Fail(FailureKind.TaskRefused, RpcCode.Unavailable, Message);
            }

            await client.PauseAsync(call.Stop).ConfigureAwait(false);
        }
    }

    /// <summary>During an upgrade or a partition, only some members know the time.</summary>
    private static async Task<long> AskOthersAsync(ClusterClient client, long time, Call call)
    {
        var brief = call with { Timeout = client.Options.FailoverTimeout.Times(3) };
        foreach (var member in client.Members.InOrder())
        {
            try
            {
                var policy = new CallPolicy(IsRepeatable: true) { Member = member };
                var response =
                    await client.SendAsync(new ClockRequest(), policy, brief).ConfigureAwait(false);
                if (response.Time > 0)
                {
                    return response.Time;
                }

                time = Math.Min(time, response.Time);
            }
            catch (Exception problem) when (problem is IFailed)
            {
                // The caller reports that no member knows the time.
            }
        }

        return time;
    }
}
