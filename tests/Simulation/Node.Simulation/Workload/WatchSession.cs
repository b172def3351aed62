using Kv.Common.Protos;

namespace Kv.Simulation.Workload;

/// <summary>A watcher on one stream, as its client saw it. After a broken connection the client starts another
/// session.</summary>
internal sealed record WatchSession(int Client, WatchCreateRequest Request)
{
    public List<WatchResponse> Responses { get; } = [];

    public List<long> Times { get; } = [];
}
