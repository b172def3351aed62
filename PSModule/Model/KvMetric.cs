using System.Collections.Generic;
using System.Globalization;
using System.Linq;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Model;

/// <summary>A metric from a node's /metrics.</summary>
public sealed class KvMetric
{
    internal KvMetric(string endpoint, string name, IReadOnlyDictionary<string, string> labels, double value)
    {
        Endpoint = endpoint;
        Name = name;
        Label = labels;
        Value = value;
    }

    /// <summary>The node that returned it.</summary>
    public string Endpoint { get; }

    /// <summary>The name of the metric.</summary>
    public string Name { get; }

    /// <summary>The labels by name.</summary>
    public IReadOnlyDictionary<string, string> Label { get; }

    /// <summary>The value of the metric.</summary>
    public double Value { get; }

    /// <summary>The labels as text, for example "type=unary, code=OK".</summary>
    public string LabelText => string.Join(", ", Label.Select(static l => $"{l.Key}={l.Value}"));

    /// <summary>The name with the labels in Prometheus format.</summary>
    public string Series => Label.Count == 0
        ? Name
        : $"{Name}{{{Printable.Line(string.Join(", ", Label.Select(static l => $"{l.Key}=\"{l.Value}\"")))}}}";

    /// <summary>The name and the value.</summary>
    public override string ToString() => $"{Name} {Value.ToString(CultureInfo.InvariantCulture)}";
}
