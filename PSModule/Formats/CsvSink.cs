using System.Collections.Generic;
using System.IO;
using System.Linq;
using Kv.PowerShell.Commands;

namespace Kv.Formats;

internal static class CsvSink
{
    private static readonly char[] Special = [',', ';', '\t', '|', '"', '\n', ' ', '#'];

    public static void Write(TextWriter text, IEnumerable<(string Key, byte[] Value)> rows, bool escapesFormulas)
    {
        var hasFormula = escapesFormulas
            && rows.Any(static row => FormulaEscape.IsNeeded(row.Key) || FormulaEscape.IsNeeded(PlainFormat.Text(row.Key, row.Value)));
        text.WriteLine(hasFormula ? "Key,Value," + FormulaEscape.Column : "Key,Value");
        foreach (var (key, bytes) in rows)
        {
            var value = PlainFormat.Text(key, bytes);
            text.WriteLine(hasFormula
                ? $"{Field(key, FormulaEscape.Add(key))},{Field(key, FormulaEscape.Add(value))},{FormulaEscape.Mark(key, value)}"
                : $"{Field(key, key)},{Field(key, value)}");
        }
    }

    private static string Field(string key, string text)
    {
        if (text.Contains("\0"))
        {
            throw new InvalidDataException($"'{key}' contains a zero byte, which CSV files do not support");
        }

        if (text.Contains("\r"))
        {
            throw new InvalidDataException(
                $"'{key}' contains a carriage return, which an import of CSV would lose; use another "
                + "format, such as JSON");
        }

        return text.IndexOfAny(Special) >= 0 ? $"\"{text.Replace("\"", "\"\"")}\"" : text;
    }
}
