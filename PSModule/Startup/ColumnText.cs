using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Management.Automation;
using System.Reflection;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Startup;

/// <summary>Computes the properties that Views/views.txt adds to the output types.</summary>
internal static class ColumnText
{
    private const string Green = "\u001b[32m";
    private const string Yellow = "\u001b[33m";
    private const string Red = "\u001b[31m";
    private const string Reset = "\u001b[0m";

    /// <summary>Windows PowerShell would keep colors in redirected output.</summary>
    private static readonly bool HasColors = typeof(PSObject).Assembly.GetName().Version >= new Version(7, 4);

    /// <summary>Green is for good states, yellow for transitional or degraded ones, and red for bad
    /// ones.</summary>
    private static readonly Dictionary<string, string> Colors = new()
    {
        ["Healthy"] = Green,
        ["Degraded"] = Yellow,
        ["Unhealthy"] = Red,
        ["Leader"] = Green,
        ["Learner"] = Yellow,
        ["Online"] = Green,
        ["NotStarted"] = Yellow,
        ["Joining"] = Yellow,
        ["NoLeader"] = Red,
        ["Unreachable"] = Red,
        ["Running"] = Green,
        ["Crashed"] = Red,
        ["Added"] = Green,
        ["Changed"] = Yellow,
        ["Removed"] = Red,
        ["Succeeded"] = Green,
        ["Overdue"] = Yellow,
        ["Missed"] = Red,
        ["Failed"] = Red,
        ["Interrupted"] = Red,
        ["NOSPACE"] = Red,
        ["CORRUPT"] = Red,
    };

    /// <summary>Formats a property as one line without control characters. Separates several items by
    /// commas.</summary>
    public static string Line(PSObject owner, string property) => Line(owner.Properties[property]?.Value);

    /// <summary>Returns a state or an alarm in its color, or unchanged if it has none.</summary>
    public static object? State(PSObject owner, string property)
    {
        var state = owner.Properties[property]?.Value;
        var text = $"{state}";
        return HasColors && Colors.TryGetValue(text, out var color) ? new ColoredText(text, color) : state;
    }

    /// <summary>Returns an array whose text is its items.</summary>
    public static PSObject Items(PSObject owner, string property) =>
        new ItemList((object[])Read(owner, property, BindingFlags.Public));

    public static object Internal(PSObject owner, string property) =>
        Read(owner, property, BindingFlags.NonPublic);

    /// <summary>Returns an object that ends the script when a view prints it. PowerShell would ignore an
    /// error of the property itself.</summary>
    public static PSObject Refusal(PSObject owner, string property) => new Unprintable(Line(owner, property));

    private static object Read(PSObject owner, string property, BindingFlags access) =>
        owner.BaseObject.GetType().GetProperty(property, access | BindingFlags.Instance)
            .GetValue(owner.BaseObject);

    private static string Line(object? value) => value switch
    {
        null => string.Empty,
        string text => Printable.Line(text),
        PSObject { BaseObject: IEnumerable wrapped } => Line(wrapped),
        IEnumerable items => string.Join(", ", items.Cast<object?>().Select(Line)),
        _ => Printable.Line(value.ToString()),
    };

    /// <summary>Only a table shows the color. A job or Export-Clixml stores the plain text.</summary>
    private sealed class ColoredText(string text, string color) : PSObject(text)
    {
        public override string ToString() => color + BaseObject + Reset;
    }

    /// <summary>A job or Export-Clixml stores the message.</summary>
    [SuppressMessage("Design", "CA1065", Justification = "A view prints any object this way.")]
    private sealed class Unprintable(string message) : PSObject(message)
    {
        public override string ToString() =>
            throw new RuntimeException((string)BaseObject) { WasThrownFromThrowStatement = true };
    }

    private sealed class ItemList(object[] items) : PSObject(items)
    {
        public override string ToString() => string.Join(", ", (object[])BaseObject);
    }
}
