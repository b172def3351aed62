using System.Runtime.ExceptionServices;
using Kv.Client.Core.Calls;
using Kv.Client.Core.Host;
using Kv.Client.Core.Locks;
using Kv.Client.Core.Messages;

namespace Kv.Client.Core.Tasks;

/// <summary>Reports that this machine cannot start the work of a task or the program of a lock, and that
/// none of it has run.</summary>
internal sealed class TaskNotStartedException(string message, Exception? cause = null)
    : Exception(message, cause)
{
    /// <summary>The reason for the record, if the message may quote a password.</summary>
    public string? Summary { get; init; }
}

/// <summary>A run that has started. It holds the task's lock until its end is recorded.</summary>
/// <param name="timeLimit">Null for no limit.</param>
/// <param name="wasRequested">Whether the run has taken an administrator's request.</param>
internal sealed class TaskTurn(
    TaskStore store, Claim claim, TaskRun run, ClusterTime time, TimeSpan? timeLimit, bool wasRequested)
{
    /// <summary>A result that is not recorded counts as an interruption, so it waits out an outage.</summary>
    private static readonly TimeSpan RecordingTime = TimeSpan.FromMinutes(2);

    private static readonly TimeSpan StoppedRecordingTime = TimeSpan.FromSeconds(3);

    private readonly Deadline _limit = new(store.Client.Runtime, timeLimit ?? Durations.Forever);

    private readonly Scope _work =
        new Scope(claim.Keeper!.Ended).CancelAfter(store.Client.Runtime, timeLimit ?? Durations.Forever);

    public Claim Claim => claim;

    public TaskRun Run => run;

    /// <summary>Collects the error output, which is stored if the run fails.</summary>
    public OutputTail Output { get; } = new();

    /// <summary>Canceled when the work must stop, because the lock is lost or the time limit is
    /// over.</summary>
    public CancellationToken Ended => _work.Token;

    /// <summary>Like <see cref="Ended"/>, but does not depend on a timer.</summary>
    public bool HasEnded => claim.HasEnded || IsOverTime;

    public bool IsOverTime => _limit.IsOver || (Ended.IsCancellationRequested && !claim.HasEnded);

    private ClusterClient Client => store.Client;

    /// <summary>Runs the work, records its end, and then throws the work's exception, if any.</summary>
    /// <param name="work">Gets the token <see cref="Ended"/>. It may throw
    /// <see cref="TaskNotStartedException"/>.</param>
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
                    await work(Ended).ConfigureAwait(false);
                }
            }
            catch (Exception problem)
            {
                failure = problem;
            }
        }

        if (failure is TaskNotStartedException obstacle)
        {
            await GiveBackAsync(obstacle, call).ConfigureAwait(false);
        }

        var error = failure is null ? null : TaskFailure.Describe(failure);
        await FinishAsync(error, call.Stop.IsCancellationRequested, call).ConfigureAwait(false);
        if (failure is not null)
        {
            ExceptionDispatchInfo.Capture(failure).Throw();
        }
    }

    /// <summary>Records the end of the run, and releases the lock. Fails if the lock was lost, if the time
    /// limit was exceeded, or if a result could not be recorded.</summary>
    /// <param name="error">Null if the work has succeeded. See <see cref="TaskFailure"/>.</param>
    /// <param name="isStopped">Whether the caller has cut the work short.</param>
    public async Task FinishAsync(string? error, bool isStopped, Call call)
    {
        var (isLost, isOverTime) = (claim.HasEnded, IsOverTime);
        var ended = EndOf(error, isStopped, isLost, isOverTime);
        var obstacle = await EndAsync(ended, call).ConfigureAwait(false);
        if (ended.Outcome == TaskOutcome.Interrupted)
        {
            // Readers also see an interruption that is not recorded, because the lock is gone.
            call.Stop.ThrowIfCancellationRequested();
        }
        else if (obstacle is not null)
        {
            var result = ended.Error is null ? "has succeeded" : $"has failed ({ended.Error})";
            throw Lost($"The task '{store.Name}' {result}, but may be recorded as interrupted: {obstacle}");
        }

        if (isLost)
        {
            throw Lost($"The task '{store.Name}' was interrupted, because its lock was lost.");
        }

        if (isOverTime)
        {
            throw Failed($"The task '{store.Name}' has failed. {ended.Error}");
        }
    }

    /// <summary>Lets another call make this attempt, releases the lock, and always fails.</summary>
    public async Task GiveBackAsync(TaskNotStartedException problem, Call call)
    {
        var reason = problem.Message;
        var ended = run with
        {
            Outcome = TaskOutcome.NotStarted,
            Attempt = 0,
            Error = TaskRecordText.Cut(problem.Summary ?? reason),
        };
        var obstacle = await EndAsync(ended, call).ConfigureAwait(false);
        var result = obstacle is null
            ? "Another call can run this occurrence."
            : $"The run may be recorded as interrupted: {obstacle}";
        throw Failed(
            $"The task '{store.Name}' cannot start on this machine: {reason.TrimEnd('.')}. {result}");
    }

    private TaskRun EndOf(string? error, bool isStopped, bool isLost, bool isOverTime)
    {
        if (isLost)
        {
            return run with { Outcome = TaskOutcome.Interrupted, Error = "The runner lost its lock." };
        }

        if (isOverTime)
        {
            var excess = FormattableString.Invariant($"The run exceeded its time limit of {timeLimit:c}.");
            return run with { Outcome = TaskOutcome.Failed, Error = excess };
        }

        if (isStopped)
        {
            return run with { Outcome = TaskOutcome.Interrupted, Error = "The runner was stopped." };
        }

        return error is null
            ? run with { Outcome = TaskOutcome.Succeeded }
            : run with { Outcome = TaskOutcome.Failed, Error = TaskRecordText.Cut(error) };
    }

    /// <summary>Returns why the end was not recorded; null if it was.</summary>
    private async Task<string?> EndAsync(TaskRun ended, Call call)
    {
        try
        {
            return await TryRecordAsync(ended with { End = time.Now }, call).ConfigureAwait(false);
        }
        finally
        {
            await claim.ReleaseAsync(Client.Options.FailoverTimeout).ConfigureAwait(false);
            _work.Dispose();
        }
    }

    private async Task<string?> TryRecordAsync(TaskRun ended, Call call)
    {
        var timeout = ended.Outcome == TaskOutcome.Interrupted ? StoppedRecordingTime : RecordingTime;
        using var limit = new Scope(Client.Closed).CancelAfter(Client.Runtime, timeout);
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
        RequestOp[] others = [new() { DeleteRange = new() { Key = claim.Row.Key } }];
        var task = await store.ReadAsync(call).ConfigureAwait(false);
        if (ended.Outcome == TaskOutcome.Failed)
        {
            var (write, obstacle) =
                await store.PrepareOutputAsync(Output.ToArray(), call).ConfigureAwait(false);
            others = [.. others, write];
            if (obstacle is not null)
            {
                var note = $"The output was not kept: {TaskRecordText.Cut(obstacle)}";
                ended = ended with { Error = $"{ended.Error!.TrimEnd('.')}. {note}" };
            }
        }

        var isGivenBack = ended.Outcome == TaskOutcome.NotStarted;
        for (var attempt = 1; Change(store.RecordOf(task)) is { } record; attempt++)
        {
            store.RequireProgress(attempt);
            (task, _) =
                await store.SendAsync(store.Replace(task, record, others), call).ConfigureAwait(false);
        }

        var recorded = Array.Find(task.Record!.Runs, one => one.Lease == run.Lease);
        return isGivenBack ? recorded is null : recorded?.Outcome == ended.Outcome;

        TaskRecord? Change(TaskRecord record) => isGivenBack
            ? TaskChanges.GiveBack(record, ended, wasRequested)
            : TaskChanges.Finish(record, ended);
    }

    private Exception Lost(string message) =>
        Client.Fail(FailureKind.LockLost, RpcCode.FailedPrecondition, message);

    private Exception Failed(string message) =>
        Client.Fail(FailureKind.TaskFailed, RpcCode.FailedPrecondition, message);
}
