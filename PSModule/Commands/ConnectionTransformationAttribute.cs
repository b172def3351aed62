using System;
using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Client;
using Kv.PowerShell.Local;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Commands;

/// <summary>Lets a status or a cluster stand for a connection to it. An open connection is preferred, because it has the login.</summary>
[AttributeUsage(AttributeTargets.Property | AttributeTargets.Field)]
public sealed class ConnectionTransformationAttribute : ArgumentTransformationAttribute
{
    /// <inheritdoc/>
    public override object? Transform(EngineIntrinsics engineIntrinsics, object? inputData) => KvValue.Plain(inputData) switch
    {
        KvClusterStatus { Source.IsOpen: true } status => status.Source,
        KvCluster { RootCredential: null } cluster when KvSession.Current?.Default is { IsOpen: true } open && open.Endpoint.Intersect(cluster.Endpoint).Any() => open,
        KvClusterStatus or KvCluster => ScriptBlock.Create("$args[0] | & $args[1] -NoDefault")
            .Invoke(inputData, new CmdletInfo("Connect-KvCluster", typeof(ConnectKvClusterCommand)))[0],
        _ => inputData,
    };
}
