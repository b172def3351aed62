namespace Kv.Client.Core.Host;

/// <summary>Sends a repeatable request again, on another connection, each time that no response has begun
/// after <see cref="Attempt.ResendAfter"/>. Behind a load balancer, that connection may reach another
/// member.</summary>
internal static class Hedging
{
    private const int CopiesMax = 4;

    /// <summary>Returns the result of the copy that ends first.</summary>
    public static async Task<T> RaceAsync<T>(
        IRuntime runtime, Func<CancellationToken, Task<T>> send, TimeSpan delay, CancellationToken stop)
        where T : IDisposable
    {
        List<(Task<T> Result, CancellationTokenSource End)> copies = [];
        Task<Task<T>> first;
        TimeSpan wait;
        do
        {
            var end = CancellationTokenSource.CreateLinkedTokenSource(stop);
            copies.Add((send(end.Token), end));
            first = Task.WhenAny(copies.Select(copy => copy.Result));
            wait = copies.Count < CopiesMax ? delay : Durations.Forever;
        }
        while (!await runtime.EndsWithinAsync(first, wait, CancellationToken.None).ConfigureAwait(false));

        var winner = await first.ConfigureAwait(false);
        foreach (var (result, end) in copies)
        {
            if (result != winner)
            {
                end.Cancel();
                _ = DiscardAsync(result).Observed();
            }

            end.Dispose();
        }

        return await winner.ConfigureAwait(false);

        static async Task DiscardAsync(Task<T> late) => (await late.ConfigureAwait(false)).Dispose();
    }
}
