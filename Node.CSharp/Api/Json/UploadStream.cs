using Kv.Common.Platform;
using Kv.Node.Api.Grpc;
using Kv.Node.Protocol;

namespace Kv.Node.Api.Json;

/// <summary>The body of a request for which other requests may have to wait. A read throws
/// <see cref="EtcdException"/> if the client does not keep the <see cref="UploadPace"/>.</summary>
internal sealed class UploadStream(HttpRequest request) : SequentialStream
{
    private readonly Stream _body = request.BodyReader.AsStream(leaveOpen: true);
    private readonly UploadPace _pace = new(TimeProvider.System);

    public override bool CanRead => true;

    public override async ValueTask<int> ReadAsync(
        Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(_pace.Left);
        try
        {
            var count = await _body.ReadAsync(buffer, limit.Token);
            _pace.Count(count);
            return count;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw ChangeErrors.UploadStalled;
        }
    }

    protected override void Dispose(bool disposing)
    {
        _body.Dispose();
        base.Dispose(disposing);
    }
}
