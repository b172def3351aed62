using Kv.Client.Core.Calls;
using Kv.Client.Core.Keys;
using Kv.Client.Core.Locks;
using Kv.Client.Core.Messages;

namespace Kv.Client.Core.Tasks;

/// <summary>The commands with which an administrator changes a task for all its machines.</summary>
internal static class TaskAdministration
{
    /// <summary>Makes a later call run an occurrence once more, and returns that occurrence.</summary>
    /// <param name="occurrence">Null for the latest one.</param>
    public static async Task<DateTime> RequestAsync(this TaskStore store, DateTime? occurrence, Call call)
    {
        DateTime wanted = default;
        await ChangeAsync(store, Request, call).ConfigureAwait(false);
        return wanted;

        TaskRecord Request(StoredTask task, DateTime now)
        {
            (wanted, var refusal) = TaskRules.ChooseRepetition(task, occurrence, now);
            return refusal is null ? TaskChanges.Request(task.Record!, wanted) : throw store.Refuse(refusal);
        }
    }

    /// <summary>Keeps all machines from starting a run. A run that has started continues.</summary>
    /// <param name="user">The name with which the caller has logged in; null or empty for none.</param>
    public static Task<Response?> SuspendAsync(this TaskStore store, string? user, Call call)
    {
        var note = LockNote.OfProcess(null);
        var author = store.Client.Options.Identity?.Account?.Principal ?? user;
        author = TaskRecordText.Cut($"{(author is { Length: > 0 } ? author : note.User)} on {note.Machine}");
        var comment = call.HasComment ? TaskRecordText.Cut(call.Comment!) : null;
        return ChangeAsync(
            store, (task, now) => TaskChanges.Suspend(task.Record!, new(now, author, comment)), call);
    }

    public static Task<Response?> ResumeAsync(this TaskStore store, Call call) => ChangeAsync(
        store,
        (task, now) => task.Record!.Suspension is null ? null : TaskChanges.Resume(task.Record, now),
        call);

    /// <summary>Deletes the record, its pages and the output, unless the task is running.</summary>
    public static async Task<Response> RemoveAsync(this TaskStore store, Call call)
    {
        for (var attempt = 1; ; attempt++)
        {
            var task = await store.ReadAsync(call).ConfigureAwait(false);
            if (task.Claims.Length > 0)
            {
                throw store.Refuse($"The task '{store.Name}' cannot be removed while it is running. Wait for "
                    + $"the run to end, or release the lock '{TaskKeys.Root}{store.Name}'.");
            }

            var record = task.Exists ? TaskKeys.Record(store.Name) : throw store.Missing();
            byte[][] keys = [record, TaskKeys.Output(store.Name), .. task.Pages.Select(page => page.Key)];
            var request = new TxnRequest
            {
                Compare = [store.IsUnlocked, Compare.ModifiedAt(record, task.Revision)],
                Success = Array.ConvertAll(keys, key => new RequestOp { DeleteRange = new() { Key = key } }),
            };
            var response = await store.Client.SendAsync(request, call).ConfigureAwait(false);
            if (response.Succeeded)
            {
                return response;
            }

            store.RequireProgress(attempt);
        }
    }

    /// <param name="change">Gets the task and the cluster's time. Returns null if nothing changes.</param>
    /// <returns>Null if nothing was written.</returns>
    private static async Task<Response?> ChangeAsync(
        TaskStore store, Func<StoredTask, DateTime, TaskRecord?> change, Call call)
    {
        var time = await ClusterTime.ReadAsync(store.Client, call).ConfigureAwait(false);
        for (var attempt = 1; ; attempt++)
        {
            var task = await store.ReadAsync(call).ConfigureAwait(false);
            _ = task.Exists ? store.RecordOf(task) : throw store.Missing();
            if (change(task, time.Reported) is not { } record)
            {
                return null;
            }

            // If the response is lost, a runner may already have acted on the change. So it is not repeated.
            var request = store.Replace(task, record);
            var response = await store.Client.SendAsync(request, call).ConfigureAwait(false);
            if (response.Succeeded)
            {
                return response;
            }

            store.RequireProgress(attempt);
        }
    }
}
