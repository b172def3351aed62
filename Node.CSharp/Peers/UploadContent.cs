using System.Net;

namespace Kv.Node.Peers;

/// <summary>A request body written by a function, which ends when the function returns. With Expect: 100-continue, the
/// HTTP client calls the function only after the peer has accepted the request.</summary>
internal sealed class UploadContent(Func<Stream, Task> write) : HttpContent
{
    private readonly TaskCompletionSource _finished = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private int _started;

    /// <summary>True once the peer has accepted the request.</summary>
    public bool WasAccepted => Volatile.Read(ref _started) != 0;

    /// <summary>Completes without an error once the function has returned. The HTTP client does not wait for the
    /// function when a request fails.</summary>
    public Task Finished => WasAccepted ? _finished.Task : Task.CompletedTask;

    protected override async Task SerializeToStreamAsync(Stream stream, TransportContext? context)
    {
        Volatile.Write(ref _started, 1);
        try
        {
            await write(stream);
        }
        finally
        {
            _finished.TrySetResult();
        }
    }

    protected override bool TryComputeLength(out long length)
    {
        length = 0;
        return false;
    }
}
