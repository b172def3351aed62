using System.Globalization;
using Kv.Core.Apply;
using Kv.Core.Mvcc;
using Kv.Node.Engine;
using Kv.Node.Engine.Backups;
using Kv.Node.Engine.Integrity;
using Kv.Node.Engine.Replication;
using Kv.Node.Protocol;

namespace Kv.Node.Api.Http;

/// <summary>The individual checks of the health endpoints. A check returns null if it passes, otherwise the reason for the
/// failure.</summary>
internal sealed class HealthChecks(ReplicatedStore store, NodeContext node, Leadership leadership, HealthMonitor health, BackupKeeper? backup)
{
    private static readonly byte[] Probe = "health"u8.ToArray();

    /// <summary>True once clients can connect. The ports for metrics open earlier.</summary>
    public bool IsClientPortOpen { get; set; }

    /// <summary>Returns the first of the member's problems that counts for this request.</summary>
    /// <param name="excluded">The names of alarms to ignore. NOSPACE includes a full disk.</param>
    /// <param name="isSerializable">True to check only that this member can read its own data.</param>
    public string? Verdict(IReadOnlyCollection<string?> excluded, bool isSerializable)
    {
        var problem = health.FindProblems().FirstOrDefault(problem => problem.Kind switch
        {
            HealthProblem.Stall or HealthProblem.NoLeader or HealthProblem.Values => !isSerializable,
            HealthProblem.NoWrites or HealthProblem.LowDisk =>
                !isSerializable && !excluded.Contains("NOSPACE"),
            HealthProblem.DataKey or HealthProblem.AuditLog =>
                !isSerializable && !excluded.Contains(problem.Kind),
            var alarm => !excluded.Contains(alarm),
        });
        return problem?.Kind == HealthProblem.Stall ? WithCause(problem.Reason)
            : problem?.Reason ?? (isSerializable ? LongStall() : null);
    }

    /// <summary>Whether this member makes backups.</summary>
    public bool HasBackup => backup is not null;

    public string? Backup() =>
        backup is { Report.Problem.Length: > 0 } ? $"{BackupAge}, and {BackupEndpoint.Path} reports a problem"
        : backup is { IsLate: true } or { Report.Latest: 0 } ? BackupAge
        : null;

    /// <summary>Describes the latest point in time that can be restored.</summary>
    public string BackupAge => backup is { Report.Latest: 0 }
        ? "the latest restorable point is unknown, or there is none"
        : string.Create(CultureInfo.InvariantCulture, $"the latest restorable point is {backup?.Age.TotalSeconds:F0} s old");

    public string? DataCorruption() =>
        health.FindProblems().Contains(HealthProblem.Of(AlarmKind.Corrupt))
            ? "alarm activated: CORRUPT" : null;

    public string? Values() => health.ValueProblem;

    /// <summary>Fails only if other members can serve the writes. If the whole cluster is full, clients need
    /// this member to read and to delete.</summary>
    public string? Disk() => store.TurnsClientsAway ? health.FullDisk : null;

    public string? Stall() => WithCause(health.DescribeStall());

    /// <summary>A failed liveness probe restarts the node, which does not help if the disk is only slow.</summary>
    public string? LongStall() => WithCause(health.DescribeStall(node.RequestTimeout));

    public string? NonLearner() => leadership.IsLearner ? "node is learner" : null;

    public string? SerializableRead()
    {
        var (error, _) = store.State.Range(new RangeRequest(Probe, default) { Limit = 1, KeysOnly = true });
        return error == StoreError.None ? null : StoreErrors.ToException(error).Message;
    }

    public async Task<string?> LinearizableReadAsync(CancellationToken token)
    {
        // The read would probably hang until the probe has given up.
        if (Stall() is { } stall)
        {
            return stall;
        }

        try
        {
            await store.ReadAsync(token);
            return IsClientPortOpen ? null : "the client port is not open yet";
        }
        catch (EtcdException e)
        {
            return e.Message == EtcdErrors.MemberDiskFull.Message ? e.Message : WithCause(e.Message);
        }
    }

    /// <summary>A member with a full disk stalls or falls behind, which would hide the cause.</summary>
    private string? WithCause(string? failure) =>
        failure is not null && health.FullDisk is { } disk ? $"{failure}: {disk}" : failure;
}
