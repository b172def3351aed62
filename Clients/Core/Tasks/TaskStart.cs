using Kv.Client.Core.Messages;

namespace Kv.Client.Core;

/// <summary>The first half of a call: it finds the due occurrence, and starts a run if the rules allow one.
/// One transaction takes the lock and records the run, so neither exists without the other.</summary>
/// <param name="Turn">The run that the caller must carry out; null if there is none.</param>
internal sealed record TaskStart(TaskDecision Decision, ClusterTime Time, TaskTurn? Turn)
{
    /// <param name="seconds">The time to live of the lock.</param>
    public static async Task<TaskStart> TryAsync(
        ClusterClient client, TaskCall asked, long seconds, Call call)
    {
        var store = new TaskStore(client, asked.Name);
        var time = await ClusterTime.ReadAsync(client, call).ConfigureAwait(false);
        var due = asked.Schedule.DueAt(time.Reported);
        for (var attempt = 1; ; attempt++)
        {
            var task = await store.ReadAsync(call).ConfigureAwait(false);
            var record = store.RecordOf(task);
            var decision = TaskRules.Decide(task, asked, due);
            if (decision.Verdict != TaskVerdict.Run)
            {
                if (ScheduleNotes.IsOutdated(record.Schedules, asked.Schedule, time.Reported))
                {
                    // If another client writes first, the next call records the schedule.
                    var notes = ScheduleNotes.With(record.Schedules, asked, time.Reported);
                    await store.SendAsync(store.Replace(task, record with { Schedules = notes }), call)
                        .ConfigureAwait(false);
                }

                return new(decision, time, null);
            }

            var keeper = await LeaseKeeper.GrantAsync(client, seconds, call).ConfigureAwait(false);
            var started = TaskRules.Start(task, asked, decision, keeper.Id, time.Reported, time.Now);
            if (await ClaimAsync(store, task, started, asked.Caller, keeper, call).ConfigureAwait(false)
                is { } claim)
            {
                return new(decision, time, new(store, claim, started.Last!, time));
            }

            store.RequireProgress(attempt);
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

        return keeper.Held;
    }
}
