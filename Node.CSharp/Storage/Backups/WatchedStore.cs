namespace Kv.Node.Storage.Backups;

/// <summary>Fails requests that stop making progress. A call to a hung share or a credential process cannot be cancelled, so each request
/// runs on the thread pool, where it can be abandoned.</summary>
internal sealed class WatchedStore(IBackupStore store, TimeProvider clock) : IBackupStore
{
    public static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(30);

    /// <summary>Limits the threads that abandoned requests can block.</summary>
    private const int RunningMax = 8;

    /// <summary>The slowest supported upload. Buffers of the system accept megabytes at once, so a write shows no progress until it ends.</summary>
    private const int BytesPerSecondMin = 20_000;

    private static readonly AsyncLocal<ITimer?> Deadline = new();

    private int _running;

    public string Address => store.Address;

    /// <summary>Extends the deadline of the current request.</summary>
    /// <exception cref="OperationCanceledException">The request was abandoned.</exception>
    public static void ReportProgress(CancellationToken token)
    {
        token.ThrowIfCancellationRequested();
        Deadline.Value?.Change(TimeLimit, Timeout.InfiniteTimeSpan);
    }

    public Task<long?> FreeBytesAsync(CancellationToken token) => RunAsync("read", "the free space", store.FreeBytesAsync, token);

    public Task PutAsync(string name, ReadOnlyMemory<byte> content, CancellationToken token) =>
        RunAsync("write", name, limit => DoneAsync(store.PutAsync(name, content, limit)), token, content.Length);

    public Task PutVerifiedAsync(string name, ReadOnlyMemory<byte> content, CancellationToken token) =>
        RunAsync("write", name, limit => DoneAsync(store.PutVerifiedAsync(name, content, limit)), token, content.Length);

    public Task<bool> TryCreateAsync(string name, ReadOnlyMemory<byte> content, CancellationToken token) =>
        RunAsync("write", name, limit => store.TryCreateAsync(name, content, limit), token);

    public Task<byte[]?> GetAsync(string name, CancellationToken token) => RunAsync("read", name, limit => store.GetAsync(name, limit), token);

    public Task<bool> ExistsAsync(string name, CancellationToken token) => RunAsync("read", name, limit => store.ExistsAsync(name, limit), token);

    public Task<IReadOnlyList<string>> ListAsync(string folder, CancellationToken token) =>
        RunAsync("list", folder, limit => store.ListAsync(folder, limit), token);

    public Task DeleteAsync(IReadOnlyList<string> names, CancellationToken token) =>
        RunAsync("delete", "objects", limit => DoneAsync(store.DeleteAsync(names, limit)), token);

    public void Dispose() => store.Dispose();

    private static async Task<bool> DoneAsync(Task task)
    {
        await task;
        return true;
    }

    private async Task<T> RunAsync<T>(string operation, string name, Func<CancellationToken, Task<T>> request, CancellationToken token, int sentBytes = 0)
    {
        if (Volatile.Read(ref _running) >= RunningMax)
        {
            throw new BackupStoreException($"cannot {operation} {name} in {Address}: earlier requests still hang");
        }

        using var source = CancellationTokenSource.CreateLinkedTokenSource(token);
        var timeLimit = TimeLimit + TimeSpan.FromSeconds(sentBytes / BytesPerSecondMin);
        await using var deadline = clock.CreateTimer(_ => source.Cancel(), null, timeLimit, Timeout.InfiniteTimeSpan);
        var limit = source.Token;
        Deadline.Value = deadline;
        try
        {
            return await Task.Run(() => CountAsync(request, limit), limit).WaitAsync(limit);
        }
        catch (Exception failure) when (!token.IsCancellationRequested && (failure is OperationCanceledException || limit.IsCancellationRequested))
        {
            var rate = timeLimit > TimeLimit ? $", or slower than {BytesPerSecondMin / 1_000} kB/s" : "";
            throw new BackupStoreException($"cannot {operation} {name} in {Address}: no progress for {TimeLimit.TotalSeconds} s{rate}", failure);
        }
    }

    private async Task<T> CountAsync<T>(Func<CancellationToken, Task<T>> request, CancellationToken token)
    {
        Interlocked.Increment(ref _running);
        try
        {
            return await request(token);
        }
        finally
        {
            Interlocked.Decrement(ref _running);
        }
    }
}
