using System.Buffers.Binary;

namespace Bench.Http2;

/// <summary>A gRPC call on its own stream. The object can be reused for consecutive calls.</summary>
internal abstract class Call
{
    private const int PrefixBytes = 5;

    private byte[] _partial = [];
    private int _partialBytes;

    /// <summary>The id of its stream.</summary>
    public int StreamId { get; set; }

    /// <summary>Received bytes not yet returned to the server's flow-control window.</summary>
    public int Unreturned { get; set; }

    /// <summary>Called for each complete message.</summary>
    protected abstract void OnMessage(ReadOnlySpan<byte> message);

    /// <summary>Called at the end of the call, with its gRPC status.</summary>
    public abstract void OnEnd(int status);

    /// <summary>Processes received data, and calls <see cref="OnMessage"/> for complete messages.</summary>
    public void Receive(ReadOnlySpan<byte> data)
    {
        if (_partialBytes == 0)
        {
            data = data[GiveMessages(data)..];
        }

        if (data.IsEmpty)
        {
            return;
        }

        if (_partial.Length < _partialBytes + data.Length)
        {
            Array.Resize(ref _partial, Math.Max(2 * _partial.Length, _partialBytes + data.Length));
        }

        data.CopyTo(_partial.AsSpan(_partialBytes));
        _partialBytes += data.Length;
        var given = GiveMessages(_partial.AsSpan(0, _partialBytes));
        if (given > 0)
        {
            _partial.AsSpan(given, _partialBytes - given).CopyTo(_partial);
            _partialBytes -= given;
        }
    }

    private int GiveMessages(ReadOnlySpan<byte> data)
    {
        var given = 0;
        while (data.Length - given >= PrefixBytes)
        {
            var length = BinaryPrimitives.ReadInt32BigEndian(data[(given + 1)..]);
            if (data.Length - given - PrefixBytes < length)
            {
                break;
            }

            OnMessage(data.Slice(given + PrefixBytes, length));
            given += PrefixBytes + length;
        }

        return given;
    }
}
