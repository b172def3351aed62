using System.Net.Http;
using System.Text;
using Kv.PowerShell.Client.Json;

namespace Kv.PowerShell.Client;

/// <summary>A streamed response of the gateway, with one message in each line.</summary>
internal sealed class JsonStream(
    HttpResponseMessage response, Stream content, KvEndpoint endpoint, string path)
    : IDisposable
{
    private readonly StreamReader _lines = new(content, Encoding.UTF8);

    public KvEndpoint Endpoint => endpoint;

    /// <summary>Returns null at the end of the stream.</summary>
    /// <exception cref="AttemptException">The stream has failed.</exception>
    public async Task<T?> ReadAsync<T>(CancellationToken stop)
        where T : class
    {
        // On .NET Standard 2.0 a read cannot be canceled, so the stream is closed instead.
        using var closing = stop.Register(Dispose);
        string? line;
        try
        {
            do
            {
                line = await _lines.ReadLineAsync().ConfigureAwait(false);
            }
            while (line is { Length: 0 });
        }
        catch (Exception problem) when (TransportError.Is(problem) || stop.IsCancellationRequested)
        {
            // With TLS, reading from a closed stream throws various exceptions.
            stop.ThrowIfCancellationRequested();
            throw TransportError.ToError(problem, endpoint);
        }

        stop.ThrowIfCancellationRequested();
        return line is null
            ? null
            : GatewayJson.ReadResponse<StreamMessage<T>>(new StringReader(line), endpoint, path)
                .Unwrap(endpoint);
    }

    public void Dispose() => response.Dispose();
}

/// <summary>A watch on its own connection. Its request ends before its response begins, so it cannot request
/// progress.</summary>
internal sealed class HttpWatch(Func<CancellationToken, Task<JsonStream>> open, CancellationToken stop)
    : IWatchCall
{
    private readonly Scope _scope = new(stop);
    private JsonStream? _stream;

    public async Task<WatchResponse> ReadAsync()
    {
        _stream ??= await open(_scope.Token).ConfigureAwait(false);
        return await _stream.ReadAsync<WatchResponse>(_scope.Token).ConfigureAwait(false)
            ?? throw AttemptException.StreamEnded(_stream.Endpoint.Text);
    }

    public void RequestProgress()
    {
    }

    public void Dispose()
    {
        _scope.Dispose();
        _stream?.Dispose();
    }
}
