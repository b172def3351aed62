// The file of Export-KvKey and of the console, with one JSON object per line. The first line identifies the
// format and the revision of the keys. The last line contains their number, to detect truncated files. Each
// line in between is a key: text as "key" and "value", and other bytes as Base64 in "keyBytes" and
// "valueBytes". A secret has "secret" or "secretBytes" and "type" instead of a value, so that a reader
// without secrets refuses the file instead of storing a plain value.

using System.Text;
using Kv.Client.Core.Text;
using Fields = System.Collections.Generic.Dictionary<string, object?>;

namespace Kv.Client.Core.Keys;

/// <param name="SecretType">Null for a plain value.</param>
internal sealed record ExportRow(byte[] Key, byte[] Value, string? SecretType);

/// <summary>Writes and reads the lines of one file. The module and the node have different JSON libraries
/// and errors, so each supplies those.</summary>
internal abstract class ExportFormat
{
    /// <summary>The beginning of every file.</summary>
    public const string Start = $"{{\"format\":\"{Name}\"";

    private const string Name = "kv-export";
    private const long Version = 1;

    private static readonly UTF8Encoding Strict = new(false, true);

    public static string Footer(long count) => FormattableString.Invariant($"{{\"count\":{count}}}");

    /// <param name="folder">The exported prefix, which only the console records.</param>
    public string Header(long revision, byte[]? folder = null)
    {
        var last = folder is null ? "" : $",{Field("folder", folder)}";
        return FormattableString.Invariant($"{Start},\"version\":{Version},\"revision\":{revision}{last}}}");
    }

    public string Line(ExportRow row) => row.SecretType is { } type
        ? $"{{{Field("key", row.Key)},{Field("secret", row.Value)},\"type\":{Quote(type)}}}"
        : $"{{{Field("key", row.Key)},{Field("value", row.Value)}}}";

    /// <summary>Reads the first line. The folder is null if the file does not name it.</summary>
    public (long Revision, byte[]? Folder) ReadHeader(TextReader text)
    {
        var header = ReadLine(text, 1);
        if (Find(header, "format") is not Name || Find(header, "version") is not Version)
        {
            throw NoExport();
        }

        var folder = Has(header, "folder") ? Bytes(header, "folder", 1) : null;
        return (Find(header, "revision") as long? ?? 0, folder);
    }

    /// <summary>Reads the keys, and fails at the end unless the last line confirms their number.</summary>
    public IEnumerable<ExportRow> ReadRows(TextReader text)
    {
        for (long count = 0, line = 2; ; count++, line++)
        {
            var item = ReadLine(text, line);
            if (item.TryGetValue("count", out var stated))
            {
                if (stated as long? != count || text.ReadToEnd().Trim().Length > 0)
                {
                    throw Damaged(line, "the file does not have the stated number of keys");
                }

                yield break;
            }

            var key = Bytes(item, "key", line);
            yield return Has(item, "secret")
                ? new(key, Bytes(item, "secret", line), KvText.Decode(Bytes(item, "type", line)))
                : new(key, Bytes(item, "value", line), null);
        }
    }

    /// <summary>Returns a text as a JSON string, with its quotes.</summary>
    protected abstract string Quote(string text);

    /// <summary>Returns the fields of a JSON object: strings, whole numbers as long, and anything else as
    /// another type or null.</summary>
    /// <exception cref="FormatException">The line is not a JSON object.</exception>
    protected abstract Fields Parse(string line);

    /// <summary>Returns the error for a file of another format, or of a newer version.</summary>
    protected abstract Exception NoExport();

    protected abstract Exception Damaged(long line, string reason);

    private static object? Find(Fields item, string name) =>
        item.TryGetValue(name, out var value) ? value : null;

    private static bool Has(Fields item, string name) =>
        item.ContainsKey(name) || item.ContainsKey(name + "Bytes");

    private string Field(string name, byte[] bytes)
    {
        var text = KvText.Decode(bytes);
        return KvText.IsText(text)
            ? $"\"{name}\":{Quote(text)}"
            : $"\"{name}Bytes\":\"{Convert.ToBase64String(bytes)}\"";
    }

    private Fields ReadLine(TextReader text, long number)
    {
        var line = text.ReadLine() ?? throw Damaged(number, "the file is truncated");
        try
        {
            return Parse(line);
        }
        catch (FormatException problem)
        {
            throw number == 1 ? NoExport() : Damaged(number, problem.Message.TrimEnd('.'));
        }
    }

    private byte[] Bytes(Fields item, string name, long line)
    {
        try
        {
            if (Find(item, name) is string text)
            {
                return Strict.GetBytes(text);
            }

            return Find(item, name + "Bytes") is string base64
                ? Convert.FromBase64String(base64)
                : throw Damaged(line, $"{name} is missing");
        }
        catch (Exception problem) when (problem is FormatException or EncoderFallbackException)
        {
            throw Damaged(line, problem.Message.TrimEnd('.'));
        }
    }
}
