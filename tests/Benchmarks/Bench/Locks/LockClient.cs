using Bench.Http2;
using Google.Protobuf;

namespace Bench.Locks;

/// <summary>A client that takes and releases the benchmark's lock without blocking the poller's
/// thread.</summary>
internal abstract class LockClient(Connection connection)
{
    protected const string Name = "lock";

    protected Connection Connection => connection;

    /// <param name="onLocked">Called with a revision at which this client holds the lock.</param>
    public abstract void Lock(Action<long> onLocked);

    /// <param name="onReleased">Called with the revision of the release.</param>
    public abstract void Unlock(Action<long> onReleased);

    /// <summary>Starts a unary call.</summary>
    protected void Ask<T>(string path, IMessage request, MessageParser<T> responses, Action<T> onResponse)
        where T : IMessage<T>
    {
        var call = new Unary<T>(path, responses, onResponse);
        connection.Open(call, path);
        connection.Send(call, request, isLast: true);
    }

    private sealed class Unary<T>(string path, MessageParser<T> responses, Action<T> onResponse) : Call
        where T : IMessage<T>
    {
        private T? _response;

        public override void OnEnd(int status) =>
            onResponse(status == 0
                ? _response!
                : throw new IOException($"{path} failed with gRPC status {status}"));

        protected override void OnMessage(ReadOnlySpan<byte> message) =>
            _response = responses.ParseFrom(message);
    }
}
