using Kv.Node.Protocol;

namespace Kv.Node.Api.Grpc;

/// <summary>The bytes of one request that counts toward <see cref="LargeRequests"/> until its disposal. They
/// are not pooled, so that their memory returns afterwards.</summary>
internal sealed class LargeRequest : IDisposable
{
    private readonly int _capacity;
    private readonly UploadPace _pace = new(TimeProvider.System);
    private ITimer? _timeout;
    private LargeRequests? _budget;
    private byte[] _bytes;
    private int _length;

    /// <param name="capacity">The length of the request, or its limit if the length is unknown.</param>
    /// <exception cref="EtcdException">Other requests use the memory.</exception>
    public LargeRequest(LargeRequests budget, int capacity)
    {
        budget.Reserve(capacity);
        (_budget, _capacity) = (budget, capacity);
        // The system provides the pages only when they are written.
        _bytes = GC.AllocateUninitializedArray<byte>(capacity);
    }

    public bool IsFull => _length == _capacity;

    /// <summary>Sets the action to run if the bytes do not arrive at the <see cref="UploadPace"/>.</summary>
    public void OnStall(Action action) => _timeout = TimeProvider.System.CreateTimer(
        _ => action(), state: null, _pace.Left, Timeout.InfiniteTimeSpan);

    /// <returns>False if the data exceeds the capacity.</returns>
    public bool TryAppend(ReadOnlySpan<byte> data)
    {
        if (!data.TryCopyTo(_bytes.AsSpan(_length)))
        {
            return false;
        }

        _length += data.Length;
        _pace.Count(data.Length);
        _timeout?.Change(_pace.Left, Timeout.InfiniteTimeSpan);
        return true;
    }

    /// <summary>Returns the bytes and forgets them, so that they are freed after parsing.</summary>
    public ArraySegment<byte> Take()
    {
        _timeout?.Dispose();
        var taken = new ArraySegment<byte>(_bytes, 0, _length);
        (_bytes, _length) = ([], 0);
        return taken;
    }

    public void Dispose()
    {
        _timeout?.Dispose();
        Interlocked.Exchange(ref _budget, null)?.Release(_capacity);
    }
}
