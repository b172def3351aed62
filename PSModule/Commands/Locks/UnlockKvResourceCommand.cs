using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Client;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Releases locks.</summary>
[Cmdlet(VerbsCommon.Unlock, "KvResource", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.Low,
    DefaultParameterSetName = "InputObject")]
[OutputType(typeof(void))]
public sealed class UnlockKvResourceCommand : KvConnectedCommandBase
{
    /// <summary>Locks from Lock-KvResource.</summary>
    [Parameter(Mandatory = true, Position = 0, ParameterSetName = "InputObject", ValueFromPipeline = true)]
    [ValidateNotNull]
    public KvLock[] InputObject { get; set; } = [];

    /// <summary>The keys of locks, which may belong to other sessions.</summary>
    [Parameter(Mandatory = true, ParameterSetName = "LockKey", ValueFromPipelineByPropertyName = true)]
    [ValidateNotNullOrEmpty]
    [KeyTransformation]
    public string[] LockKey { get; set; } = [];

    /// <summary>Holders or waiting clients from Get-KvLock.</summary>
    [Parameter(Mandatory = true, Position = 0, ParameterSetName = "Claim", ValueFromPipeline = true)]
    [ValidateNotNull]
    public KvLockClaim[] Claim { get; set; } = [];

    /// <summary>Releases claims from Get-KvLock without asking. Other locks are always released without
    /// asking.</summary>
    [Parameter]
    public SwitchParameter Force { get; set; }

    /// <summary>The name of a lock that has an owner.</summary>
    [Parameter(
        Mandatory = true, Position = 0, ParameterSetName = "Owner", ValueFromPipelineByPropertyName = true)]
    [ValidateNotNullOrEmpty]
    [ArgumentCompleter(typeof(KvLockCompleter))]
    [KeyTransformation]
    public string? Name { get; set; }

    /// <summary>The name that was given to Lock-KvResource -Owner.</summary>
    [Parameter(Mandatory = true, ParameterSetName = "Owner")]
    [ValidateNotNullOrEmpty]
    public string? Owner { get; set; }

    private protected override bool FollowsInput => true;

    /// <inheritdoc/>
    protected override void ProcessRecord()
    {
        ForEach(InputObject, held =>
        {
            UseHolderOf(held);
            if (ShouldProcess($"lock '{held.Name}'", "Release"))
            {
                if (!Release(held.Claim))
                {
                    WriteWarning($"The lock '{held.Name}' was lost before it was released.");
                }
            }
        });
        ForEach(LockKey, key =>
        {
            if (ShouldProcess($"lock '{key}'", "Release"))
            {
                Send((client, call) => client.UnlockAsync(KvText.Encode(key), call));
            }
        });
        ForEach(Claim, ReleaseClaim);
        if (Owner is not null && ShouldProcess($"lock '{Name}' of '{Owner}'", "Release"))
        {
            Try(Name, ReleaseOwned);
        }
    }

    private void ReleaseClaim(KvLockClaim claim)
    {
        // With -Confirm, ShouldProcess asks.
        var isDecided = Force || MyInvocation.BoundParameters.ContainsKey("Confirm");
        var question = $"Release {claim} in {Used}? A holder may not notice, and may keep working.";
        if (!ShouldProcess(claim.ToString(), "Release")
            || !(isDecided || ShouldContinue(Printable.Text(question), "Release a lock")))
        {
            return;
        }

        if (!Send((client, call) => client.LeaveQueueAsync(claim.Row, call)).Succeeded)
        {
            WriteWarning($"Nothing was released, because {claim} has already ended.");
        }
    }

    private void ReleaseOwned()
    {
        var owned = Send((client, call) => client.ReadQueueAsync(Name!, call)).OwnedBy(Owner!).ToList();
        if (owned.Count == 0)
        {
            WriteWarning($"'{Owner}' does not hold the lock '{Name}'. It may have expired.");
        }

        foreach (var row in owned)
        {
            Send((client, call) => client.LeaveQueueAsync(row, call));
        }
    }
}
