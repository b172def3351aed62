using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Releases locks.</summary>
[Cmdlet(VerbsCommon.Unlock, "KvResource", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.Low,
    DefaultParameterSetName = "InputObject")]
[OutputType(typeof(void))]
public sealed class UnlockKvResourceCommand : KvConnectedCommandBase
{
    /// <summary>Locks from Lock-KvResource. Null is ignored, for a cleanup step that never had the
    /// lock.</summary>
    [Parameter(Mandatory = true, Position = 0, ParameterSetName = "InputObject", ValueFromPipeline = true)]
    [AllowNull]
    [AllowEmptyCollection]
    public KvLock?[]? InputObject { get; set; } = [];

    /// <summary>The keys of locks, which may belong to other sessions.</summary>
    [Parameter(Mandatory = true, ParameterSetName = "LockKey", ValueFromPipelineByPropertyName = true)]
    [AllowNull, AllowEmptyString, AllowEmptyCollection]
    [NotEmpty]
    [KeyTransformation]
    public string[] LockKey { get; set; } = [];

    /// <summary>Holders or waiting clients from Get-KvLock.</summary>
    [Parameter(Mandatory = true, Position = 0, ParameterSetName = "Claim", ValueFromPipeline = true)]
    [AllowNull, AllowEmptyCollection]
    [NotEmpty]
    public KvLockClaim[] Claim { get; set; } = [];

    /// <summary>Releases claims from Get-KvLock without asking. Other locks are always released without
    /// asking.</summary>
    [Parameter]
    [UnsetTransformation(false)]
    public SwitchParameter Force { get; set; }

    /// <summary>The name of a lock that has an owner.</summary>
    [Parameter(
        Mandatory = true, Position = 0, ParameterSetName = "Owner", ValueFromPipelineByPropertyName = true)]
    [AllowNull, AllowEmptyString]
    [NotEmpty]
    [ArgumentCompleter(typeof(KvLockCompleter))]
    [KeyTransformation]
    public string? Name { get; set; }

    /// <summary>The name that was given to Lock-KvResource -Owner.</summary>
    [Parameter(Mandatory = true, ParameterSetName = "Owner")]
    [AllowNull, AllowEmptyString]
    [NotEmpty]
    public string? Owner { get; set; }

    private protected override bool FollowsInput => true;

    private protected override bool IsAnswer(KvException error) => error.ErrorId == KvErrorId.LeaseLost;

    private protected override void ProcessItem()
    {
        ForEach(InputObject?.OfType<KvLock>() ?? [], ReleaseHeld);
        ForEach(LockKey, ReleaseKey);
        ForEach(Claim, ReleaseClaim);
        if (Owner is not null && ShouldProcess($"lock '{Name}' of '{Owner}'", "Release"))
        {
            Try(
                Name,
                () => Send((client, call) => new OwnerLock(client.Queue(Name!), Owner).ReleaseAsync(call)));
        }
    }

    private void ReleaseHeld(KvLock held)
    {
        UseHolderOf(held);
        if (!ShouldProcess($"lock '{held.Name}'", "Release"))
        {
            return;
        }

        if (!this.Release(held.Claim))
        {
            throw KvConnectionException.LeaseLost($"The lock '{held.Name}' was lost before it was released.");
        }
    }

    private void ReleaseKey(string key)
    {
        if (!ShouldProcess($"lock '{key}'", "Release"))
        {
            return;
        }

        var read = new RangeRequest { Key = KvText.Encode(key) };
        var row = Send((client, call) => client.RangeAsync(read, call)).Kvs.FirstOrDefault();
        if (row is null || !LockState.IsQueued(row.Lease))
        {
            throw KvConnectionException.LeaseLost(
                $"No client has a claim with the key '{key}'. The lock was lost or already released.");
        }

        Send((client, call) => OwnerLock.ReleaseAsync(client.Core, LockQueue.EntryOf(row), call));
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

        if (!Send((client, call) => LockQueue.RemoveAsync(client.Core, claim.Row, call)))
        {
            WriteWarning($"Nothing was released, because {claim} has already ended.");
        }
    }
}
