// Converts JSON text to PowerShell objects and back, with the same results as ConvertFrom-Json and ConvertTo-Json, which some
// hosts lack. An object whose names PowerShell cannot represent as properties becomes a dictionary.

using System;
using System.Collections;
using System.Collections.Generic;
using System.Collections.Specialized;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Management.Automation;
using System.Numerics;
using System.Security;
using System.Text.RegularExpressions;
using Kv.PowerShell.Errors;
using Newtonsoft.Json;
using Newtonsoft.Json.Linq;

namespace Kv.PowerShell.Values;

internal static class JsonObjects
{
    private const int ReadDepth = 256;

    private static readonly Regex Number = new(@"^-?(0|[1-9][0-9]*)(\.[0-9]+)?([eE][+-]?[0-9]+)?\z", RegexOptions.CultureInvariant);

    /// <summary>Parses a JSON value. Dates remain strings.</summary>
    /// <exception cref="JsonException">The text is not a single JSON value.</exception>
    public static object? Parse(string text)
    {
        // PowerShell's text for a boolean is True or False, and stored values have that spelling.
        if (bool.TryParse(text, out var flag))
        {
            return flag;
        }

        using var reader = new JsonTextReader(new StringReader(text))
        {
            DateParseHandling = DateParseHandling.None,
            MaxDepth = ReadDepth,
        };
        var token = JToken.ReadFrom(reader);
        while (reader.Read())
        {
            if (reader.TokenType != JsonToken.Comment)
            {
                throw new JsonReaderException("There is text after the end of the JSON value.");
            }
        }

        return ToObject(token);
    }

    /// <summary>Formats a value as compact JSON with at most <paramref name="depth"/> levels.</summary>
    /// <exception cref="KvValueException">The value is nested deeper.</exception>
    public static string Format(object? value, int depth) => ToToken(value, depth).ToString(Formatting.None);

    /// <summary>Gives the numbers that a change has kept their original digits, of which a double has only
    /// 17.</summary>
    public static string KeepNumbers(string original, string changed)
    {
        const string Tokens = """
            "(?>[^"\\]+|\\.)*"|(?<number>-?[0-9]+[.eE][0-9eE+-]+)
            """;
        var literals = Regex.Matches(original, Tokens).Cast<Match>()
            .Select(static token => token.Groups["number"].Value)
            .Where(static text => Number.IsMatch(text))
            .GroupBy(static text => Format(Parse(text), depth: 0))
            .ToDictionary(static same => same.Key, static same => new Queue<string>(same));
        return Regex.Replace(changed, Tokens, token =>
            literals.TryGetValue(token.Value, out var left) && left.Count > 0 ? left.Dequeue() : token.Value);
    }

    private static object? ToObject(JToken token)
    {
        switch (token)
        {
            case JObject source when NeedsDictionary(source):
                var entries = new OrderedDictionary(StringComparer.Ordinal);
                foreach (var property in source.Properties())
                {
                    entries.Add(property.Name, ToObject(property.Value));
                }

                return entries;
            case JObject source:
                var result = new PSObject();
                foreach (var property in source.Properties())
                {
                    result.Properties.Add(new PSNoteProperty(property.Name, ToObject(property.Value)));
                }

                return result;
            case JArray items:
                return items.Select(ToObject).ToArray();
            default:
                return ((JValue)token).Value;
        }
    }

    /// <summary>PowerShell objects cannot have an empty property name, or two names that differ only in case.</summary>
    private static bool NeedsDictionary(JObject source) =>
        source.ContainsKey(string.Empty)
        || source.Properties().Select(static property => property.Name).Distinct(StringComparer.OrdinalIgnoreCase).Count() < source.Count;

    private static JToken ToToken(object? value, int depth)
    {
        // JSON has no .5, but 0.5 is closer to it than a string.
        if (NumberLiteral.Typed(value) is { } typed && !(typed[0] == '.' && Number.IsMatch("0" + typed)))
        {
            return Number.IsMatch(typed) ? new JRaw(typed) : new JValue(typed);
        }

        var plain = KvValue.Plain(value);
        return (JToken?)Plain(plain) ?? Structured(plain!, depth);
    }

    private static JValue? Plain(object? value) => value switch
    {
        null => JValue.CreateNull(),
        bool flag => new JValue(flag),
        SwitchParameter flag => new JValue(flag.IsPresent),
        Enum member => new JValue(member.ToString()),
        byte or sbyte or short or ushort or int or uint or long =>
            new JValue(Convert.ToInt64(value, CultureInfo.InvariantCulture)),
        ulong or BigInteger or float or double or decimal => new JValue(value),
        byte[] bytes => new JValue(Convert.ToBase64String(bytes)),
        SecureString or PSCredential => throw KvValue.Secret(),
        IHiddenValue hidden => throw hidden.Refusal(),
        _ when KvValue.Text(value) is { } text => new JValue(text),
        _ => null,
    };

    private static JContainer Structured(object value, int depth)
    {
        if (depth <= 0)
        {
            throw new KvValueException(KvErrorId.ValueTooDeep, ErrorCategory.LimitsExceeded, "The value is nested too deeply.")
            {
                RecommendedAction = "Allow more levels with Set-KvKey -Depth, or store the text of ConvertTo-Json -Depth.",
            };
        }

        switch (value)
        {
            case IDictionary entries:
                var result = new JObject();
                foreach (DictionaryEntry entry in entries)
                {
                    var name = LanguagePrimitives.ConvertTo<string>(entry.Key);
                    if (result.ContainsKey(name))
                    {
                        throw new KvValueException(KvErrorId.ValueNotText, ErrorCategory.InvalidData, $"The value has two entries that would both have the JSON name '{name}'.");
                    }

                    result[name] = ToToken(entry.Value, depth - 1);
                }

                return result;
            case IEnumerable items:
                return new JArray(items.Cast<object?>().Select(item => ToToken(item, depth - 1)));
            default:
                return Properties(PSObject.AsPSObject(value), depth);
        }
    }

    private static JObject Properties(PSObject value, int depth) => new(
        from property in value.Properties
        where property.IsGettable
        select new JProperty(property.Name, ToToken(property.Value, depth - 1)));
}
