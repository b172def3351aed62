using Google.Protobuf;
using Kv.Simulation.Cluster;
using Kv.Simulation.Network;
using Kv.Simulation.Time;

namespace Kv.Simulation.Workload;

/// <summary>All requests and responses of the clients, which are checked at the end of the run.</summary>
internal sealed class History(EventQueue events)
{
    public List<Operation> Operations { get; } = [];

    public List<WatchSession> Watches { get; } = [];

    public Operation Call(int client, IMessage request, SimMember member, long? timeLimit)
    {
        var operation = new Operation(client, events.Now, request) { Member = member, TimeLimit = timeLimit };
        Operations.Add(operation);
        return operation;
    }

    /// <summary>Records the response, or that the client gave up.</summary>
    public void Return<T>(Operation operation, Answer<T> answer)
        where T : class, IMessage
    {
        operation.Returned = events.Now;
        (operation.Kind, operation.Response) = (answer.Kind, answer.Value);
    }
}
