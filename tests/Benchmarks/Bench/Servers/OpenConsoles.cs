namespace Bench.Servers;

/// <summary>Sends the requests of open web consoles to the first member of a cluster, until the cluster ends.</summary>
internal static class OpenConsoles
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    public static void Start(Cluster cluster, int count)
    {
        for (var i = 0; i < count; i++)
        {
            _ = LookAsync($"http://{cluster.Members[0].Client}/console/api/cluster", cluster.Ended);
        }
    }

    private static async Task LookAsync(string url, CancellationToken ended)
    {
        using var http = new HttpClient();
        while (!ended.IsCancellationRequested)
        {
            try
            {
                await http.GetStringAsync($"{url}?since={DateTimeOffset.UtcNow.ToUnixTimeSeconds() - 1}", ended);
            }
            catch (Exception e) when (e is HttpRequestException or OperationCanceledException)
            {
                // Some rows stop or restart the member.
            }

            await Task.Delay(Interval, ended).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
