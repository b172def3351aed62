using System.Diagnostics;
using System.Globalization;

namespace Kv.Node.Peers;

/// <summary>Measures the round-trip time to peers and reads their clocks.</summary>
internal sealed class RoundTripProber(PeerOptions options) : IDisposable
{
    public HttpClient Client { get; } = PeerHttp.CreateClient(options);

    /// <returns>Null if the peer did not respond in time.</returns>
    public async Task<PeerProbe?> MeasureAsync(Uri url, ulong peerId, CancellationToken token)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(token);
        limit.CancelAfter(options.WriteTimeout);
        using var request = PeerHttp.CreateRequest(HttpMethod.Get, url, PeerPaths.Probing, options, peerId);
        var start = Stopwatch.GetTimestamp();
        try
        {
            using var response = await Client.SendAsync(request, limit.Token);
            var process = response.Headers.TryGetValues(PeerHeaders.Process, out var values) ? values.First() : null;
            var body = await response.Content.ReadAsByteArrayAsync(limit.Token);
            var roundTrip = Stopwatch.GetElapsedTime(start);
            var time = PeerTimeOfDay.Parse(body, roundTrip, TimeProvider.System);
            return response.IsSuccessStatusCode ? new(roundTrip, ReadClock(response), process, time) : null;
        }
        catch (Exception problem) when (problem is HttpRequestException or OperationCanceledException)
        {
            return null;
        }
    }

    public void Dispose() => Client.Dispose();

    private static ulong? ReadClock(HttpResponseMessage response) =>
        response.Headers.TryGetValues(PeerHeaders.Clock, out var values)
            && ulong.TryParse(values.First(), NumberStyles.None, CultureInfo.InvariantCulture, out var clock)
            ? clock
            : null;
}

/// <param name="Clock">The peer's monotonic clock in milliseconds; null if it does not report its clock.</param>
/// <param name="Process">Its header <see cref="PeerHeaders.Process"/>, if any.</param>
internal sealed record PeerProbe(
    TimeSpan RoundTrip, ulong? Clock, string? Process = null, PeerTimeOfDay? TimeOfDay = null);
