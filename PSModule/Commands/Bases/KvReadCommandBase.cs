using System.Management.Automation;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Base class of the cmdlets that read a cluster's members, users, snapshot and so on. They accept names or connections from the pipeline.</summary>
public abstract class KvReadCommandBase : KvConnectedCommandBase
{
    private protected const string ByName = "Name";
    private protected const string ByConnection = "GivenConnection";

    /// <summary>A connection from the pipeline.</summary>
    [Parameter(ParameterSetName = ByConnection, Mandatory = true, ValueFromPipeline = true)]
    [AllowNull]
    [NotEmpty]
    [ConnectionTransformation]
    public KvConnection? GivenConnection { get; set; }

    private protected override bool AwaitsConnection => MyInvocation.ExpectingInput || GivenConnection is not null;

    private protected override void ProcessItem()
    {
        if (!FollowsInput)
        {
            Use(GivenConnection);
        }

        Read();
    }

    private protected abstract void Read();
}
