using System.Diagnostics.CodeAnalysis;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Kv.Client.Core.Secrets;
using Kv.Client.Core.Text;

namespace Kv.Client;

/// <summary>The immutable bytes of a value. Strings convert to it as UTF-8.</summary>
public readonly struct KvValue : IEquatable<KvValue>
{
    private const string Reflection =
        "This overload uses reflection. In a trimmed or native application, pass a JsonTypeInfo.";

    private static readonly UTF8Encoding Strict = new(false, throwOnInvalidBytes: true);

    private readonly byte[]? _bytes;

    internal KvValue(byte[] bytes) => _bytes = bytes;

    /// <summary>The bytes.</summary>
    public ReadOnlyMemory<byte> Bytes => Wire;

    internal byte[] Wire => _bytes ?? [];

    /// <summary>A file from Windows may begin with a byte order mark, which the serializer rejects.</summary>
    private ReadOnlySpan<byte> JsonText =>
        Wire.AsSpan() is [0xef, 0xbb, 0xbf, .. var rest] ? rest : Wire.AsSpan();

    /// <summary>Encodes text as UTF-8.</summary>
    public static implicit operator KvValue(string text) =>
        new(Strict.GetBytes(text ?? throw new ArgumentNullException(nameof(text))));

    /// <summary>Copies bytes.</summary>
    public static implicit operator KvValue(byte[] bytes) =>
        new([.. bytes ?? throw new ArgumentNullException(nameof(bytes))]);

    /// <summary>Copies bytes.</summary>
    public static implicit operator KvValue(ReadOnlySpan<byte> bytes) => new(bytes.ToArray());

    /// <summary>Compares the bytes.</summary>
    public static bool operator ==(KvValue left, KvValue right) => left.Equals(right);

    /// <summary>Compares the bytes.</summary>
    public static bool operator !=(KvValue left, KvValue right) => !left.Equals(right);

    /// <summary>Serializes an object as JSON.</summary>
    public static KvValue Json<T>(T value, JsonTypeInfo<T> type) =>
        new(JsonSerializer.SerializeToUtf8Bytes(value, type));

    /// <summary>Serializes an object as JSON, with reflection and the serializer's defaults.</summary>
    [RequiresUnreferencedCode(Reflection)]
    [RequiresDynamicCode(Reflection)]
    public static KvValue Json<T>(T value) => Json(value, JsonSerializerOptions.Default);

    /// <summary>Serializes an object as JSON, with reflection.</summary>
    [RequiresUnreferencedCode(Reflection)]
    [RequiresDynamicCode(Reflection)]
    public static KvValue Json<T>(T value, JsonSerializerOptions options) =>
        new(JsonSerializer.SerializeToUtf8Bytes(value, options));

    /// <summary>Deserializes the value from JSON.</summary>
    /// <exception cref="JsonException">The value is not JSON of this type.</exception>
    public T? ReadJson<T>(JsonTypeInfo<T> type) => JsonSerializer.Deserialize(JsonText, type);

    /// <summary>Deserializes the value from JSON, with reflection and the serializer's defaults.</summary>
    /// <exception cref="JsonException">The value is not JSON of this type.</exception>
    [RequiresUnreferencedCode(Reflection)]
    [RequiresDynamicCode(Reflection)]
    public T? ReadJson<T>() => ReadJson<T>(JsonSerializerOptions.Default);

    /// <summary>Deserializes the value from JSON, with reflection.</summary>
    /// <exception cref="JsonException">The value is not JSON of this type.</exception>
    [RequiresUnreferencedCode(Reflection)]
    [RequiresDynamicCode(Reflection)]
    public T? ReadJson<T>(JsonSerializerOptions options) => JsonSerializer.Deserialize<T>(JsonText, options);

    /// <summary>Returns the bytes for a write that is not that of a secret.</summary>
    /// <exception cref="ArgumentException">The value is a reference to a secret.</exception>
    internal byte[] PlainFor(string key) => SecretValues.IsReference(Wire)
        ? throw new ArgumentException(KeyText.Printable(SecretValues.ReferenceRefusal(KvText.Encode(key))))
        : Wire;

    /// <summary>Decodes the value as UTF-8.</summary>
    public override string ToString() => Encoding.UTF8.GetString(Wire);

    /// <inheritdoc/>
    public bool Equals(KvValue other) => Wire.AsSpan().SequenceEqual(other.Wire);

    /// <inheritdoc/>
    public override bool Equals(object? obj) => obj is KvValue other && Equals(other);

    /// <inheritdoc/>
    public override int GetHashCode()
    {
        var hash = default(HashCode);
        hash.AddBytes(Wire);
        return hash.ToHashCode();
    }
}
