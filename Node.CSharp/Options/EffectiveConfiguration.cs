using System.Buffers;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;

namespace Kv.Node.Options;

/// <summary>Formats settings as one line of JSON for the startup log. Masks secrets, which are marked in the flag
/// table.</summary>
internal static class EffectiveConfiguration
{
    private const string Mask = "***";

    private static readonly JsonWriterOptions WriterOptions = new()
    {
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    /// <summary>Formats all settings as a JSON object with flag names as keys.</summary>
    public static string Describe(NodeOptions options) => Describe(options, FlagTable.Rows);

    /// <summary>Formats only settings that differ from their defaults.</summary>
    public static string DescribeChanges(NodeOptions options)
    {
        var defaults = OptionsLoader.Load([], new Dictionary<string, string>()).Options;
        return Describe(options, FlagTable.Rows.Where(row => FlagValue.Show(row.Read(options)) != FlagValue.Show(row.Read(defaults))));
    }

    internal static string Describe(NodeOptions options, IEnumerable<OptionFlag> rows)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(buffer, WriterOptions))
        {
            json.WriteStartObject();
            foreach (var row in rows.Where(row => row.Kind is not (FlagKind.Control or FlagKind.Legacy) && row.NoEffect is null))
            {
                WriteValue(json, row, row.Read(options));
            }

            json.WriteEndObject();
        }

        return Encoding.UTF8.GetString(buffer.WrittenSpan);
    }

    private static void WriteValue(Utf8JsonWriter json, OptionFlag row, object value)
    {
        switch (value)
        {
            case "":
                json.WriteString(row.Name, "");
                break;
            case var _ when row.IsSecret:
                json.WriteString(row.Name, Mask);
                break;
            case bool flag:
                json.WriteBoolean(row.Name, flag);
                break;
            case long number:
                json.WriteNumber(row.Name, number);
                break;
            default:
                json.WriteString(row.Name, UrlCredentials.Hide(FlagValue.Show(value)));
                break;
        }
    }
}
