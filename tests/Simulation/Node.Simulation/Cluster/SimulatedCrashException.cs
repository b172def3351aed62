namespace Kv.Simulation.Cluster;

/// <summary>Thrown by the disk operation during which a member's machine loses power, and by all later operations of
/// the dead process.</summary>
internal sealed class SimulatedCrashException() : Exception("the process has ended");
