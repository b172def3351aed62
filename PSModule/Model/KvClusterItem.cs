using System;
using System.Collections;
using System.Collections.Generic;
using System.Linq;
using System.Runtime.CompilerServices;
using Kv.PowerShell.Values;

namespace Kv.PowerShell.Model;

/// <summary>An object that was read from a cluster. Cmdlets that change it do so in that cluster.</summary>
public abstract class KvClusterItem
{
    /// <summary>PowerShell converts an argument to the names or ids that its parameter takes, and the cmdlet
    /// sees only the result. This table leads from that instance back to the connections.</summary>
    private static readonly ConditionalWeakTable<object, KvConnection[]> Conversions = new();

    private protected KvClusterItem()
    {
    }

    /// <summary>The connection through which the object was read.</summary>
    internal KvConnection? Origin { get; private set; }

    /// <summary>Replaces the text of a key or a folder, for example by its path on a drive.</summary>
    internal Func<string>? Text { get; set; }

    /// <summary>The objects in this one's properties.</summary>
    private protected virtual IEnumerable<KvClusterItem?> Parts => [];

    /// <summary>Returns the origins of an object, an array of objects, or the result of their
    /// conversion.</summary>
    internal static IEnumerable<KvConnection> OriginsOf(object? argument) => KvValue.Plain(argument) switch
    {
        KvClusterItem { Origin: { } origin } => [origin],
        IReadOnlyCollection<object> items => items.SelectMany(OriginsOf),
        ArrayList items => items.Cast<object>().SelectMany(OriginsOf),
        { } other when Conversions.TryGetValue(other, out var origins) => origins,
        _ => [],
    };

    /// <summary>True if an argument stands for things in its own cluster. A script that mirrors a cluster
    /// uses the changes, differences and names of the source for the destination, so these may mean
    /// either.</summary>
    internal static bool IsDefinite(object? argument) => KvValue.Plain(argument) switch
    {
        null or string or KvChange or KvDifference or KvOperation => false,
        IReadOnlyCollection<object> items => items.Any(IsDefinite),
        var other => OriginsOf(other).Any(),
    };

    /// <summary>Records that a new instance stands for an argument.</summary>
    internal static T Converted<T>(object? argument, T result)
        where T : class
    {
        Conversions.Add(result, [.. OriginsOf(argument).Distinct()]);
        return result;
    }

    /// <summary>Returns a new instance of a name, which leads back to the connection.</summary>
    internal static string NameIn(KvConnection? origin, string name)
    {
        if (origin is null || name.Length == 0)
        {
            return name;
        }

        var instance = new string(name.ToCharArray());
        Conversions.Add(instance, [origin]);
        return instance;
    }

    /// <summary>Returns a copy that PowerShell converts to this name.</summary>
    internal KvClusterItem Named(string name)
    {
        var copy = (KvClusterItem)MemberwiseClone();
        copy.Text = () => AsName(name);
        return copy;
    }

    /// <summary>Sets the origin, unless the object has one.</summary>
    internal void SetOrigin(KvConnection? origin)
    {
        Origin ??= origin;
        foreach (var part in Parts)
        {
            part?.SetOrigin(origin);
        }
    }

    /// <summary>Returns the result for ToString, by which PowerShell converts the object to a name.</summary>
    private protected string AsName(string name) => NameIn(Origin, name);
}
