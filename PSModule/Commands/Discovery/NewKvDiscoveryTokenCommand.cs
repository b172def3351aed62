using System;
using System.Management.Automation;
using Kv.PowerShell.Client;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Creates a discovery token on a node.</summary>
[Cmdlet(VerbsCommon.New, "KvDiscoveryToken", SupportsShouldProcess = true)]
[OutputType(typeof(KvDiscoveryToken))]
public sealed class NewKvDiscoveryTokenCommand : RegistryCommandBase
{
    /// <summary>The number of initial members of the cluster.</summary>
    [Parameter(Position = 0, ValueFromPipelineByPropertyName = true)]
    [Alias("Count")]
    [Within(1, 1000)]
    public int Size { get; set; } = 3;

    /// <summary>The host:port or URL of the node that stores the token. By default, the endpoint of the default connection,
    /// otherwise http://127.0.0.1:2379.</summary>
    [Parameter(Position = 1, ValueFromPipelineByPropertyName = true)]
    [Alias("ClientUrl", "Endpoint")]
    [NotEmpty]
    public string? Registry { get; set; }

    private protected override void ProcessItem() => Try(Registry, () =>
    {
        var registry = Registry is null ? DefaultRegistry : KvEndpoint.Parse(Registry).Uri;
        if (ShouldProcess(registry.AbsoluteUri, FormattableString.Invariant($"Create a token for {Size} members")))
        {
            WriteObject(NewToken(registry, Size));
        }
    });
}
