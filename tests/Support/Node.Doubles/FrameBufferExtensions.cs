using Kv.Node.Peers;

namespace Kv.Node.Doubles;

internal static class FrameBufferExtensions
{
    /// <summary>Returns the bytes that a peer would receive.</summary>
    public static byte[] ToArray(this FrameBuffer frames)
    {
        using var stream = new MemoryStream();
        Task.Run(() => frames.WriteToAsync(stream, CancellationToken.None).AsTask()).GetAwaiter().GetResult();
        return stream.ToArray();
    }
}
