using System;
using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Client;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;

namespace Kv.PowerShell.Local;

/// <summary>Lets the name of a cluster stand for an open connection to it: the default one, or else the
/// newest.</summary>
[AttributeUsage(AttributeTargets.Property | AttributeTargets.Field)]
public sealed class ConnectionNameAttribute : ArgumentTransformationAttribute
{
    /// <inheritdoc/>
    public override object? Transform(EngineIntrinsics engineIntrinsics, object? inputData) =>
        KvValue.Plain(inputData) switch
        {
            string name => Find(name),
            object[] items => Array.ConvertAll(items, item => Transform(engineIntrinsics, item)),
            _ => inputData,
        };

    private static KvConnection Find(string name)
    {
        var found = (KvSession.Current?.Connections() ?? [])
            .Where(open => name.Equals(open.ClusterName, StringComparison.OrdinalIgnoreCase))
            .ToList();
        if (found.Count == 0)
        {
            throw Refusal($"This runspace has no open connection to a cluster named '{name}'. Run Connect-KvCluster first.");
        }

        if (!found.TrueForAll(open => open.ClusterId == found[0].ClusterId))
        {
            throw Refusal($"Several connected clusters are named '{name}'. Pass a connection from Get-KvConnection.");
        }

        return found.Find(static open => open == KvSession.Current?.Default) ?? found[found.Count - 1];
    }

    /// <summary>With this inner exception, PowerShell offers piped text to the other parameters.</summary>
    private static ArgumentTransformationMetadataException Refusal(string message) =>
        new(Printable.Text(message), new PSInvalidCastException());
}
