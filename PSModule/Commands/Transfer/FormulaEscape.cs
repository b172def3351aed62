// Spreadsheets evaluate CSV fields that look like formulas, even in quotes; a leading apostrophe keeps them text. Keys and values
// can also begin with an apostrophe of their own, so a third column names the fields of each row that received one.

using System;
using System.Text.RegularExpressions;

namespace Kv.PowerShell.Commands;

internal static class FormulaEscape
{
    public const string Column = "Escaped";

    private static readonly Regex Formula = new(
        @"^(?![+-]([0-9]+(\.[0-9]*)?|\.[0-9]+)([eE][+-]?[0-9]+)?\z)\s*[=+@-]", RegexOptions.CultureInvariant);

    public static bool IsNeeded(string text) => Formula.IsMatch(text);

    public static string Add(string text) => IsNeeded(text) ? "'" + text : text;

    /// <summary>The content of the third column.</summary>
    public static string Mark(string key, string value) => (IsNeeded(key), IsNeeded(value)) switch
    {
        (true, true) => "Both",
        (true, false) => "Key",
        (false, true) => "Value",
        _ => string.Empty,
    };

    public static string RemoveFromKey(string key, string? mark) => mark is "Key" or "Both" ? Remove(key) : key;

    public static string RemoveFromValue(string value, string? mark) => mark is "Value" or "Both" ? Remove(value) : value;

    /// <summary>A field that was edited in a spreadsheet may have lost its apostrophe.</summary>
    private static string Remove(string text) => text.StartsWith("'", StringComparison.Ordinal) ? text.Substring(1) : text;
}
