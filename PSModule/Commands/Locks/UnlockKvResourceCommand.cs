using System.Management.Automation;
using Kv.PowerShell.Client;
using Kv.PowerShell.Client.Json;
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
    public string[] LockKey { get; set; } = [];

    private protected override bool FollowsInput => true;

    /// <inheritdoc/>
    protected override void ProcessRecord()
    {
        ForEach(InputObject, held =>
        {
            UseHolderOf(held);
            if (ShouldProcess($"lock '{held.Name}'", "Release"))
            {
                if (!Release(held.Claim, (client, call) => client.UnlockAsync(held.RawKey, call)))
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
    }
}
