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
    [AllowNull, AllowEmptyCollection]
    [NotEmpty]
    public KvCandidacy[] InputObject { get; set; } = [];

    private protected override bool FollowsInput => true;

    private protected override bool IsAnswer(KvException error) => error.ErrorId == KvErrorId.LeaseLost;

    private protected override void ProcessItem() => ForEach(InputObject, candidacy =>
    {
        UseHolderOf(candidacy);
        if (ShouldProcess($"election '{candidacy.Name}'", "Resign") && !this.Release(candidacy.Claim))
        {
            throw KvConnectionException.LeaseLost(
                $"The leadership of '{candidacy.Name}' was lost before this session resigned.");
        }
    });
}
