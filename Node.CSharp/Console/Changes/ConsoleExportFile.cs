using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using Kv.Client.Core.Changes;
using Kv.Client.Core.Host;
using Kv.Client.Core.Keys;
using Kv.Client.Core.Text;

namespace Kv.Node.Console.Changes;

/// <summary>The content of a file that a user wants to import.</summary>
/// <param name="Folder">Null if the file does not name its folder.</param>
internal sealed record ImportedFile(byte[]? Folder, IReadOnlyList<ExportRow> Rows);

/// <summary>The console's export files. Its errors are <see cref="ChangeException"/>.</summary>
internal sealed class ConsoleExportFile : ExportFormat
{
    private static readonly UTF8Encoding Strict = new(true, throwOnInvalidBytes: true);

    /// <summary>Also accepts UTF-16 with a byte order mark, as Windows PowerShell writes it.</summary>
    public ImportedFile Read(Stream content)
    {
        try
        {
            using var text = new StreamReader(content, Strict);
            return new(ReadHeader(text).Folder, ReadDistinctRows(text));
        }
        catch (DecoderFallbackException)
        {
            throw Invalid("This file is not text.");
        }
    }

    // The lines go into a file, and never into a page.
    protected override string Quote(string text) =>
        $"\"{JsonEncodedText.Encode(text, JavaScriptEncoder.UnsafeRelaxedJsonEscaping)}\"";

    protected override Dictionary<string, object?> Parse(string line)
    {
        try
        {
            using var document = JsonDocument.Parse(line);
            Dictionary<string, object?> fields = [];
            foreach (var field in document.RootElement.EnumerateObject())
            {
                fields[field.Name] = field.Value.ValueKind switch
                {
                    JsonValueKind.String => field.Value.GetString(),
                    JsonValueKind.Number when field.Value.TryGetInt64(out var number) => number,
                    _ => null,
                };
            }

            return fields;
        }
        catch (Exception problem) when (problem is JsonException or InvalidOperationException)
        {
            // The parser's message can quote a part of a secret.
            throw new FormatException("invalid JSON");
        }
    }

    protected override Exception NoExport() => Invalid(
        "This is not a file from this console or Export-KvKey. Import-KvKey also reads JSON, YAML, TOML, CSV "
        + "and .env files.");

    protected override Exception Damaged(long line, string reason) => Invalid($"Line {line}: {reason}.");

    private static ChangeException Invalid(string message) =>
        new(new(FailureKind.Invalid, RpcCode.InvalidArgument, message));

    private List<ExportRow> ReadDistinctRows(TextReader text)
    {
        List<ExportRow> rows = [];
        Dictionary<string, int> lines = [];
        foreach (var row in ReadRows(text))
        {
            var (name, line) = (KvText.Decode(row.Key), rows.Count + 2);
            if (!lines.TryAdd(name, line))
            {
                throw Damaged(line, $"the key is also on line {lines[name]}");
            }

            if (rows.Count == KeyChange.KeysMax)
            {
                throw Damaged(line, $"one revision takes at most {KeyChange.KeysMax} keys");
            }

            rows.Add(row);
        }

        return rows;
    }
}
