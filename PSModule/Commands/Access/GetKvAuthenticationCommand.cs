using System.Management.Automation;
using Kv.PowerShell.Calls;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Gets whether authentication is enabled.</summary>
[Cmdlet(VerbsCommon.Get, "KvAuthentication")]
[OutputType(typeof(KvAuthentication))]
public sealed class GetKvAuthenticationCommand : KvClusterCommandBase
{
    private protected override void Act() =>
        WriteObject(new KvAuthentication(Send(static (client, call) => client.AuthStatusAsync(call))));
}
