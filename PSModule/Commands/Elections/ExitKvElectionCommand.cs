using System.Management.Automation;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Resigns from an election, so that the next candidate becomes the leader.</summary>
[Cmdlet(VerbsCommon.Exit, "KvElection", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.Low)]
[OutputType(typeof(void))]
public sealed class ExitKvElectionCommand : KvConnectedCommandBase
{
    /// <summary>The leadership returned by Enter-KvElection.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true)]
    [ValidateNotNull]
    public KvCandidacy[] InputObject { get; set; } = [];

    private protected override bool IsWrite => true;

    private protected override string AbsenceErrorId => KvErrorId.LeaseLost;

    private protected override bool FollowsInput => true;

    /// <inheritdoc/>
    protected override void ProcessRecord() => ForEach(InputObject, candidacy =>
    {
        UseHolderOf(candidacy);
        if (ShouldProcess($"election '{candidacy.Name}'", "Resign") && !this.Release(candidacy.Claim))
        {
            throw KvConnectionException.LeaseLost(
                $"The leadership of '{candidacy.Name}' was lost before this session resigned.");
        }
    });
}
