using Kv.Core.Apply;

namespace Kv.Node.Engine.Integrity;

/// <summary>A reason why a member is not healthy.</summary>
/// <param name="Kind">The name of an alarm, or one of the constants. Consoles receive it from members of
/// other releases, so it is a text.</param>
/// <param name="Reason">A description without paths, for callers that have not logged in.</param>
internal sealed record HealthProblem(string Kind, string Reason)
{
    public const string Stall = "stall";

    public const string NoLeader = "leader";

    /// <summary>Values are missing or damaged.</summary>
    public const string Values = "values";

    /// <summary>A disk makes this member refuse writes.</summary>
    public const string NoWrites = "writes";

    /// <summary>This member's disk has less than its reserve, but the member still serves writes.</summary>
    public const string LowDisk = "disk";

    /// <summary>A data key is missing, in memory or on the disk.</summary>
    public const string DataKey = "data-key";

    /// <summary>The audit log cannot be written.</summary>
    public const string AuditLog = "audit-log";

    /// <summary>A longer description, which may contain paths; null if there is none.</summary>
    public string? Detail { get; init; }

    public static HealthProblem Of(AlarmKind alarm) =>
        new(Alarms.NameOf(alarm), $"ALARM {Alarms.NameOf(alarm)}");
}
