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
        var defaults = LoadDefaults();
        return Describe(options, FlagTable.Rows.Where(row => FlagValue.Show(row.Read(options)) != FlagValue.Show(row.Read(defaults))));
    }

    /// <summary>Returns all settings that have an effect.</summary>
    public static IEnumerable<(OptionFlag Flag, string Value, string Default)> List(NodeOptions options)
    {
        var defaults = LoadDefaults();
        return FlagTable.Rows.Where(IsShown)
            .Select(row => (row, Show(row, row.Read(options)), Show(row, row.Read(defaults))));
    }

    internal static string Describe(NodeOptions options, IEnumerable<OptionFlag> rows)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(buffer, WriterOptions))
        {
            json.WriteStartObject();
            foreach (var row in rows.Where(IsShown))
            {
                WriteValue(json, row, row.Read(options));
            }

            json.WriteEndObject();
        }

        return Encoding.UTF8.GetString(buffer.WrittenSpan);
    }

    private static NodeOptions LoadDefaults() =>
        OptionsLoader.Load([], new Dictionary<string, string>()).Options;

    private static bool IsShown(OptionFlag row) => row.HasEffect && row.Kind != FlagKind.Control;

    private static string Show(OptionFlag row, object value) =>
        row.IsSecret && value is not "" ? Mask : UrlCredentials.Hide(FlagValue.Show(value));

    private static void WriteValue(Utf8JsonWriter json, OptionFlag row, object value)
    {
        switch (value)
        {
            case bool flag when !row.IsSecret:
                json.WriteBoolean(row.Name, flag);
                break;
            case long number when !row.IsSecret:
                json.WriteNumber(row.Name, number);
                break;
            default:
                json.WriteString(row.Name, Show(row, value));
                break;
        }
    }
}
