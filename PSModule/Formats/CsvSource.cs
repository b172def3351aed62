// A table with the columns Key (or Name) and Value, in any order and possibly with other columns, separated by the characters that
// Excel and Export-Csv use.

using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Text.RegularExpressions;
using Kv.PowerShell.Commands;
using Kv.PowerShell.Local;
using Sylvan.Data.Csv;

namespace Kv.Formats;

internal sealed class CsvSource(TextReader text, Action<string> warn)
{
    /// <summary>Exceeds the size limit of any server for one request.</summary>
    private const int RowMax = 64 * 1024 * 1024;

    private int _line;

    public void Read(EntrySink add)
    {
        if (Header() is not var (separator, names))
        {
            return;
        }

        var key = KeyColumn(names);
        var value = names.FindIndex(IsValue);
        var escaped = names.FindIndex(static name => name.Equals(FormulaEscape.Column, StringComparison.OrdinalIgnoreCase));
        var secret = names.FindIndex(static name => name == "IsSecret");
        if (names.Count > (escaped < 0 ? 2 : 3))
        {
            var others = string.Join(", ", names.Where((_, i) => i != key && i != value && i != escaped));
            warn(FormattableString.Invariant($"line {_line}: ignored the columns {others}; only {names[key]} and {names[value]} are used"));
        }

        using var rows = Open(text.ReadToEnd(), separator);
        while (Next(rows))
        {
            var start = ++_line;
            var fields = Fields(rows);
            _line += fields.Sum(static field => field.Count(static c => c == '\n'));
            if (fields.TrueForAll(static field => field.Length == 0))
            {
                continue;
            }

            if (fields.Count != names.Count)
            {
                throw PlainFormat.Damaged(start, $"expected {names.Count} fields, but found {fields.Count}");
            }

            // Export-Csv leaves the value of a secret empty.
            if (bool.TryParse(fields.ElementAtOrDefault(secret), out var isSecret) && isSecret
                && fields[value].Length == 0)
            {
                var problem = $"'{fields[key]}' is a secret, and the row lacks its text. Delete the row, and "
                    + "copy the secret with Get-KvSecret and Set-KvKey";
                throw PlainFormat.Damaged(start, problem);
            }

            var mark = fields.ElementAtOrDefault(escaped);
            var bytes = PlainFormat.Bytes(FormulaEscape.RemoveFromValue(fields[value], mark));
            add([FormulaEscape.RemoveFromKey(fields[key], mark)], EntryKind.Value, bytes, start);
        }
    }

    /// <summary>Finds the column names and their separator, after an optional title and lines for other programs. Returns null if
    /// the file is empty.</summary>
    private (char Separator, List<string> Names)? Header()
    {
        var title = 0;
        while (text.ReadLine() is { } line)
        {
            _line++;
            if (line.StartsWith("#TYPE ", StringComparison.Ordinal) || line.StartsWith("sep=", StringComparison.OrdinalIgnoreCase))
            {
                continue;
            }

            var headers = ",;\t|".Select(separator => (Separator: separator, Names: TryFields(line, separator) ?? [])).ToList();
            if (headers.Find(static header => KeyColumn(header.Names) >= 0) is { Names: { } names } found)
            {
                return names.Exists(IsValue) ? found : throw PlainFormat.Damaged(_line, "the columns Key and Value are missing");
            }

            var fields = headers.Max(static header => header.Names.Count(static name => name.Length > 0));
            if (fields > 1)
            {
                throw NoKey(_line);
            }

            title = title == 0 && fields == 1 ? _line : title;
        }

        return title == 0 ? null : throw NoKey(title);
    }

    private static InvalidDataException NoKey(int line) =>
        PlainFormat.Damaged(line, "the column Key is missing");

    /// <summary>Splits a line. Returns null if it is not valid with this separator.</summary>
    private static List<string>? TryFields(string line, char separator)
    {
        using var row = Open(line, separator);
        try
        {
            return row.Read() ? Fields(row).ConvertAll(static name => name.Trim()) : null;
        }
        catch (FormatException)
        {
            return null;
        }
    }

    /// <summary>Name counts only next to Value, because it could also be a title.</summary>
    private static int KeyColumn(List<string> names) => names.FindIndex(names.Exists(IsKey) || !names.Exists(IsValue) ? IsKey : IsName);

    private static bool IsName(string name) => name.Equals("name", StringComparison.OrdinalIgnoreCase);

    private static bool IsKey(string name) => name.Equals("key", StringComparison.OrdinalIgnoreCase);

    private static bool IsValue(string name) => name.Equals("value", StringComparison.OrdinalIgnoreCase);

    /// <summary>Removes the blanks around each field, since people often type them after commas.</summary>
    private static string Unpadded(string text, char separator) => Regex.Replace(
        text,
        $$"""[ \t-[{{separator}}]]*("(?>[^"]+|"")*")?[^{{separator}}\r\n]*""",
        static field => field.Value.Trim(' ', '\t'));

    private static CsvDataReader Open(string text, char separator) => CsvDataReader.Create(
        new StringReader(Unpadded(text, separator)),
        new CsvDataReaderOptions { HasHeaders = false, Delimiter = separator, Comment = '\0', MaxBufferSize = RowMax });

    private static List<string> Fields(CsvDataReader row) => [.. Enumerable.Range(0, row.RowFieldCount).Select(row.GetString)];

    private bool Next(CsvDataReader rows)
    {
        try
        {
            return rows.Read();
        }
        catch (FormatException exception)
        {
            throw PlainFormat.Damaged(_line + 1, exception.Message.TrimEnd('.'));
        }
    }
}
