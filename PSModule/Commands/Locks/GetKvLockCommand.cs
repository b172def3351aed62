using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Calls;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Lists the clients that hold a lock or wait for it.</summary>
[Cmdlet(VerbsCommon.Get, "KvLock")]
[OutputType(typeof(KvLockClaim))]
public sealed class GetKvLockCommand : KvConnectedCommandBase
{
    /// <summary>The names of the locks. By default, all. A name that ends in * selects all locks with that
    /// beginning, unless a lock has exactly that name.</summary>
    [Parameter(Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [NotEmpty]
    [ArgumentCompleter(typeof(KvLockCompleter))]
    [NameTransformation]
    public string[]? Name { get; set; }

    private protected override bool IsLookup => true;

    private protected override void ProcessItem()
    {
        if (Name is null)
        {
            Try(null, () => WriteAll(""));
            return;
        }

        ForEach(Name, name =>
        {
            var isPattern = name.EndsWith("*", StringComparison.Ordinal);
            var queue = isPattern ? ReadIfAllowed(name) : Read(name);
            if (isPattern && queue is not { Entries.Count: > 0 })
            {
                WriteAll(name.Substring(0, name.Length - 1));
                return;
            }

            Write(name, queue!);
        });
    }

    private void WriteAll(string prefix)
    {
        var names = Send((client, call) => LockSearch.FindAsync(client, prefix, call));
        foreach (var name in names.Where(one => one.StartsWith(prefix, StringComparison.Ordinal)))
        {
            if (ReadIfAllowed(name) is { } queue && queue.Entries.Any(queue.IsClaim))
            {
                Write(name, queue);
            }
        }
    }

    private LockState Read(string name) => Send((client, call) => client.Queue(name).ReadAsync(call));

    private LockState? ReadIfAllowed(string name)
    {
        try
        {
            return Read(name);
        }
        catch (KvException denied) when (denied.ErrorId == KvErrorId.PermissionDenied)
        {
            return null;
        }
    }

    private void Write(string name, LockState queue)
    {
        this.WarnOfBlocker(queue);
        foreach (var entry in queue.Entries)
        {
            WriteObject(new KvLockClaim(name, entry, queue.IsClaim(entry), queue.Holders.Contains(entry)));
        }
    }
}
