using System;
using System.Management.Automation;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Campaigns in an election, and returns when elected.</summary>
[Cmdlet(VerbsCommon.Enter, "KvElection", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.Low)]
[OutputType(typeof(KvCandidacy))]
public sealed class EnterKvElectionCommand : QueueCommandBase
{
    /// <summary>The name of the election.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipelineByPropertyName = true)]
    [AllowNull]
    [AllowEmptyString]
    [ArgumentCompleter(typeof(KvLockCompleter))]
    [KeyTransformation]
    public string Name { get; set; } = string.Empty;

    /// <summary>The value that this candidate publishes, such as its address. By default, or if null, the name of this
    /// machine.</summary>
    [Parameter(Position = 1, ValueFromPipelineByPropertyName = true)]
    [ValueTextTransformation]
    [AllowEmptyString]
    [AllowNull]
    public string Value { get; set => field = value ?? Environment.MachineName; } = Environment.MachineName;

    private protected override void ProcessItem()
    {
        CheckArgument(nameof(Name), !string.IsNullOrEmpty(Name), "the name of an election");
        if (!ShouldProcess($"election '{Name}'", "Campaign"))
        {
            return;
        }

        Try(Name, () =>
        {
            var candidacy =
                new KvCandidacy(Name, Value, Acquire(Name, KvText.Encode(Value), isElection: true));
            ClaimOwner.Monitor(candidacy.Claim);
            WriteObject(candidacy);
        });
    }
}
