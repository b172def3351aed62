namespace Bench.Servers;

/// <summary>Sends the requests of open web consoles to a member.</summary>
internal static class OpenConsoles
{
    /// <summary>The refresh interval of the console's overview.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    public static Task RunAsync(string member, int count, CancellationToken ended) => Task.WhenAll(
        Enumerable.Range(0, count).Select(_ => LookAsync($"{member}/console/api/cluster", ended)));

    private static async Task LookAsync(string url, CancellationToken ended)
    {
        using var http = new HttpClient();
        while (!ended.IsCancellationRequested)
        {
            try
            {
                await http.GetStringAsync($"{url}?since={DateTimeOffset.UtcNow.ToUnixTimeSeconds() - 1}", ended);
            }
            catch (Exception e)
                when (e is HttpRequestException { StatusCode: null } or OperationCanceledException)
            {
                // Some rows stop or restart the member. An error response is not ignored, because a member
                // spends less CPU time on it than on a real answer.
            }

            await Task.Delay(Interval, ended).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
