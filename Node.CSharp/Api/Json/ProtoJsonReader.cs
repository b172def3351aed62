using System.Buffers;
using System.Buffers.Text;
using System.Collections;
using System.Collections.Concurrent;
using System.Globalization;
using System.Numerics;
using System.Text.Json;
using Google.Protobuf;
using Google.Protobuf.Reflection;

namespace Kv.Node.Api.Json;

/// <summary>Reads protobuf messages from JSON, as leniently as etcd's gateway. Field names can be in the proto's form or in camel
/// case, integers can be numbers or strings, and base64 can use either alphabet, with or without padding. Unknown fields and enum
/// names are ignored.</summary>
internal static class ProtoJsonReader
{
    private static readonly ConcurrentDictionary<MessageDescriptor, Dictionary<string, FieldDescriptor>> Fields = new();

    /// <summary>Parses the first JSON value into a message. Blank input leaves the message empty, and anything after the value is
    /// ignored.</summary>
    /// <exception cref="ProtoJsonException">The input is not JSON, or does not match the message type.</exception>
    public static void Read(in ReadOnlySequence<byte> bytes, IMessage message)
    {
        if (IsBlank(bytes))
        {
            return;
        }

        var reader = new Utf8JsonReader(bytes);
        try
        {
            reader.Read();
            if (reader.TokenType != JsonTokenType.StartObject)
            {
                throw Unexpected(reader, "an object");
            }

            ReadMessage(ref reader, message);
        }
        catch (JsonException e)
        {
            throw ProtoJsonException.At(e);
        }
    }

    private static bool IsBlank(in ReadOnlySequence<byte> bytes)
    {
        foreach (var segment in bytes)
        {
            if (segment.Span.ContainsAnyExcept(" \t\r\n"u8))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Returns the fields of a message type by all accepted names.</summary>
    private static Dictionary<string, FieldDescriptor> FieldsOf(MessageDescriptor type) =>
        Fields.GetOrAdd(type, static found =>
        {
            var fields = new Dictionary<string, FieldDescriptor>();
            foreach (var field in found.Fields.InDeclarationOrder())
            {
                fields[field.JsonName] = field;
                fields[field.Name] = field;
            }

            return fields;
        });

    private static void ReadMessage(ref Utf8JsonReader reader, IMessage message)
    {
        var fields = FieldsOf(message.Descriptor);
        var seen = 0UL;
        while (reader.Read() && reader.TokenType != JsonTokenType.EndObject)
        {
            var name = ReadText(ref reader, "a name");
            reader.Read();
            if (!fields.TryGetValue(name, out var field))
            {
                reader.Skip();
            }
            else if (reader.TokenType != JsonTokenType.Null)
            {
                DemandOnce(message, field, ref seen);
                ReadField(ref reader, message, field);
            }
        }
    }

    /// <summary>Refuses a repeated field, or a second field of the same oneof, because the first value would be lost
    /// silently.</summary>
    /// <param name="seen">One bit per field index; no message here has more than 64 fields.</param>
    private static void DemandOnce(IMessage message, FieldDescriptor field, ref ulong seen)
    {
        var bit = 1UL << field.Index;
        if ((seen & bit) != 0)
        {
            throw new ProtoJsonException($"duplicate field \"{field.Name}\"");
        }

        if (field.RealContainingOneof is { } oneof && oneof.Accessor.GetCaseFieldDescriptor(message) is not null)
        {
            throw new ProtoJsonException($"cannot set {field.Name}: {oneof.Name} is already set");
        }

        seen |= bit;
    }

    private static void ReadField(ref Utf8JsonReader reader, IMessage message, FieldDescriptor field)
    {
        if (!field.IsRepeated)
        {
            if (ReadValue(ref reader, field) is { } single)
            {
                field.Accessor.SetValue(message, single);
            }

            return;
        }

        if (reader.TokenType != JsonTokenType.StartArray)
        {
            throw Unexpected(reader, $"a list for {field.Name}");
        }

        var list = (IList)field.Accessor.GetValue(message);
        while (reader.Read() && reader.TokenType != JsonTokenType.EndArray)
        {
            if (ReadValue(ref reader, field) is { } item)
            {
                list.Add(item);
            }
        }
    }

    /// <summary>Reads a value; null if it is ignored.</summary>
    private static object? ReadValue(ref Utf8JsonReader reader, FieldDescriptor field) => field.FieldType switch
    {
        FieldType.Message => ReadNested(ref reader, field),
        FieldType.Bytes => ReadBytes(ref reader, field),
        FieldType.String => ReadString(ref reader, field),
        FieldType.Bool => ReadBool(ref reader, field),
        FieldType.Int64 => ReadInteger<long>(ref reader, field),
        FieldType.UInt64 => ReadInteger<ulong>(ref reader, field),
        FieldType.Int32 => ReadInteger<int>(ref reader, field),
        FieldType.UInt32 => ReadInteger<uint>(ref reader, field),
        FieldType.Enum => ReadEnum(ref reader, field),
        _ => throw new NotSupportedException($"no JSON form for {field.FullName}"),
    };

    private static IMessage ReadNested(ref Utf8JsonReader reader, FieldDescriptor field)
    {
        if (reader.TokenType != JsonTokenType.StartObject)
        {
            throw Unexpected(reader, $"an object for {field.Name}");
        }

        var nested = field.MessageType.Parser.ParseFrom(ByteString.Empty);
        ReadMessage(ref reader, nested);
        return nested;
    }

    private static ByteString ReadBytes(ref Utf8JsonReader reader, FieldDescriptor field)
    {
        // The usual form needs no string, which would take twice the memory of the request.
        if (reader is { TokenType: JsonTokenType.String, ValueIsEscaped: false }
            && reader.TryGetBytesFromBase64(out var decoded))
        {
            return UnsafeByteOperations.UnsafeWrap(decoded);
        }

        var text = ReadString(ref reader, field);
        try
        {
            var bytes = text.AsSpan().ContainsAny('-', '_') || text.Length % 4 != 0
                ? Base64Url.DecodeFromChars(text.Replace('+', '-').Replace('/', '_'))
                : Convert.FromBase64String(text);
            return UnsafeByteOperations.UnsafeWrap(bytes);
        }
        catch (FormatException e)
        {
            throw new ProtoJsonException($"illegal base64 data in field {field.Name}", e);
        }
    }

    private static string ReadString(ref Utf8JsonReader reader, FieldDescriptor field)
    {
        return reader.TokenType == JsonTokenType.String
            ? ReadText(ref reader, field.Name)
            : throw Unexpected(reader, $"a string for {field.Name}");
    }

    /// <summary>Reads the text of a string or a field name. Valid JSON can contain escapes that are not valid text.</summary>
    private static string ReadText(ref Utf8JsonReader reader, string where)
    {
        try
        {
            return reader.GetString()!;
        }
        catch (InvalidOperationException e)
        {
            throw new ProtoJsonException($"invalid text in {where}", e);
        }
    }

    private static bool ReadBool(ref Utf8JsonReader reader, FieldDescriptor field) => reader.TokenType switch
    {
        JsonTokenType.True => true,
        JsonTokenType.False => false,
        _ => throw Unexpected(reader, $"true or false for {field.Name}"),
    };

    private static T ReadInteger<T>(ref Utf8JsonReader reader, FieldDescriptor field)
        where T : IBinaryInteger<T>
    {
        var text = reader.TokenType switch
        {
            JsonTokenType.Number => System.Text.Encoding.ASCII.GetString(
                reader.HasValueSequence ? reader.ValueSequence.ToArray() : reader.ValueSpan),
            JsonTokenType.String => ReadString(ref reader, field),
            _ => throw Unexpected(reader, $"a number for {field.Name}"),
        };
        if (T.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number))
        {
            return number;
        }

        // 1.0 and 1e3 are also integers.
        const NumberStyles AnyNumber =
            NumberStyles.AllowLeadingSign | NumberStyles.AllowDecimalPoint | NumberStyles.AllowExponent;
        if (decimal.TryParse(text, AnyNumber, CultureInfo.InvariantCulture, out var value)
            && decimal.IsInteger(value)
            && T.TryParse(value.ToString("F0", CultureInfo.InvariantCulture), CultureInfo.InvariantCulture, out number))
        {
            return number;
        }

        throw new ProtoJsonException($"invalid value for {field.Name}: {text}");
    }

    /// <summary>Reads an enum. Unknown names are ignored, like unknown fields.</summary>
    private static int? ReadEnum(ref Utf8JsonReader reader, FieldDescriptor field)
    {
        if (reader.TokenType == JsonTokenType.Number)
        {
            return ReadInteger<int>(ref reader, field);
        }

        var name = ReadString(ref reader, field);
        return field.EnumType.FindValueByName(name)?.Number;
    }

    private static ProtoJsonException Unexpected(in Utf8JsonReader reader, string expected) =>
        new($"unexpected {reader.TokenType} at byte {reader.TokenStartIndex}, expected {expected}");
}

/// <summary>The error for a request body that is not JSON, or does not match the message type.</summary>
internal sealed class ProtoJsonException(string message, Exception? inner = null) : Exception(message, inner)
{
    public static ProtoJsonException At(JsonException error) => new(
        $"syntax error (line {error.LineNumber + 1}:{error.BytePositionInLine + 1}): invalid JSON",
        error);
}
