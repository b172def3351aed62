using System.Management.Automation;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Gets the leader of an election.</summary>
[Cmdlet(VerbsCommon.Get, "KvElection")]
[OutputType(typeof(KvLeader))]
public sealed class GetKvElectionCommand : KvConnectedCommandBase
{
    /// <summary>The names of the elections.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [AllowNull, AllowEmptyString, AllowEmptyCollection]
    [NotEmpty]
    [ArgumentCompleter(typeof(KvLockCompleter))]
    [NameTransformation]
    public string[] Name { get; set; } = [];

    private protected override bool IsLookup => true;

    private protected override void ProcessItem() => ForEach(Name, name =>
    {
        var keys = Used.Client.Queue(name);
        var queue = keys.StateOf(Send((_, call) => keys.ReadFirstAsync(call)) is { } first ? [first] : []);
        this.WarnOfBlocker(queue);
        if (queue.Holders.Count == 0)
        {
            var text = Printable.Line($"The election '{name}' has no leader. {queue.DescribeWait()}".Trim());
            throw new KvNotFoundException(KvErrorId.ElectionNotFound, text)
            {
                Endpoint = Used.CurrentEndpoint,
            };
        }

        WriteObject(new KvLeader(name, queue.Holders[0]));
    });
}
