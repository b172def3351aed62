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

    /// <summary>Returns the first active alarm that is not excluded.</summary>
    public string? Alarm(IReadOnlyCollection<string?> excluded)
    {
        foreach (var (member, kind) in store.State.Alarms)
        {
            if (Concerns(member, kind) && !excluded.Contains(Alarms.NameOf(kind)))
            {
                return $"ALARM {Alarms.NameOf(kind)}";
            }
        }

        return null;
    }

    /// <summary>A corruption alarm affects only the damaged member; a full store affects all members.</summary>
    private bool Concerns(ulong member, AlarmKind kind) =>
        kind != AlarmKind.Corrupt || member == node.MemberId || store.State.Members.All(known => known.Id != member);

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

    public string? Leader() => leadership.IsKnown ? null : "RAFT NO LEADER";

    public string? DataCorruption()
    {
        foreach (var (member, kind) in store.State.Alarms)
        {
            if (kind == AlarmKind.Corrupt && Concerns(member, kind))
            {
                return "alarm activated: CORRUPT";
            }
        }

        return null;
    }

    public string? Values() => health.ValueProblem;

    /// <summary>Omits the details, which contain paths: health checks need no login.</summary>
    public string? Disk() => health.FullDisk;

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
            return WithCause(e.Message);
        }
    }

    /// <summary>A member with a full disk stalls or falls behind, which would hide the cause.</summary>
    private string? WithCause(string? failure) =>
        failure is not null && Disk() is { } disk ? $"{failure}: {disk}" : failure;
}
