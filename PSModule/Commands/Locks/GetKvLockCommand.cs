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
    [NameTransformation]
    public string[] Name { get; set; } = [];

    /// <inheritdoc/>
    protected override void ProcessRecord() => ForEach(Name, name =>
    {
        var queue = Send((client, call) => client.ReadQueueAsync(name, call));
        if (queue.Rows.Length == 0 && name.Contains("*"))
        {
            WriteWarning($"No lock has the exact name '{name}'. The web console lists all locks.");
        }

        for (var at = 0; at < queue.Rows.Length; at++)
        {
            WriteObject(new KvLockClaim(name, queue.Rows[at], isHolder: at < queue.Holders.Length));
        }
    });
}
