using System.IO.Pipelines;

namespace Kv.Node.Platform.Threads;

/// <summary>Selects the thread that processes received data. By default, this is the thread pool.</summary>
internal sealed class ReceivingScheduler : PipeScheduler
{
    private volatile bool _isDirect;

    /// <summary>Processes data on the thread that received it from now on. Only for readers that never block.</summary>
    public void GoDirect() => _isDirect = true;

    public override void Schedule(Action<object?> action, object? state)
    {
        if (_isDirect)
        {
            action(state);
        }
        else
        {
            ThreadPool.Schedule(action, state);
        }
    }
}

/// <summary>Defers sending, to combine it with other output (<see cref="DeferredWork"/>).</summary>
internal sealed class SendingScheduler : PipeScheduler
{
    public static SendingScheduler Instance { get; } = new();

    public override void Schedule(Action<object?> action, object? state)
    {
        if (DeferredWork.IsOpen)
        {
            DeferredWork.Run(action, state);
        }
        else
        {
            // With TLS, the thread that encrypts the output then also sends it.
            DeferredWork.Run(work => DeferredWork.Within(action, work), state);
        }
    }
}
