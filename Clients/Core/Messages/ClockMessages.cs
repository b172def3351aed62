namespace Kv.Client.Core.Messages;

/// <summary>A request for a member's status that also asks for the cluster's time.</summary>
internal sealed record ClockRequest : ApiRequest<ClockResponse>
{
    public override Route Route => Route.Repeatable("Status", "/v3/maintenance/status");

    public bool Clock { get; set; } = true;

    public override IEnumerable<string> Subjects() => [];
}

internal sealed class ClockResponse : Response
{
    /// <summary>Milliseconds since 1970 that have passed for a majority of the voters. Negative if the member
    /// knows too few clocks; 0 from etcd.</summary>
    public long Time { get; set; }
}
