namespace Torture.Chart;

internal static class Probe
{
    /// <summary>A client for the plain HTTP ports of pods.</summary>
    public static HttpClient Http { get; } = new(new SocketsHttpHandler { UseProxy = false });

    public static async Task<bool> SucceedsAsync(HttpClient client, string url)
    {
        try
        {
            using var response = await client.GetAsync(url);
            return response.IsSuccessStatusCode;
        }
        catch (Exception e) when (e is HttpRequestException or TaskCanceledException)
        {
            return false;
        }
    }
}
