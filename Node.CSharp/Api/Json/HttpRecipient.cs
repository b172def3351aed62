using Kv.Node.Platform;

namespace Kv.Node.Api.Json;

/// <summary>The client of an HTTP request. Dispose it before the request ends, because the context then serves another one.</summary>
internal sealed class HttpRecipient(HttpContext context) : IRecipient, IDisposable
{
    private readonly Lock _gate = new();
    private IDisposable? _memory;
    private bool _isOver;

    public long SentBytes { get; set; }

    public void KeepUntilSent(IDisposable memory) => Interlocked.Exchange(ref _memory, memory)?.Dispose();

    public void Abort()
    {
        lock (_gate)
        {
            if (!_isOver)
            {
                context.Abort();
            }
        }
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _isOver = true;
        }

        Interlocked.Exchange(ref _memory, null)?.Dispose();
    }
}
