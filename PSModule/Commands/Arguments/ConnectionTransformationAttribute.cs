using System;
using System.Linq;
using System.Management.Automation;
using System.Runtime.CompilerServices;
using Kv.PowerShell.Local;
using Kv.PowerShell.Model;
using Kv.PowerShell.Values;

namespace Kv.PowerShell.Commands;

/// <summary>Lets a status or a cluster stand for a connection to it. An open connection is preferred, because it has the login.</summary>
public sealed class ConnectionTransformationAttribute : ArgumentTransformationAttribute
{
    /// <summary>The statement that opens a connection. Connect-KvCluster recognizes it.</summary>
    internal const string ImplicitConnect = "$args[0] | & $args[1] -NoDefault";

    private static readonly ConditionalWeakTable<object, KvConnection> Opened = new();

    /// <inheritdoc/>
    public override object? Transform(EngineIntrinsics engineIntrinsics, object? inputData) => KvValue.Plain(inputData) switch
    {
        KvClusterStatus { Source.IsOpen: true } status => status.Source,
        KvCluster { RootCredential: null } cluster when KvSession.Current?.Default is { IsOpen: true } open && open.Endpoint.Intersect(cluster.Endpoint).Any() => open,
        KvClusterStatus or KvCluster => Connect(KvValue.Plain(inputData)!),
        _ => inputData,
    };

    private static KvConnection Connect(object cluster)
    {
        if (Opened.TryGetValue(cluster, out var earlier) && !earlier.IsOpen)
        {
            Opened.Remove(cluster);
        }

        return Opened.GetValue(cluster, static item => (KvConnection)ScriptBlock.Create(ImplicitConnect)
            .Invoke(item, new CmdletInfo("Connect-KvCluster", typeof(ConnectKvClusterCommand)))[0].BaseObject);
    }
}
