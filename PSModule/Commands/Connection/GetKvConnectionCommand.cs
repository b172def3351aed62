using System.Management.Automation;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Lists open connections.</summary>
[Cmdlet(VerbsCommon.Get, "KvConnection")]
[OutputType(typeof(KvConnection))]
public sealed class GetKvConnectionCommand : KvCommandBase
{
    /// <summary>Returns only the connections with these ids.</summary>
    [Parameter(Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [NotEmpty]
    public int[]? Id { get; set; }

    /// <summary>Returns only the default connection.</summary>
    [Parameter]
    public SwitchParameter Default { get; set; }

    private protected override void ProcessItem()
    {
        if (!Default && Id is null)
        {
            Session.DropUnused();
        }

        foreach (var connection in Session.Connections())
        {
            if ((Id is null || System.Array.IndexOf(Id, connection.Id) >= 0)
                && (!Default || ReferenceEquals(connection, Session.Default)))
            {
                WriteObject(connection);
            }
        }
    }
}
