using Google.Protobuf;
using Kv.Simulation.Cluster;
using Kv.Simulation.Network;

namespace Kv.Simulation.Workload;

/// <summary>A client request and its response, with their times, as the checkers see it.</summary>
internal sealed record Operation(int Client, long Called, IMessage Request)
{
    public required SimMember Member { get; init; }

    /// <summary>The timeout sent to the member; null if there was none.</summary>
    public long? TimeLimit { get; init; }

    /// <summary>When the member received the cancellation; <see cref="long.MaxValue"/> if there was none.</summary>
    public long Cancelled { get; set; } = long.MaxValue;

    /// <summary>When the client received the response or gave up.</summary>
    public long Returned { get; set; }

    /// <summary>The outcome. After a missing response and most errors, it is unknown whether the request was
    /// executed.</summary>
    public AnswerKind Kind { get; set; } = AnswerKind.Silence;

    /// <summary>Null if there was no response.</summary>
    public IMessage? Response { get; set; }
}
