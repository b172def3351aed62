using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Calls;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Gets leases.</summary>
[Cmdlet(VerbsCommon.Get, "KvLease", DefaultParameterSetName = ByName)]
[OutputType(typeof(KvLease))]
public sealed class GetKvLeaseCommand : KvReadCommandBase
{
    /// <summary>The ids of the leases. By default, all leases.</summary>
    [Parameter(ParameterSetName = ByConnection, Position = 0)]
    [Parameter(ParameterSetName = ByName, Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [IdTransformation(IdTransformationAttribute.OfLease, IsList = true)]
    [NotUnset]
    [ArgumentCompleter(typeof(KvLeaseCompleter))]
    public long[]? LeaseId { get; set; }

    /// <summary>Includes the keys attached to each lease.</summary>
    [Parameter]
    public SwitchParameter IncludeKey { get; set; }

    private protected override bool IsLookup => true;

    private protected override bool FollowsInput => GivenConnection is null;

    private protected override void Read()
    {
        foreach (var id in LeaseId ?? All())
        {
            try
            {
                WriteObject(new KvLease(Send((client, call) => client.LeaseTimeToLiveAsync(id, IncludeKey, call))));
            }
            catch (KvNotFoundException) when (LeaseId is null)
            {
                // The lease ended after it was listed.
            }
            catch (KvException failure)
            {
                Report(failure, id);
            }
        }
    }

    private IEnumerable<long> All() =>
        EndOnFailure(Used, () => Send(LeaseRequests.LeaseListAsync)).Leases.Select(static lease => lease.Id);
}
