using System.Management.Automation;

namespace Kv.PowerShell.Commands;

/// <summary>Base class of the cmdlets that change leases.</summary>
public abstract class LeaseSelectionCommandBase : KvConnectedCommandBase
{
    /// <summary>The ids of the leases, as numbers or as printed by etcdctl.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [IdTransformation(IdTransformationAttribute.OfLease, IsList = true)]
    [ArgumentCompleter(typeof(KvLeaseCompleter))]
    [AllowNull, AllowEmptyCollection]
    [NotEmpty]
    public long[] LeaseId { get; set; } = [];

    private protected override bool FollowsInput => true;

    private protected override void ProcessItem() => ForEach(LeaseId, Change);

    private protected abstract void Change(long id);

    private protected static string Target(long id) => $"lease {id:x16}";
}
