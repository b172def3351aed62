namespace Kv.Node.Platform.Threads;

/// <summary>Runs each <see cref="IWork"/> on its own thread and everything else on the thread pool.</summary>
internal sealed class ProcessThreads : IThreads
{
    /// <summary>More parallel reads are not faster on common disks.</summary>
    private const int ReadersMax = 16;

    private const int ReadsWaitingMax = 10_000;

    private readonly Lazy<BackgroundThreads> _readers =
        new(() => new BackgroundThreads("disk", ReadsWaitingMax, ReadersMax) { FollowsWrites = true });

    public static ProcessThreads Instance { get; } = new();

    public IDisposable Serve(string name, IWork work, Action<Exception> onFault)
    {
        var worker = new Worker(name, work, onFault);
        worker.Start();
        return worker;
    }

    public Task Run(Action action) => Task.Run(action);

    public Task Run(Func<Task> action) => Task.Run(action);

    public Task<T> ReadAsync<T>(Func<T> read) => _readers.Value.RunAsync(read, CancellationToken.None);

    public Action Fork(Action work) => Task.Run(work).GetAwaiter().GetResult;

    public void Both(Action first, Action second)
    {
        var join = Fork(second);
        try
        {
            first();
        }
        finally
        {
            join();
        }
    }
}
