using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.Linq;
using System.Management.Automation;
using System.Threading;
using System.Threading.Tasks;
using Kv.PowerShell.Client;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Commands;

/// <summary>Emits items on a background thread until it is stopped. Emitting waits while the queue is
/// full.</summary>
internal delegate Task Producer(Action<object> emit, CancellationToken stop);

/// <summary>Base class of the cmdlets that emit events until stopped. Background producers only fill a bounded queue. The
/// pipeline thread reads from it and makes all PowerShell calls.</summary>
public abstract class KvStreamingCommandBase : KvConnectedCommandBase
{
    private const int QueueLength = 1024;

    private static readonly TimeSpan ProducerEnd = TimeSpan.FromMilliseconds(300);

    private readonly List<object> _input = [];
    private Dictionary<string, object> _given = [];
    private bool _hasComputed;

    /// <summary>Runs in the background, and returns a job that emits the output.</summary>
    [Parameter]
    public SwitchParameter AsJob { get; set; }

    /// <summary>The name of the job.</summary>
    [Parameter]
    [NotEmpty]
    public string? JobName { get; set; }

    /// <summary>How long a watch waits for an unavailable cluster.</summary>
    private protected TimeSpan OutageLimit => GivenTimeout ?? Durations.Forever;

    private protected sealed override void BeginCommand()
    {
        base.BeginCommand();
        _given = MyInvocation.BoundParameters
            .Where(p => IsTyped(p.Key))
            .ToDictionary(static p => p.Key, static p => p.Value);
        _hasComputed = _given.Count < MyInvocation.BoundParameters.Count;
    }

    private protected sealed override void ProcessItem()
    {
        if (!AsJob)
        {
            Take();
            return;
        }

        TakeForJob();
        if (MyInvocation.ExpectingInput)
        {
            // All parameters that accept pipeline input also bind by property name.
            var piped = new PSObject();
            foreach (var parameter in MyInvocation.BoundParameters.Where(p => !_given.ContainsKey(p.Key)))
            {
                piped.Properties.Add(new PSNoteProperty(parameter.Key, parameter.Value));
            }

            _input.Add(PipedText is { } text && !_hasComputed ? new PSObject(text) : piped);
        }
    }

    private protected sealed override void EndCommand()
    {
        if (!AsJob)
        {
            Finish();
            return;
        }

        _given.Remove(nameof(AsJob));
        _given.Remove(nameof(JobName));
        _given[nameof(Connection)] = Used;
        PrepareJob(_given);
        var job = new KvJob(
            MyInvocation.Line, JobName, (CmdletInfo)MyInvocation.MyCommand, _given, _input, string.Join(",", Used.Endpoint));
        JobRepository.Add(job);
        job.Start();
        WriteObject(job);
    }

    /// <summary>Handles one pipeline item.</summary>
    private protected abstract void Take();

    /// <summary>Handles one pipeline item for a job, which will process it itself.</summary>
    private protected virtual void TakeForJob()
    {
    }

    /// <summary>Called after the last pipeline item.</summary>
    private protected virtual void Finish()
    {
    }

    /// <summary>Adapts the parameters for the job, so that its output is the same as that of the command.</summary>
    private protected virtual void PrepareJob(IDictionary<string, object> parameters)
    {
    }

    /// <summary>Returns a producer that adds the items of a watch to the output until it is
    /// stopped.</summary>
    /// <param name="next">Reads the next items.</param>
    private protected Producer Produce<T>(
        Func<KvCall, T> open, Func<T, KvCall, Task<IEnumerable<object>>> next)
        where T : IDisposable
    {
        var timeout = Used.OperationTimeout;
        return async (emit, stop) =>
        {
            var call = new KvCall(timeout, stop, note => emit(note));
            using var watch = open(call);
            while (true)
            {
                foreach (var item in await next(watch, call).ConfigureAwait(false))
                {
                    emit(item);
                }
            }
        };
    }

    /// <summary>Runs the producers and handles their items, until all producers have ended, the handler returns false, or the
    /// user stops the command.</summary>
    private protected void Pump(IReadOnlyCollection<Producer> producers, Func<object, bool> write)
    {
        using var scope = CancellationTokenSource.CreateLinkedTokenSource(Stop);
        var queue = new BlockingCollection<object>(QueueLength);
        var running = Task.WhenAll(producers.Select(produce => RunAsync(produce, queue, scope.Token)));
        var completing = running.ContinueWith(_ => queue.CompleteAdding(), TaskScheduler.Default);
        try
        {
            while (queue.TryTake(out var item, Timeout.Infinite, scope.Token) && WriteItem(item, write))
            {
            }

            if (running.IsFaulted)
            {
                running.GetAwaiter().GetResult();
            }
        }
        catch (OperationCanceledException) when (Stop.IsCancellationRequested)
        {
            throw new PipelineStoppedException();
        }
        finally
        {
            // This also runs when a downstream command stops the pipeline during WriteObject.
            scope.Cancel();
            if (completing.Wait(ProducerEnd))
            {
                queue.Dispose();
            }
        }
    }

    private bool WriteItem(object item, Func<object, bool> write)
    {
        switch (item)
        {
            case KvNote note:
                WriteNote(note);
                return true;
            case KvException failure:
                End(failure, null);
                return false;
            default:
                return write(item);
        }
    }

    private static async Task RunAsync(
        Producer produce, BlockingCollection<object> queue, CancellationToken stop)
    {
        try
        {
            await Task.Run(() => produce(item => queue.Add(item, stop), stop), stop).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The command has ended, so nothing reads this output.
        }
        catch (KvException failure)
        {
            queue.Add(failure, stop);
        }
    }
}
