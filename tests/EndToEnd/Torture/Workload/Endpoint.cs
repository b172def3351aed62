using Harness;

namespace Torture.Workload;

/// <summary>A target for the requests of clients.</summary>
/// <param name="Name">The name in the recording.</param>
/// <param name="Client">The gRPC client, for a single member or for all available members of a cluster.</param>
internal sealed record Endpoint(string Name, Client Client);
