using System.Buffers;
using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Text.Encodings.Web;
using System.Text.Json;
using Google.Protobuf;
using Google.Protobuf.Reflection;

namespace Kv.Node.Api.Json;

/// <summary>Writes protobuf messages as JSON like etcd: field names as in the proto, default values omitted, 64-bit integers as
/// strings, bytes in base64, and enums by name.</summary>
internal static class ProtoJsonWriter
{
    /// <summary>Longer values are written in several steps.</summary>
    private const int StepBytes = 16 << 10;

    private static readonly JsonWriterOptions Options = new()
    {
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        SkipValidation = true,
    };

    /// <summary>Marks a point at which the output written so far can be sent.</summary>
    public readonly record struct Step;

    /// <summary>Creates a writer with the gateway's options.</summary>
    public static Utf8JsonWriter Create(IBufferWriter<byte> output) => new(output, Options);

    public static ReadOnlyMemory<byte> ToBytes(Action<Utf8JsonWriter> write)
    {
        var bytes = new ArrayBufferWriter<byte>();
        using var json = Create(bytes);
        write(json);
        json.Flush();
        return bytes.WrittenMemory;
    }

    /// <param name="withDefaults">Also write the message's own fields that have default values.</param>
    public static void Write(Utf8JsonWriter json, IMessage message, bool withDefaults = false)
    {
        foreach (var _ in WriteSteps(json, message, withDefaults))
        {
        }
    }

    /// <summary>Writes a message in steps. The output can be sent between two steps, so that a large response is never held in
    /// memory completely while a slow client receives it.</summary>
    /// <inheritdoc cref="Write"/>
    public static IEnumerable<Step> WriteSteps(Utf8JsonWriter json, IMessage message, bool withDefaults = false)
    {
        json.WriteStartObject();
        foreach (var field in message.Descriptor.Fields.InDeclarationOrder())
        {
            var value = field.Accessor.GetValue(message);
            if (value is null || (!withDefaults && !IsPresent(message, field, value)))
            {
                continue;
            }

            json.WritePropertyName(field.Name);
            var list = value as IList;
            if (list is not null)
            {
                json.WriteStartArray();
            }

            for (var i = 0; i < (list?.Count ?? 1); i++)
            {
                foreach (var step in WriteValue(json, field, list is null ? value : list[i]!) ?? [])
                {
                    yield return step;
                }

                yield return default;
            }

            if (list is not null)
            {
                json.WriteEndArray();
            }
        }

        json.WriteEndObject();
    }

    /// <summary>False if the field has its default value and is therefore omitted.</summary>
    private static bool IsPresent(IMessage message, FieldDescriptor field, [NotNullWhen(true)] object? value)
    {
        if (field.RealContainingOneof is { } oneof)
        {
            return ReferenceEquals(oneof.Accessor.GetCaseFieldDescriptor(message), field);
        }

        return value switch
        {
            null => false,
            IList list => list.Count > 0,
            ByteString bytes => !bytes.IsEmpty,
            string text => text.Length > 0,
            bool flag => flag,
            long number => number != 0,
            ulong number => number != 0,
            int number => number != 0,
            uint number => number != 0,
            Enum => EnumNumber(value) != 0,
            _ => true,
        };
    }

    /// <summary>Writes the value of a field, or one element of a list.</summary>
    /// <returns>The remaining steps; null if the value is complete.</returns>
    private static IEnumerable<Step>? WriteValue(Utf8JsonWriter json, FieldDescriptor field, object value)
    {
        switch (value)
        {
            case IMessage message:
                return WriteSteps(json, message);
            case ByteString { Length: > StepBytes } bytes:
                return WriteLongBytes(json, bytes);
            case ByteString bytes:
                json.WriteBase64StringValue(bytes.Span);
                break;
            case string text:
                json.WriteStringValue(text);
                break;
            case bool flag:
                json.WriteBooleanValue(flag);
                break;
            case long or ulong:
                json.WriteStringValue(Convert.ToString(value, CultureInfo.InvariantCulture));
                break;
            case int number:
                json.WriteNumberValue(number);
                break;
            case uint number:
                json.WriteNumberValue(number);
                break;
            case Enum:
                WriteEnum(json, field.EnumType, EnumNumber(value));
                break;
            default:
                throw new NotSupportedException($"no JSON form for {field.FullName}");
        }

        return null;
    }

    private static IEnumerable<Step> WriteLongBytes(Utf8JsonWriter json, ByteString bytes)
    {
        for (var at = 0; at < bytes.Length; at += StepBytes)
        {
            var part = bytes.Memory[at..Math.Min(bytes.Length, at + StepBytes)];
            json.WriteBase64StringSegment(part.Span, isFinalSegment: at + part.Length == bytes.Length);
            yield return default;
        }
    }

    private static void WriteEnum(Utf8JsonWriter json, EnumDescriptor type, int number)
    {
        if (type.FindValueByNumber(number) is { } known)
        {
            json.WriteStringValue(known.Name);
        }
        else
        {
            json.WriteNumberValue(number);
        }
    }

    private static int EnumNumber(object value) => Convert.ToInt32(value, CultureInfo.InvariantCulture);
}
