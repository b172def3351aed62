using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Google.Protobuf;

namespace Kv.Client;

/// <summary>The immutable bytes of a value. Strings convert to it as UTF-8.</summary>
public readonly struct KvValue : IEquatable<KvValue>
{
    private static readonly UTF8Encoding Strict = new(false, throwOnInvalidBytes: true);

    private readonly ByteString? _bytes;

    internal KvValue(ByteString bytes) => _bytes = bytes;

    /// <summary>The bytes.</summary>
    public ReadOnlyMemory<byte> Bytes => Wire.Memory;

    internal ByteString Wire => _bytes ?? ByteString.Empty;

    /// <summary>Encodes text as UTF-8.</summary>
    public static implicit operator KvValue(string text) => new(ByteString.CopyFrom(text ?? throw new ArgumentNullException(nameof(text)), Strict));

    /// <summary>Copies bytes.</summary>
    public static implicit operator KvValue(byte[] bytes) => new(ByteString.CopyFrom(bytes ?? throw new ArgumentNullException(nameof(bytes))));

    /// <summary>Copies bytes.</summary>
    public static implicit operator KvValue(ReadOnlySpan<byte> bytes) => new(ByteString.CopyFrom(bytes));

    /// <summary>Compares the bytes.</summary>
    public static bool operator ==(KvValue left, KvValue right) => left.Equals(right);

    /// <summary>Compares the bytes.</summary>
    public static bool operator !=(KvValue left, KvValue right) => !left.Equals(right);

    /// <summary>Serializes an object as JSON.</summary>
    public static KvValue Json<T>(T value, JsonTypeInfo<T> type) => new(UnsafeByteOperations.UnsafeWrap(JsonSerializer.SerializeToUtf8Bytes(value, type)));

    /// <summary>Deserializes the value from JSON.</summary>
    /// <exception cref="JsonException">The value is not JSON of this type.</exception>
    public T? ReadJson<T>(JsonTypeInfo<T> type) => JsonSerializer.Deserialize(Wire.Span, type);

    /// <summary>Decodes the value as UTF-8.</summary>
    public override string ToString() => Wire.ToStringUtf8();

    /// <inheritdoc/>
    public bool Equals(KvValue other) => Wire == other.Wire;

    /// <inheritdoc/>
    public override bool Equals(object? obj) => obj is KvValue other && Equals(other);

    /// <inheritdoc/>
    public override int GetHashCode() => Wire.GetHashCode();
}
