using System;
using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;
using Kv.PowerShell.Values;

namespace Kv.PowerShell.Local;

/// <summary>Lets the name of a cluster stand for an open connection to it: the default one, or else the
/// newest.</summary>
public sealed class ConnectionNameAttribute : ArgumentTransformationAttribute
{
    /// <summary>True for a parameter that takes an array. A name then stands for all its
    /// connections.</summary>
    public bool IsList { get; set; }

    /// <inheritdoc/>
    public override object? Transform(EngineIntrinsics engineIntrinsics, object? inputData) =>
        KvValue.Plain(inputData) switch
        {
            "" => null,
            string name when IsList => Find(name),
            string name => Find(name).OrderBy(static open => open == KvSession.Current?.Default).Last(),
            object[] items => items
                .SelectMany(static item => KvValue.Plain(item) is string name ? Find(name) : new[] { item })
                .ToArray(),
            _ => inputData,
        };

    private static KvConnection[] Find(string name)
    {
        var found = (KvSession.Current?.Connections() ?? [])
            .Where(open => name.Equals(open.ClusterName, StringComparison.OrdinalIgnoreCase))
            .ToList();
        if (found.Count == 0)
        {
            throw Refusal(
                $"This runspace has no open connection to a cluster named '{name}'. Run Connect-KvCluster first.");
        }

        if (!found.TrueForAll(found[found.Count - 1].HasSameId))
        {
            throw Refusal(
                $"Several connected clusters are named '{name}'. Pass a connection from Get-KvConnection.");
        }

        return [.. found];
    }

    /// <summary>With this inner exception, PowerShell offers piped text to the other parameters.</summary>
    private static ArgumentTransformationMetadataException Refusal(string message) =>
        new(Printable.Text(message), new PSInvalidCastException());
}
