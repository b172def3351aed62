using System.Management.Automation;
using Kv.PowerShell.Local;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Base class of the cmdlets for a whole cluster. They accept connections from the
/// pipeline.</summary>
public abstract class KvClusterCommandBase : KvConnectedCommandBase
{
    /// <summary>The connection to use, or the name of its cluster. By default, that of the
    /// runspace.</summary>
    [Parameter(ValueFromPipeline = true)]
    [NotUnset]
    [ConnectionTransformation]
    [ConnectionName]
    public override KvConnection? Connection { get; set; }

    /// <summary>Does nothing, since a piped connection is not bound yet.</summary>
    private protected override void BeginCommand()
    {
    }

    private protected override void ProcessItem()
    {
        Use();
        Try(Used, Act);
    }

    private protected abstract void Act();
}
