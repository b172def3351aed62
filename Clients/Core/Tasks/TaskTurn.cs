using System.Runtime.ExceptionServices;
using Kv.Client.Core.Messages;

namespace Kv.Client.Core;

/// <summary>A run that has started. It holds the task's lock until its end is recorded.</summary>
internal sealed class TaskTurn(TaskStore store, Claim claim, TaskRun run, ClusterTime time)
{
    /// <summary>A result that is not recorded counts as an interruption, so it waits out an outage.</summary>
    private static readonly TimeSpan RecordingTime = TimeSpan.FromMinutes(2);

    private static readonly TimeSpan StoppedRecordingTime = TimeSpan.FromSeconds(3);

    public Claim Claim => claim;

    public TaskRun Run => run;

    private ClusterClient Client => store.Client;

    /// <summary>Runs the work, records its end, and then throws the work's exception, if any.</summary>
    /// <param name="work">Gets a token that is canceled when the lock is lost.</param>
    public async Task RunAsync(Func<CancellationToken, Task> work, Call call)
    {
        Exception? failure = null;
        using (var watching = new Scope(CancellationToken.None))
        {
            var token = watching.Token;
            _ = Client.Runtime.Run(() => claim.WhenLostAsync(token)).Observed();
            try
            {
                if (!claim.HasEnded && !call.Stop.IsCancellationRequested)
                {
                    await work(claim.Keeper!.Ended).ConfigureAwait(false);
                }
            }
            catch (Exception problem)
            {
                failure = problem;
            }
        }

        await FinishAsync(failure?.Message, call.Stop.IsCancellationRequested, call).ConfigureAwait(false);
        if (failure is not null)
        {
            ExceptionDispatchInfo.Capture(failure).Throw();
        }
    }

    /// <summary>Records the end of the run, and releases the lock. Fails if the lock was lost, or if a result
    /// could not be recorded.</summary>
    /// <param name="error">Null if the work has succeeded.</param>
    /// <param name="isStopped">Whether the caller has cut the work short.</param>
    public async Task FinishAsync(string? error, bool isStopped, Call call)
    {
        var isLost = claim.HasEnded;
        var ended = EndOf(error, isStopped, isLost) with { End = time.Now };
        string? obstacle;
        try
        {
            obstacle = await TryRecordAsync(ended, call).ConfigureAwait(false);
        }
        finally
        {
            await claim.ReleaseAsync(Client.Options.FailoverTimeout).ConfigureAwait(false);
        }

        if (ended.Outcome == TaskOutcome.Interrupted)
        {
            // Readers also see an interruption that is not recorded, because the lock is gone.
            call.Stop.ThrowIfCancellationRequested();
        }
        else if (obstacle is not null)
        {
            var result = error is null ? "has succeeded" : $"has failed ({ended.Error})";
            throw Lost($"The task '{store.Name}' {result}, but may be recorded as interrupted: {obstacle}");
        }

        if (isLost)
        {
            throw Lost($"The task '{store.Name}' was interrupted, because its lock was lost.");
        }
    }

    private TaskRun EndOf(string? error, bool isStopped, bool isLost)
    {
        if (isLost || isStopped)
        {
            var reason = isLost ? "The runner lost its lock." : "The runner was stopped.";
            return run with { Outcome = TaskOutcome.Interrupted, Error = reason };
        }

        return error is null
            ? run with { Outcome = TaskOutcome.Succeeded }
            : run with { Outcome = TaskOutcome.Failed, Error = TaskRecordText.Cut(error) };
    }

    /// <summary>Returns why the end was not recorded; null if it was.</summary>
    private async Task<string?> TryRecordAsync(TaskRun ended, Call call)
    {
        var patience = ended.Outcome == TaskOutcome.Interrupted ? StoppedRecordingTime : RecordingTime;
        using var limit = new Scope(Client.Closed).CancelAfter(Client.Runtime, patience);
        using var stopping =
            call.Stop.Register(() => limit.CancelAfter(Client.Runtime, StoppedRecordingTime));
        var recording = call with { Stop = limit.Token };
        try
        {
            return await Client.PersistAsync(() => RecordAsync(ended, recording), limit.Token)
                .ConfigureAwait(false)
                ? null
                : "its lock was lost before the result was recorded.";
        }
        catch (OperationCanceledException)
        {
            return "the cluster did not respond in time.";
        }
        catch (Exception problem) when (problem is IFailed)
        {
            return problem.Message;
        }
    }

    /// <summary>Needs no lock: the run stays open until the next run starts.</summary>
    private async Task<bool> RecordAsync(TaskRun ended, Call call)
    {
        var unlock = new RequestOp { DeleteRange = new() { Key = claim.Row.Key } };
        var task = await store.ReadAsync(call).ConfigureAwait(false);
        for (var attempt = 1; TaskRules.Finish(store.RecordOf(task), ended) is { } record; attempt++)
        {
            store.RequireProgress(attempt);
            (task, _) =
                await store.SendAsync(store.Replace(task, record, unlock), call).ConfigureAwait(false);
        }

        return Array.Exists(task.Record!.Runs, one => one.Lease == run.Lease && one.Outcome == ended.Outcome);
    }

    private Exception Lost(string message) =>
        Client.Fail(FailureKind.LockLost, RpcCode.FailedPrecondition, message);
}
