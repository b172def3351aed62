using System.Collections.Generic;
using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Emits the current leader, and the new one after each change.</summary>
[Cmdlet(VerbsCommon.Watch, "KvElection")]
[OutputType(typeof(KvLeader), typeof(Job))]
public sealed class WatchKvElectionCommand : KvStreamingCommandBase
{
    private int _emitted;

    /// <summary>The name of the election.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipelineByPropertyName = true)]
    [AllowNull, AllowEmptyString]
    [NotEmpty]
    [ArgumentCompleter(typeof(KvLockCompleter))]
    [KeyTransformation]
    public string Name { get; set; } = string.Empty;

    /// <summary>Ends after this number of objects.</summary>
    [Parameter]
    [Within(1, int.MaxValue)]
    public int First { get; set; }

    private protected override void Take() => Try(Name, () =>
    {
        var queue = Used.Client.Queue(Name);
        var leaders = Produce(
            call => new LeaderWatch(queue, call, OutageLimit),
            async (watch, _) => (await watch.NextAsync().ConfigureAwait(false)).Key is { } key ? [key] : []);
        Pump([leaders], key =>
        {
            WriteObject(new KvLeader(Name, LockQueue.EntryOf((KeyValue)key)));
            return ++_emitted < First || First == 0;
        });
    });
}
