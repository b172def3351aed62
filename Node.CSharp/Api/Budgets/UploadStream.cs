using Kv.Common.Platform;
using Kv.Node.Protocol;
using Microsoft.AspNetCore.Http.Features;

namespace Kv.Node.Api.Budgets;

/// <summary>The body of an HTTP request that may not be small. A read waits for the request's memory in the
/// <see cref="RequestBudget"/>, which the request keeps until its response starts. Reads throw
/// <see cref="EtcdException"/> if that wait times out, or if the upload stalls.</summary>
internal sealed class UploadStream : SequentialStream
{
    private readonly HttpContext _http;
    private readonly RequestBudget _budget;
    private readonly Stream _body;
    private Upload? _upload;
    private long _reserved;
    private long _read;
    private bool _isDiscarded;

    private UploadStream(HttpContext http, RequestBudget budget) =>
        (_http, _budget, _body) = (http, budget, http.Request.Body);

    /// <summary>Called only if the request needs a claim. An API with its own logins replaces it.</summary>
    public required Func<ValueTask<Sender>> IdentifySender { get; set; }

    public override bool CanRead => true;

    private long Limit =>
        _http.Features.Get<IHttpMaxRequestBodySizeFeature>()?.MaxRequestBodySize ?? long.MaxValue;

    /// <summary>Replaces the body of a request, unless that body is small.</summary>
    public static void Install(
        HttpContext http, RequestBudget budget, Func<HttpContext, ValueTask<Sender>> identify)
    {
        var request = http.Request;
        if (request.ContentLength is not <= RequestBudget.SmallBytes
            && (HttpMethods.IsPost(request.Method) || HttpMethods.IsPut(request.Method)))
        {
            Replace(http, budget, identify);
        }
    }

    /// <summary>Returns null if the body of the request is small.</summary>
    public static UploadStream? Of(HttpContext http) => http.Request.Body as UploadStream;

    /// <summary>Restores the original body, for an endless one whose reader makes its own claims.</summary>
    public void Uninstall() => _http.Request.Body = _body;

    /// <summary>Waits until the body may have this size.</summary>
    public async ValueTask ReserveAsync(long bytes, CancellationToken token)
    {
        // The server itself refuses a body above the limit, at the first read.
        if (bytes <= _reserved || bytes > Limit)
        {
            return;
        }

        // The bytes that have already been read keep their claim during the wait.
        _upload?.Complete();
        var larger = await _budget.AdmitAsync(await IdentifySender(), bytes, token);
        _upload?.Dispose();
        (_upload, _reserved) = (larger, bytes);
    }

    /// <summary>Reads the rest of a refused request, which needs no memory.</summary>
    public async Task DiscardAsync(CancellationToken token)
    {
        _isDiscarded = true;
        _upload?.Dispose();
        _upload = null;
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(token);
        limit.CancelAfter(MemoryBudget.WaitMax);
        await _http.Request.BodyReader.CopyToAsync(Null, limit.Token);
    }

    public override async ValueTask<int> ReadAsync(
        Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        var length = _http.Request.ContentLength;
        if (length is null && _read < RequestBudget.SmallBytes)
        {
            buffer = buffer[..(int)Math.Min(buffer.Length, RequestBudget.SmallBytes - _read)];
        }
        else if (!_isDiscarded)
        {
            await ReserveAsync(length ?? EstimateLength(), cancellationToken);
        }

        var count = _upload is { } upload
            ? await ReadAsync(upload, buffer, cancellationToken)
            : await _body.ReadAsync(buffer, cancellationToken);
        _read += count;
        if (_read == length || (count == 0 && !buffer.IsEmpty))
        {
            _upload?.Complete();
        }

        return count;
    }

    public override Task<int> ReadAsync(
        byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        ReadAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    /// <summary>A separate method, because its closures would otherwise be allocated for every
    /// request.</summary>
    private static void Replace(
        HttpContext http, RequestBudget budget, Func<HttpContext, ValueTask<Sender>> identify)
    {
        var body = new UploadStream(http, budget) { IdentifySender = () => identify(http) };
        http.Request.Body = body;
        // A client that reads its response slowly must not keep the memory.
        http.Response.OnStarting(body.ReleaseAsync);
        http.Response.OnCompleted(body.ReleaseAsync);
    }

    private Task ReleaseAsync()
    {
        _upload?.Dispose();
        return Task.CompletedTask;
    }

    /// <summary>A body of unknown length counts as an ordinary request until it exceeds one.</summary>
    private long EstimateLength()
    {
        if (_read <= _budget.OrdinaryBytes)
        {
            return Math.Min(Limit, _budget.OrdinaryBytes);
        }

        return _read <= _reserved ? _reserved : Limit;
    }

    private async ValueTask<int> ReadAsync(Upload upload, Memory<byte> buffer, CancellationToken token)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(token, upload.Stalled);
        try
        {
            var count = await _body.ReadAsync(buffer, limit.Token);
            upload.Count(count);
            return count;
        }
        catch (OperationCanceledException)
            when (!token.IsCancellationRequested && limit.IsCancellationRequested)
        {
            throw ChangeErrors.UploadStalled;
        }
    }
}
