using Kv.Client.Core.Calls;
using Kv.Client.Core.Host;
using Kv.Client.Core.Keys;
using Kv.Client.Core.Leases;
using Kv.Client.Core.Locks;
using Kv.Client.Core.Messages;

namespace Kv.Client.Core.Tasks;

/// <summary>The first half of a call: it finds the due occurrence, and starts a run if the rules allow one.
/// One transaction takes the lock and records the run, so neither exists without the other.</summary>
/// <param name="Turn">The run that the caller must carry out; null if there is none.</param>
internal sealed record TaskStart(TaskDecision Decision, ClusterTime Time, TaskTurn? Turn)
{
    /// <summary>Returns what a call would do, and changes nothing.</summary>
    public static async Task<TaskDecision> PreviewAsync(ClusterClient client, TaskCall asked, Call call)
    {
        var store = new TaskStore(client, asked.Name);
        var time = await ClusterTime.ReadAsync(client, call).ConfigureAwait(false);
        return Decide(store, await store.ReadAsync(call).ConfigureAwait(false), asked, time);
    }

    /// <param name="seconds">The time to live of the lock.</param>
    public static async Task<TaskStart> TryAsync(
        ClusterClient client, TaskCall asked, long seconds, Call call)
    {
        var store = new TaskStore(client, asked.Name);
        var time = await ClusterTime.ReadAsync(client, call).ConfigureAwait(false);
        for (var attempt = 1; ; attempt++)
        {
            var task = await ReadWithRetriesAsync(store, time, call).ConfigureAwait(false);
            var decision = Decide(store, task, asked, time);
            if (decision.Verdict != TaskVerdict.Run)
            {
                if (ScheduleNotes.IsOutdated(task.Record!.Schedules, asked, time.Reported))
                {
                    // If another client writes first, the next call records the schedule.
                    var noted = TaskChanges.Note(task, asked, time.Reported);
                    await store.SendAsync(store.Replace(task, noted), call).ConfigureAwait(false);
                }

                return new(decision, time, null);
            }

            var keeper = await LeaseKeeper.GrantAsync(client, seconds, call).ConfigureAwait(false);
            var started = TaskChanges.Start(task, asked, decision, keeper.Id, time.Reported, time.Now);
            if (await ClaimAsync(store, task, started, asked.Caller, keeper, call).ConfigureAwait(false)
                is { } claim)
            {
                var wasRequested = task.Record!.Requests.Contains(decision.Occurrence);
                var turn = new TaskTurn(store, claim, started.Last!, time, asked.TimeLimit, wasRequested);
                return new(decision, time, turn);
            }

            store.RequireProgress(attempt);
        }
    }

    private static TaskDecision Decide(TaskStore store, StoredTask task, TaskCall asked, ClusterTime time)
    {
        _ = store.RecordOf(task);
        var decision = TaskRules.Decide(task, asked, time.Reported);
        if (asked.RunsNow && decision.Verdict != TaskVerdict.Run)
        {
            throw store.Refuse($"The task '{asked.Name}' cannot run now. {decision.Reason}");
        }

        return decision;
    }

    /// <summary>Machines often call in the same second. A broken machine that is always the fastest would
    /// then keep the others from ever running the occurrence. So once an attempt at an occurrence has been
    /// given back, a call waits to see whether a run that has just started really continues.</summary>
    private static async Task<StoredTask> ReadWithRetriesAsync(TaskStore store, ClusterTime time, Call call)
    {
        var limit = new Deadline(store.Client.Runtime, TaskRules.GiveBackTime);
        while (true)
        {
            var task = await store.ReadAsync(call).ConfigureAwait(false);
            if (!TaskRules.MayBeGivenBack(task, time.Now) || limit.IsOver)
            {
                return task;
            }

            await store.Client.PauseAsync(call.Stop).ConfigureAwait(false);
        }
    }

    /// <summary>Returns null if another client was faster.</summary>
    private static async Task<Claim?> ClaimAsync(
        TaskStore store, StoredTask task, TaskRecord started, LockNote caller, LeaseKeeper keeper, Call call)
    {
        var client = store.Client;
        var note = LockNote.WithPrincipal(caller.ToBytes(), client.Options.Identity?.Account?.Principal);
        var put =
            new PutRequest { Key = TaskKeys.Claim(store.Name, keeper.Id), Value = note, Lease = keeper.Id };
        var request = store.Replace(task, started, new RequestOp { Put = put });
        request.Compare = [.. request.Compare, store.IsUnlocked];
        try
        {
            // An attempt may be recorded although its response was lost. Giving up early would waste it.
            var (after, response) = await client
                .PersistAsync(() => store.SendAsync(request, call), call.Stop, _ => !keeper.HasEnded)
                .ConfigureAwait(false);
            if (Array.Find(after.Claims, row => row.Lease == keeper.Id) is { } own)
            {
                keeper.Held = new Claim(client, own, response.Header, keeper);
            }
        }
        catch (Exception problem) when (problem.IsRefusal(RpcCode.NotFound))
        {
            // The lease has expired, so nothing was written.
        }
        finally
        {
            if (keeper.Held is null)
            {
                await keeper.ReleaseAsync(client.Options.FailoverTimeout).ConfigureAwait(false);
            }
        }

        return keeper.Held as Claim;
    }
}
