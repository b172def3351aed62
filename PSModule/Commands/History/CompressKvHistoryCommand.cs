using System.Management.Automation;
using Kv.PowerShell.Client.Json;

namespace Kv.PowerShell.Commands;

/// <summary>Compacts the history: deletes the states of keys before a revision.</summary>
[Cmdlet(VerbsData.Compress, "KvHistory", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High,
    DefaultParameterSetName = "Revision")]
[OutputType(typeof(void))]
public sealed class CompressKvHistoryCommand : KvConnectedCommandBase
{
    /// <summary>The oldest revision to keep.</summary>
    [Parameter(Mandatory = true, Position = 0, ParameterSetName = "Revision", ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [Alias("ModRevision")]
    [RevisionTransformation]
    [Within(1, long.MaxValue)]
    public long Revision { get; set; }

    /// <summary>The number of newest revisions to keep.</summary>
    [Parameter(Mandatory = true, ParameterSetName = "Keep", ValueFromPipelineByPropertyName = true)]
    [RevisionTransformation]
    [Within(0, long.MaxValue)]
    public long Keep { get; set; }

    /// <summary>Waits until the contacted member has deleted the history, not only until the cluster has agreed.</summary>
    [Parameter]
    public SwitchParameter Physical { get; set; }

    private protected override bool FollowsInput => true;

    private protected override void ProcessItem() => Try(Revision, () =>
    {
        var revision = ParameterSetName == "Keep" ? Send(static (client, call) => client.RevisionAsync(call)) - Keep : Revision;
        if (revision > 0 && ShouldProcess(System.FormattableString.Invariant($"history before revision {revision}"), "Compact"))
        {
            Send((client, call) => client.SendAsync(new CompactionRequest(revision, Physical), call));
        }
    });
}
