using System.Collections.Concurrent;

namespace Kv.Node.Peers;

/// <summary>Keeps a copy of a member from replacing the original's stream. A second process with the same id may also be a restart
/// whose old connection has not timed out, so the process at the member's address decides.</summary>
internal sealed class CloneGuard(PeerServerContext context, PeerGate gate, StreamReceiver receiver)
{
    /// <summary>The copy recognizes the refusal by these words, which all releases use.</summary>
    public const string Refusal = "another process is running as member";

    /// <summary>The sender of each member's open stream.</summary>
    private readonly ConcurrentDictionary<ulong, (string Process, string Connection)> _open = new();

    public async Task HandleAsync(HttpContext http, ulong sender)
    {
        var process = http.Request.Headers[PeerHeaders.Process].ToString();
        if (_open.TryGetValue(sender, out var known) && known.Process != process
            && await FindOriginalAsync(sender, process, http.RequestAborted) is { } url)
        {
            var reason = $"{Refusal} {PeerHeaders.Hex(sender)} at {url}";
            await gate.RefuseAsync(http, StatusCodes.Status409Conflict, reason);
            return;
        }

        var own = _open[sender] = (process, http.Connection.Id);
        try
        {
            await receiver.HandleAsync(http, sender);
        }
        finally
        {
            _open.TryRemove(new(sender, own));
        }
    }

    /// <summary>Returns the member's URL if another process responds there; otherwise null.</summary>
    private async Task<string?> FindOriginalAsync(ulong sender, string process, CancellationToken token)
    {
        // The sender waits for only one timeout.
        using var prober = new RoundTripProber(context.Options with { WriteTimeout = context.Options.WriteTimeout / 2 });
        return context.Members().FirstOrDefault(member => member.Id == sender)?.PeerUrls is [var url, ..]
            && await prober.MeasureAsync(new Uri(url), sender, token) is { Process: { } found } && found != process
                ? url
                : null;
    }
}
