namespace Kv.Client;

/// <summary>Runs work under a lock.</summary>
public static class KvLockExtensions
{
    /// <summary>Waits for a lock, runs the work, and releases the lock when the work has ended. The call
    /// succeeds only if the lock was held for the whole time.</summary>
    /// <param name="work">Gets the lock, and a token that is canceled when the lock is lost or the caller
    /// cancels. A token cannot stop a paused process, so guard writes with
    /// <see cref="KvLock.IsHeld"/>.</param>
    /// <exception cref="KvLockLostException">The lock was lost, even if the work has finished.</exception>
    /// <exception cref="KvLockTimeoutException">The time ran out behind other holders.</exception>
    public static Task UseLockAsync(
        this IKvClient client, string name, Func<KvLock, CancellationToken, Task> work,
        KvLockOptions? options = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(work);
        return client.UseLockAsync(name, RunAsync, options, cancellationToken);

        async Task<bool> RunAsync(KvLock held, CancellationToken stop)
        {
            await work(held, stop).ConfigureAwait(false);
            return true;
        }
    }

    /// <summary>Runs work under a lock like the other overload, and returns the work's result.</summary>
    /// <exception cref="KvLockLostException">The lock was lost, even if the work has finished.</exception>
    /// <exception cref="KvLockTimeoutException">The time ran out behind other holders.</exception>
    public static async Task<T> UseLockAsync<T>(
        this IKvClient client, string name, Func<KvLock, CancellationToken, Task<T>> work,
        KvLockOptions? options = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(client);
        ArgumentNullException.ThrowIfNull(work);
        var acquiring = options is null
            ? client.LockAsync(name, cancellationToken)
            : client.AcquireLockAsync(name, options, cancellationToken);
        var held = await acquiring.ConfigureAwait(false);
        await using var releasing = held.ConfigureAwait(false);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(held.Lost, cancellationToken);
        T result;
        try
        {
            stop.Token.ThrowIfCancellationRequested();
            result = await work(held, stop.Token).ConfigureAwait(false);
        }
        catch (Exception problem) when (held.Lost.IsCancellationRequested)
        {
            throw Lost(name, problem);
        }

        return await held.ConfirmAsync().ConfigureAwait(false) ? result : throw Lost(name, null);
    }

    private static KvLockLostException Lost(string name, Exception? cause) => new(
        KeyText.Printable(
            $"The lock '{name}' was lost while its work was running, so another client may have held it."),
        cause);
}
