using Kv.Core.Raft;

namespace Kv.Node.Peers.Etcd;

/// <summary>Gives each request for a read index its own context on the link to an etcd member.
/// Thread-safe.</summary>
/// <remarks>Raft repeats a request with the same context until the response arrives. An etcd leader before
/// 3.7 identifies its heartbeats by that context. It would take a delayed heartbeat response for the first
/// request as a confirmation of the repeated one, and of all reads that it has queued in between.</remarks>
internal sealed class EtcdReadContexts
{
    private readonly Lock _lock = new();

    /// <summary>Starts at a random number, because other members and earlier processes use the same
    /// leader.</summary>
    private ulong _next = (ulong)Random.Shared.NextInt64(1, long.MaxValue);

    /// <summary>Raft's context for the current round, and the context that the round's first request had on
    /// the link. Raft has only one round at a time.</summary>
    private (ulong Context, ulong First)? _round;

    /// <summary>Replaces the context of a request. Returns other messages unchanged.</summary>
    public Message ToEtcd(Message message)
    {
        if (message.Body is not MessageBody.ReadIndexRequest request)
        {
            return message;
        }

        lock (_lock)
        {
            if (_round?.Context != request.Context)
            {
                _round = (request.Context, _next);
            }

            return With(message, MessageBody.NewReadIndexRequest(_next++));
        }
    }

    /// <summary>Restores Raft's context in a response to any request of the current round, and returns null
    /// for other read indexes. Returns other messages unchanged.</summary>
    public Message? FromEtcd(Message message)
    {
        if (message.Body is not MessageBody.ReadIndexResponse response)
        {
            return message;
        }

        lock (_lock)
        {
            return _round is { } round && response.Context >= round.First && response.Context < _next
                ? With(message, MessageBody.NewReadIndexResponse(round.Context, response.Index))
                : null;
        }
    }

    private static Message With(Message message, MessageBody body) =>
        new(message.From, message.To, message.Term, body);
}
