using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Management.Automation;
using Kv.PowerShell.Errors;
using Newtonsoft.Json;
using Newtonsoft.Json.Linq;

namespace Kv.PowerShell.Commands;

/// <summary>A file of Export-KvKey. Its errors are <see cref="KvValueException"/>.</summary>
internal sealed class ExportFile(string path) : ExportFormat
{
    /// <summary>True if a file begins like one from Export-KvKey, regardless of its name.</summary>
    public static bool IsOne(string path)
    {
        using var text = new StreamReader(path);
        var start = new char[Start.Length];
        return text.ReadBlock(start, 0, start.Length) == start.Length && new string(start) == Start;
    }

    protected override string Quote(string text) => JsonConvert.ToString(text);

    protected override Dictionary<string, object?> Parse(string line)
    {
        try
        {
            // Strings that look like dates must remain strings.
            using var reader =
                new JsonTextReader(new StringReader(line)) { DateParseHandling = DateParseHandling.None };
            return JObject.Load(reader).Properties()
                .ToDictionary(field => field.Name, field => (field.Value as JValue)?.Value);
        }
        catch (JsonException exception)
        {
            throw new FormatException(exception.Message, exception);
        }
    }

    protected override Exception NoExport() => Invalid(
        1, "the file is not from Export-KvKey, or has a newer version",
        "If it is a JSON, YAML, TOML, .psd1, CSV or .env file, specify -Format.");

    protected override Exception Damaged(long line, string reason) => Invalid(line, reason, advice: null);

    private KvValueException Invalid(long line, string reason, string? advice) => new(
        KvErrorId.ExportInvalid, ErrorCategory.InvalidData,
        FormattableString.Invariant($"{path}, line {line}: {reason}."))
    {
        RecommendedAction = advice,
    };
}
