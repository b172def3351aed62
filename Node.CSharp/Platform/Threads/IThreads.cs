namespace Kv.Node.Platform.Threads;

/// <summary>Runs the engine's work. The simulator runs all of it on one thread, in its own order.</summary>
internal interface IThreads
{
    /// <summary>Runs work whenever its signal is set, until the result is disposed, and then once more for remaining
    /// work.</summary>
    /// <param name="onFault">Called if the work throws. It does not run again after that.</param>
    IDisposable Serve(string name, IWork work, Action<Exception> onFault);

    Task Run(Action action);

    /// <summary>Runs an asynchronous action in the background and completes with it.</summary>
    Task Run(Func<Task> action);

    /// <summary>Runs a function that waits for the disk on a thread reserved for that.</summary>
    Task<T> ReadAsync<T>(Func<T> read);

    /// <summary>Runs two actions, in parallel if possible, and returns when both have finished.</summary>
    /// <param name="first">May throw; the exception is passed to the caller.</param>
    /// <param name="second">Must only throw on fatal errors.</param>
    void Both(Action first, Action second);

    /// <inheritdoc cref="Core.Fork"/>
    Action Fork(Action work) => work;
}

/// <summary>Recurring work.</summary>
internal interface IWork
{
    /// <summary>Set when there is work to do.</summary>
    WorkSignal Signal { get; }

    /// <summary>Processes all pending work. Never called by two threads at once.</summary>
    void RunOnce();
}
