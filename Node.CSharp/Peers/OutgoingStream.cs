using System.Net;
using Kv.Node.Engine;

namespace Kv.Node.Peers;

/// <summary>One attempt to open and write a message stream. The connection switches from HTTP to plain
/// frames. Proxies may ignore or refuse the switch. The frames are then the body of a second
/// request.</summary>
/// <param name="write">Writes until it fails or the attempt is cancelled.</param>
internal sealed class OutgoingStream(HttpClient client, PeerOptions options, Func<Stream, Task> write) : IDisposable
{
    private readonly UploadContent _body = new(write);
    private Task? _writing;

    public bool WasAccepted => _writing is not null || _body.WasAccepted;

    /// <summary>Returns the response if the peer refuses the stream. Otherwise throws the reason why the stream has ended.</summary>
    public async Task<HttpResponseMessage> RunAsync(Uri url, string path, PeerAddress peer, CancellationToken token)
    {
        using var upgrade = PeerHttp.CreateUpload(url, path, options, peer, content: null);
        var response = await RequestSwitchAsync(upgrade, token);
        // Members give these responses. Any other may be a proxy's way to refuse the switch.
        if (response?.Headers.Location is not null
            || response?.StatusCode is HttpStatusCode.NotFound or HttpStatusCode.Conflict or HttpStatusCode.Gone or HttpStatusCode.PreconditionFailed)
        {
            return response;
        }

        using (response)
        {
            if (response?.StatusCode == HttpStatusCode.SwitchingProtocols)
            {
                var stream = await response.Content.ReadAsStreamAsync(token);
                _writing = write(stream);
                // The peer sends nothing, so the read ends with the connection.
                await await Task.WhenAny(_writing, stream.ReadAsync(new byte[1], token).AsTask());
                throw new IOException("the peer closed the connection");
            }
        }

        using var upload = PeerHttp.CreateUpload(url, path, options, peer, _body);
        return await client.SendAsync(upload, HttpCompletionOption.ResponseHeadersRead, token);
    }

    /// <summary>Waits for the writer. Cancel the attempt first.</summary>
    public async Task FinishAsync() => await (_writing ?? _body.Finished).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    public void Dispose() => _body.Dispose();

    /// <summary>Returns null if the connection is closed after the request, as some firewalls do.</summary>
    private async Task<HttpResponseMessage?> RequestSwitchAsync(HttpRequestMessage upgrade, CancellationToken token)
    {
        upgrade.Headers.Connection.Add("Upgrade");
        upgrade.Headers.Upgrade.Add(new(PeerHeaders.Frames));
        try
        {
            return await client.SendAsync(upgrade, HttpCompletionOption.ResponseHeadersRead, token);
        }
        catch (HttpRequestException problem) when (problem is { HttpRequestError: HttpRequestError.ResponseEnded or HttpRequestError.Unknown, InnerException: IOException })
        {
            return null;
        }
    }
}
