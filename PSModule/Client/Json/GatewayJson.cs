// The module's only JSON serializer. It omits defaults and null, and writes 64-bit integers as strings and bytes as base64.

using System;
using System.Globalization;
using System.IO;
using System.Text;
using Kv.PowerShell.Errors;
using Newtonsoft.Json;

namespace Kv.PowerShell.Client.Json;

internal static class GatewayJson
{
    private static readonly UTF8Encoding Utf8 = new(false);
    private static readonly JsonSerializer Serializer = new()
    {
        NullValueHandling = NullValueHandling.Ignore,
        DefaultValueHandling = DefaultValueHandling.Ignore,
        // The default header is shared.
        ObjectCreationHandling = ObjectCreationHandling.Replace,
        ContractResolver = new GatewayNames(),
        Converters = { new Int64TextConverter() },
    };

    public static byte[] Write(object body)
    {
        using var bytes = new MemoryStream(256);
        using (var writer = new JsonTextWriter(new StreamWriter(bytes, Utf8, 256, leaveOpen: true)))
        {
            Serializer.Serialize(writer, body);
        }

        return bytes.ToArray();
    }

    /// <exception cref="JsonException">The text is not valid JSON for a <typeparamref name="T"/>.</exception>
    public static T Read<T>(TextReader text)
        where T : class
    {
        using var reader = new JsonTextReader(text) { DateParseHandling = DateParseHandling.None, CloseInput = false };
        try
        {
            return Serializer.Deserialize<T>(reader) ?? throw new JsonSerializationException("The response is empty.");
        }
        catch (FormatException exception)
        {
            throw new JsonSerializationException(exception.Message, exception);
        }
    }

    /// <exception cref="KvProtocolException">The response is not valid.</exception>
    public static T ReadResponse<T>(TextReader text, KvEndpoint endpoint, string path)
        where T : class
    {
        try
        {
            return Read<T>(text);
        }
        catch (JsonException exception)
        {
            var message = $"{endpoint.Text} returned an invalid response for {path}: {exception.Message}";
            throw new KvProtocolException(message, exception) { Endpoint = endpoint.Text };
        }
    }
}

/// <summary>The gateway sends 64-bit integers as decimal strings, because many readers lose digits of JSON numbers above 2^53.
/// The serializer reads both forms by itself.</summary>
internal sealed class Int64TextConverter : JsonConverter
{
    public override bool CanRead => false;

    public override bool CanConvert(Type objectType) =>
        objectType == typeof(long) || objectType == typeof(ulong) || objectType == typeof(long?);

    public override void WriteJson(JsonWriter writer, object? value, JsonSerializer serializer) =>
        writer.WriteValue(Convert.ToString(value, CultureInfo.InvariantCulture));

    public override object? ReadJson(
        JsonReader reader, Type objectType, object? existingValue, JsonSerializer serializer) =>
        throw new NotSupportedException();
}
