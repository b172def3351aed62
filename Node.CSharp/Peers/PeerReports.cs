using System.Net;
using Kv.Node.Diagnostics;
using Kv.Node.Engine;

namespace Kv.Node.Peers;

/// <summary>Reports problems with a peer: logs connection errors, and notifies Raft of lost messages and of this
/// member's removal.</summary>
internal sealed class PeerReports(
    ulong peerId, PeerOptions options, IPeerHandler handler, PeerMetrics metrics, ILogger logger, CancellationToken stopping)
{
    private readonly string _hex = PeerHeaders.Hex(peerId);
    private string _lastProblem = "";
    private long _lastReport = long.MinValue / 2;

    /// <summary>Called on each successful connection, so that the next problem counts as new.</summary>
    public void Connected() => _lastProblem = "";

    /// <summary>Logs that the peer is unreachable.</summary>
    public void Problem(Uri url, string problem)
    {
        if (stopping.IsCancellationRequested)
        {
            return;
        }

        if (_lastProblem.Length == 0)
        {
            logger.PeerUnreachable(_hex, url.OriginalString, problem);
        }
        else
        {
            logger.PeerStillUnreachable(_hex, url.OriginalString, problem);
        }

        _lastProblem = problem;
    }

    /// <summary>Handles an error response, with which the peer rejects this member.</summary>
    public async Task RefusedAsync(Uri url, HttpResponseMessage response, CancellationToken token)
    {
        var reason = (await response.Content.ReadAsStringAsync(token)).Trim().ReplaceLineEndings(" ");
        // Both findings stop the node. A proxy can send the same status, but not a member's words.
        bool Says(string words) => reason.Contains(words, StringComparison.Ordinal);
        if (response.StatusCode == HttpStatusCode.Gone
            && (Says("removed from the cluster") || Says("removed member")))
        {
            // A removal is final, and the peer has already verified the cluster id.
            handler.RemovalConfirmed(peerId);
        }
        else if (response.StatusCode == HttpStatusCode.Conflict && Says(CloneGuard.Refusal))
        {
            handler.CloneDetected(reason);
        }

        if (response.StatusCode == HttpStatusCode.ServiceUnavailable)
        {
            Problem(url, reason);
        }
        else if (_lastProblem != reason)
        {
            _lastProblem = reason;
            logger.PeerRefused(_hex, url.OriginalString, (int)response.StatusCode, reason);
        }
    }

    /// <summary>Counts lost messages and reports the peer to Raft at a limited rate.</summary>
    public void Dropped(int count = 1)
    {
        metrics.SentFailures.Inc(count);
        var last = Volatile.Read(ref _lastReport);
        var now = Environment.TickCount64;
        if (!stopping.IsCancellationRequested
            && now - last >= options.UnreachableReportInterval.TotalMilliseconds
            && Interlocked.CompareExchange(ref _lastReport, now, last) == last)
        {
            handler.Unreachable(peerId);
        }
    }
}
