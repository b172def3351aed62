using Grpc.Core;
using Harness;

namespace Torture.Workload;

internal static class Retry
{
    /// <summary>Repeats a call until it succeeds. On a busy machine, an election can fail any single call.</summary>
    /// <param name="call">Starts the call with a deadline.</param>
    /// <param name="what">Describes the success, for the error after a timeout.</param>
    public static async Task<T> CallAsync<T>(Func<DateTime, AsyncUnaryCall<T>> call, string what)
    {
        Task<T>? response = null;
        await Eventually.Holds(
            async () =>
            {
                response = call(Caller.Deadline).ResponseAsync;
                await ((Task)response).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                return response.IsCompletedSuccessfully;
            },
            what);
        return await response!;
    }
}
