namespace Torture.Faults;

/// <summary>A planned fault.</summary>
/// <param name="Kind">The kind.</param>
/// <param name="At">The start, relative to the start of the round.</param>
/// <param name="Lasts">The duration.</param>
/// <param name="Members">The affected members.</param>
/// <param name="Strength">Its severity from 0 to 1, if the kind has degrees.</param>
internal sealed record Fault(FaultKind Kind, TimeSpan At, TimeSpan Lasts, int[] Members, double Strength)
{
    /// <summary>True if the fault ends processes.</summary>
    public bool EndsProcesses =>
        Kind is FaultKind.Kill or FaultKind.KillAll or FaultKind.Restart or FaultKind.FailedSync or FaultKind.MemberChange
            or FaultKind.Wipe or FaultKind.AdoptJoin;

    /// <summary>True if the fault makes system calls fail. This is not possible for etcd members, because Go does not use
    /// libc.</summary>
    public bool NeedsSystemCalls =>
        Kind is FaultKind.FailedSync or FaultKind.HungSync or FaultKind.SlowDisk or FaultKind.Misread or FaultKind.ClockJump;

    /// <summary>True if a member can have only one such fault at the same time.</summary>
    public bool OccupiesMembers =>
        EndsProcesses || Kind is FaultKind.Pause or FaultKind.FullDisk or FaultKind.HungSync or FaultKind.FrozenDisk;

    /// <inheritdoc/>
    public override string ToString() =>
        $"{At.TotalSeconds:f1} s: {Kind} of {string.Join(", ", Members.Select(member => $"n{member + 1}"))} for {Lasts.TotalSeconds:f1} s";
}
