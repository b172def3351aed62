using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Client;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Lists the clients that hold a lock or wait for it.</summary>
[Cmdlet(VerbsCommon.Get, "KvLock")]
[OutputType(typeof(KvLockClaim))]
public sealed class GetKvLockCommand : KvConnectedCommandBase
{
    /// <summary>The names of the locks. No wildcards.</summary>
    [Parameter(
        Mandatory = true, Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [ValidateNotNullOrEmpty]
    [ArgumentCompleter(typeof(KvLockCompleter))]
    [NameTransformation]
    public string[] Name { get; set; } = [];

    private protected override bool IsLookup => true;

    /// <inheritdoc/>
    protected override void ProcessRecord() => ForEach(Name, name =>
    {
        var queue = Send((client, call) => client.Queue(name).ReadAsync(call));
        if (queue.Entries.Count == 0 && name.Contains("*"))
        {
            WriteWarning($"No lock has the exact name '{name}'. The web console lists all locks.");
        }

        WarnOfBlocker(queue);
        foreach (var entry in queue.Entries)
        {
            WriteObject(new KvLockClaim(name, entry, queue.IsClaim(entry), queue.Holders.Contains(entry)));
        }
    });
}
