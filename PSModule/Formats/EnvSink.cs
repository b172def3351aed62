// Writes only the forms that Docker Compose and python-dotenv read alike, and that a shell does not execute.

using System;
using System.Collections.Generic;
using System.IO;
using System.Text.RegularExpressions;

namespace Kv.Formats;

internal static class EnvSink
{
    private static readonly Regex Plain = new(@"^[A-Za-z0-9_./:@%+,-]*\z");

    /// <summary>python-dotenv expands ${NAME} and halves \\ even within single quotes. A final backslash has
    /// no form: python-dotenv takes it for an escape of the quote, and a shell for one of the line
    /// break.</summary>
    private static readonly Regex UnfitForSingleQuotes = new(@"['\r\0]|\$\{|\\\\|\\\z");

    /// <summary>python-dotenv has no escape for $ and `.</summary>
    private static readonly Regex UnfitForDoubleQuotes = new(@"[$`\0]|\\\z");

    public static void Write(
        TextWriter text, IEnumerable<(string Key, byte[] Value)> rows, Func<string, string> variableOf)
    {
        foreach (var (key, value) in rows)
        {
            var name = variableOf(key);
            if (name != key)
            {
                text.WriteLine(EnvKeyNote.Of(name, key));
            }

            text.WriteLine($"{name}={Quoted(key, PlainFormat.Text(key, value))}");
        }
    }

    private static string Quoted(string key, string value)
    {
        if (Plain.IsMatch(value))
        {
            return value;
        }

        if (!UnfitForSingleQuotes.IsMatch(value))
        {
            return $"'{value}'";
        }

        if (!UnfitForDoubleQuotes.IsMatch(value))
        {
            return $"\"{value.Replace(@"\", @"\\").Replace("\"", "\\\"").Replace("\r", @"\r")}\"";
        }

        throw new InvalidDataException(
            $"programs that read .env files would misread a $, `, backslash or zero byte in the value of "
            + $"'{key}'; use another format");
    }
}
