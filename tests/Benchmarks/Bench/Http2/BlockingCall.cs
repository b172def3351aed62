using Google.Protobuf;

namespace Bench.Http2;

/// <summary>A unary call that blocks until its response, for work that is not measured: writing test data, checks, and finding
/// the leader.</summary>
internal sealed class BlockingCall : Call
{
    private static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(60);

    private byte[] _answer = [];
    private int? _status;

    /// <summary>Makes the call and waits for the response.</summary>
    public static T Ask<T>(Poller poller, Connection connection, string path, IMessage request, MessageParser<T> answers)
        where T : IMessage<T>
    {
        var call = new BlockingCall();
        connection.Open(call, path);
        connection.Send(call, request, isLast: true);
        poller.RunUntil(() => call._status is not null, TimeLimit);
        return call._status == 0
            ? answers.ParseFrom(call._answer)
            : throw new IOException($"{path} failed with gRPC status {call._status}");
    }

    public override void OnEnd(int status) => _status = status;

    protected override void OnMessage(ReadOnlySpan<byte> message) => _answer = message.ToArray();
}
