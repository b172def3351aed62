using Grpc.Core;

namespace Kv.Ctl.Client;

/// <summary>Lets long-running commands outlast a restart or an election.</summary>
internal static class Retry
{
    public static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    /// <summary>Returns whether a call failed because the member or the cluster is unavailable.</summary>
    public static bool IsTemporary(Exception problem) => (problem as RpcException ?? problem.InnerException) is RpcException
    {
        StatusCode: StatusCode.Unavailable or StatusCode.Internal or StatusCode.DeadlineExceeded or StatusCode.Cancelled,
    };

    /// <summary>Repeats an idempotent call while the cluster is unavailable.</summary>
    /// <exception cref="OperationCanceledException">The token was canceled first.</exception>
    public static async Task<T> UntilAsync<T>(Func<Task<T>> call, CancellationToken stop)
    {
        while (true)
        {
            try
            {
                return await call().WaitAsync(stop);
            }
            catch (Exception problem) when (IsTemporary(problem))
            {
                await Task.Delay(Pause, stop);
            }
        }
    }
}
