using System.Buffers;
using System.Globalization;
using System.IO.Pipelines;
using System.Net;
using Kv.Common.Platform;
using Kv.Node.Diagnostics;
using Kv.Node.Platform.Threads;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http.Features;

namespace Kv.Node.Api.Http2;

internal sealed class HttpRequestHeaders(HeaderField[] fields, ConnectionContext connection) : RequestHeaders(fields, connection)
{
    public override Http2Stream Open(int id, StreamTable streams) => new HttpStream(id, this, streams);
}

/// <summary>A plain HTTP request over HTTP/2: JSON, health, metrics and the v2 API.</summary>
#pragma warning disable CA1001 // The token source holds no resources.
internal sealed class HttpStream(int id, RequestHeaders headers, StreamTable streams)
    : Http2Stream(id, headers, streams), IHttpRequestLifetimeFeature
#pragma warning restore CA1001
{
    private readonly Pipe _request = new(new PipeOptions(pauseWriterThreshold: 0, useSynchronizationContext: false));
    private readonly CancellationTokenSource _gone = new();
    private ReadOnlyMemory<byte> _data;
    private TaskCompletionSource? _sent;
    private long _unread;
    private long _received;
    private volatile bool _isAdmitted;

    public override bool HasMore => _sent is not null && !IsOver;

    public CancellationToken RequestAborted { get => _gone.Token; set => throw new NotSupportedException(); }

    protected override bool WantsMore => !IsRequestOver && Volatile.Read(ref _unread) == 0;

    public override void Begin() => _ = ServeAsync();

    public override void Take(ReadOnlySpan<byte> data, bool isLast)
    {
        _received += data.Length;
        if (!_isAdmitted && !TryHold(data.Length, isLast))
        {
            Streams.Reset(this, Http2Error.EnhanceYourCalm);
            Cancel();
            return;
        }

        if (!data.IsEmpty)
        {
            Interlocked.Add(ref _unread, data.Length);
            _request.Writer.Write(data);
            _ = _request.Writer.FlushAsync().AsTask();
        }

        if (isLast)
        {
            _request.Writer.Complete();
        }
    }

    /// <summary>Called when the handler has read a part of the body.</summary>
    public void CountRead(int bytes)
    {
        if (Interlocked.Add(ref _unread, -bytes) == 0)
        {
            GiveBack();
        }
    }

    /// <summary>Called when the handler reads a body of limited size that is not small. It has then reserved
    /// the memory for that body.</summary>
    public void NoteAdmission()
    {
        if (!_isAdmitted)
        {
            _isAdmitted = true;
            Admit();
        }
    }

    public override void Cancel() => _ = _gone.CancelAsync();

    public void Abort() => Streams.Reset(this, Http2Error.Internal);

    /// <param name="isAll">True if there is no body.</param>
    /// <returns>False if the stream has been closed.</returns>
    public bool SendHeaders(int status, IEnumerable<(string Name, string Value)> fields, bool isAll)
    {
        lock (Writer.Gate)
        {
            if (IsLost)
            {
                return false;
            }

            Writer.WriteHeaders(Id, Writer.Headers.Encode(status, fields), isAll);
            if (isAll)
            {
                Streams.Finish(this);
            }

            Writer.Flush();
            return true;
        }
    }

    /// <summary>Sends a part of the body.</summary>
    /// <returns>Completes when the data has been sent; cancelled if the stream has been closed.</returns>
    public Task SendAsync(ReadOnlyMemory<byte> data)
    {
        lock (Writer.Gate)
        {
            if (IsLost)
            {
                return Task.FromCanceled(new CancellationToken(canceled: true));
            }

            var sent = Promise.New();
            (_data, _sent) = (data, sent);
            Writer.Queue(this);
            Writer.SendWaiting();
            Writer.Flush();
            return sent.Task;
        }
    }

    /// <summary>Ends the response after its body.</summary>
    public void End()
    {
        lock (Writer.Gate)
        {
            if (!IsLost)
            {
                Writer.Write(new Frame(0, FrameType.Data, FrameFlags.EndStream, Id), default);
                Streams.Finish(this);
                Writer.Flush();
            }
        }
    }

    public override bool SendNext()
    {
        _data = _data[Writer.WriteData(this, _data.Span)..];
        if (!_data.IsEmpty)
        {
            return Window > 0;
        }

        _sent?.SetResult();
        _sent = null;
        return false;
    }

    public override void DropResponse()
    {
        _data = default;
        _sent?.SetCanceled();
        _sent = null;
    }

    /// <summary>The handler reads a small part without an admission, so that part also counts.</summary>
    private bool TryHold(int arriving, bool isLast)
    {
        var isSmall = (Headers.ContentLength ?? _received) <= EarlyBytes.SmallBytes;
        var held = Math.Max(
            Volatile.Read(ref _unread) + arriving, Math.Min(_received, EarlyBytes.SmallBytes));
        return (isSmall && isLast) || Streams.TryHold(this, (int)held, isSmall);
    }

    private async Task ServeAsync()
    {
        // Report every error to the client, so that it does not wait forever.
        try
        {
            await using var response = new HttpStreamResponse(this, isHead: Headers.Find(":method") == HttpMethods.Head);
            try
            {
                await ServeAsync(response);
            }
            catch (Exception e)
            {
                await FailAsync(e, response);
            }

            await response.RunCompletedAsync();
        }
        catch (Exception e)
        {
            if (!IsOver)
            {
                Streams.Settings.Logger.CallFailed(e);
                Abort();
            }
        }
    }

    private async Task ServeAsync(HttpStreamResponse response)
    {
        await using var body = new HttpStreamBody(this, _request.Reader.AsStream(), Headers.ContentLength) { MaxRequestBodySize = Streams.Settings.BodyBytesMax };
        var features = new FeatureCollection();
        features.Set<IHttpRequestFeature>(MakeRequest(body));
        features.Set<IHttpResponseFeature>(response);
        features.Set<IHttpResponseBodyFeature>(response);
        features.Set<IHttpRequestLifetimeFeature>(this);
        features.Set<IHttpMaxRequestBodySizeFeature>(body);
        features.Set<IHttpConnectionFeature>(MakeConnection());
        features.Set(Headers.Connection.Features.Get<ITlsConnectionFeature>());
        await Streams.Settings.Serve(new DefaultHttpContext(features));
        await response.CompleteAsync();
    }

    private async Task FailAsync(Exception error, HttpStreamResponse response)
    {
        if (IsOver)
        {
            return;
        }

        if (error is not (OperationCanceledException or BadHttpRequestException))
        {
            Streams.Settings.Logger.CallFailed(error);
        }

        if (response.HasStarted)
        {
            Abort();
            return;
        }

        response.Headers.Clear();
        response.StatusCode = (error as BadHttpRequestException)?.StatusCode ?? StatusCodes.Status500InternalServerError;
        await response.CompleteAsync();
    }

    private HttpRequestFeature MakeRequest(Stream body)
    {
        var request = new HttpRequestFeature
        {
            Protocol = HttpProtocol.Http2,
            Scheme = Headers.Connection.Features.Get<ITlsHandshakeFeature>() is null ? Uri.UriSchemeHttp : Uri.UriSchemeHttps,
            Headers = new HeaderDictionary(Headers.Fields.Length),
            Body = body,
        };
        foreach (var (name, value) in Headers.Fields)
        {
            switch (name)
            {
                case ":method":
                    request.Method = value;
                    break;
                case ":path":
                    var end = value.IndexOf('?', StringComparison.Ordinal);
                    request.RawTarget = value;
                    request.QueryString = end < 0 ? "" : value[end..];
                    var path = end < 0 ? value : value[..end];
                    request.Path = path.StartsWith('/') ? Decode(path) : "";
                    break;
                case ":authority" when value.Length > 0:
                    request.Headers.Host = value;
                    break;
                case ":authority" or ":scheme":
                    break;
                case "host" when request.Headers.Host.Count > 0:
                    // The :authority pseudo-header takes precedence (RFC 9113 §8.3.1).
                    break;
                case "cookie" when request.Headers.Cookie.Count > 0:
                    // Clients may split the cookie header (§8.2.3).
                    request.Headers.Cookie = $"{request.Headers.Cookie}; {value}";
                    break;
                default:
                    request.Headers.Append(name, value);
                    break;
            }
        }

        return request;
    }

    private static string Decode(string path)
    {
        try
        {
            return PathString.FromUriComponent(path).Value!;
        }
        catch (InvalidOperationException e)
        {
            throw new BadHttpRequestException("invalid character in the path", e);
        }
    }

    private HttpConnectionFeature MakeConnection()
    {
        var connection = Headers.Connection;
        var (local, remote) = (connection.LocalEndPoint as IPEndPoint, connection.RemoteEndPoint as IPEndPoint);
        return new HttpConnectionFeature
        {
            ConnectionId = connection.ConnectionId,
            LocalIpAddress = local?.Address,
            LocalPort = local?.Port ?? 0,
            RemoteIpAddress = remote?.Address,
            RemotePort = remote?.Port ?? 0,
        };
    }
}

internal sealed class HttpStreamBody(HttpStream stream, Stream content, long? length) : SequentialStream, IHttpMaxRequestBodySizeFeature
{
    private long _read;

    public bool IsReadOnly => _read > 0;

    public long? MaxRequestBodySize { get; set; }

    public override bool CanRead => true;

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (length > MaxRequestBodySize)
        {
            throw TooLarge();
        }

        var read = await content.ReadAsync(buffer, cancellationToken);
        _read += read;
        if (_read > EarlyBytes.SmallBytes && MaxRequestBodySize is not null)
        {
            stream.NoteAdmission();
        }

        stream.CountRead(read);
        return _read > MaxRequestBodySize ? throw TooLarge() : read;
    }

    public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        ReadAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    private static BadHttpRequestException TooLarge() =>
        new("the body of the request is too large", StatusCodes.Status413PayloadTooLarge);
}

/// <summary>The response. Its headers are sent with the first byte of the body, or at the end.</summary>
internal sealed class HttpStreamResponse(HttpStream stream, bool isHead) : SequentialStream, IHttpResponseFeature, IHttpResponseBodyFeature
{
    private readonly Stack<(Func<object, Task> Call, object State)> _starting = new();
    private readonly Stack<(Func<object, Task> Call, object State)> _completed = new();
    private PipeWriter? _buffer;

    public int StatusCode { get; set; } = StatusCodes.Status200OK;

    public string? ReasonPhrase { get; set; }

    public IHeaderDictionary Headers { get; set; } = new HeaderDictionary();

    public Stream Body { get => this; set => throw new NotSupportedException(); }

    public Stream Stream => this;

    public PipeWriter Writer => _buffer ??= PipeWriter.Create(this, new StreamPipeWriterOptions(leaveOpen: true));

    public bool HasStarted { get; private set; }

    public override bool CanWrite => true;

    public void OnStarting(Func<object, Task> callback, object state) => _starting.Push((callback, state));

    public void OnCompleted(Func<object, Task> callback, object state) => _completed.Push((callback, state));

    public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        await StartAsync(isAll: false);
        if (isHead || buffer.IsEmpty)
        {
            return;
        }

        // A part of the data may already have been sent, so reset the stream.
        await using var cancelling = cancellationToken.UnsafeRegister(static stream => ((HttpStream)stream!).Abort(), stream);
        await stream.SendAsync(buffer);
    }

    public override Task WriteAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        WriteAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override Task FlushAsync(CancellationToken cancellationToken) => StartAsync(isAll: false);

    public Task StartAsync(CancellationToken cancellationToken = default) => StartAsync(isAll: false);

    public Task SendFileAsync(string path, long offset, long? count, CancellationToken cancellationToken = default) =>
        SendFileFallback.SendFileAsync(this, path, offset, count, cancellationToken);

    public void DisableBuffering()
    {
        // Responses are never buffered.
    }

    /// <summary>Ends the response, and sends the headers if there was no body.</summary>
    public async Task CompleteAsync()
    {
        await (_buffer?.CompleteAsync() ?? default);
        if (HasStarted)
        {
            stream.End();
            return;
        }

        if (!isHead && StatusCode is not (StatusCodes.Status204NoContent or StatusCodes.Status304NotModified))
        {
            Headers.ContentLength ??= 0;
        }

        await StartAsync(isAll: true);
    }

    /// <summary>Runs the callbacks registered for the end of the response.</summary>
    public async Task RunCompletedAsync()
    {
        while (_completed.TryPop(out var waiting))
        {
            await waiting.Call(waiting.State);
        }
    }

    private async Task StartAsync(bool isAll)
    {
        if (HasStarted)
        {
            return;
        }

        while (_starting.TryPop(out var waiting))
        {
            await waiting.Call(waiting.State);
        }

        HasStarted = true;
        if (Headers.Date.Count == 0)
        {
            Headers.Date = DateTimeOffset.UtcNow.ToString("R", CultureInfo.InvariantCulture);
        }

        if (!stream.SendHeaders(StatusCode, Fields(), isAll))
        {
            throw new OperationCanceledException("the client has disconnected");
        }
    }

    private IEnumerable<(string Name, string Value)> Fields()
    {
        foreach (var (key, values) in Headers)
        {
            var name = key.ToLowerInvariant();
            if (name is "connection" or "keep-alive" or "proxy-connection" or "transfer-encoding" or "upgrade")
            {
                continue;
            }

            foreach (var value in values)
            {
                yield return (name, value ?? "");
            }
        }
    }
}
