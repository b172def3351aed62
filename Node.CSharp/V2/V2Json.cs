using System.Buffers;
using System.Globalization;
using System.Numerics;
using System.Text;
using Kv.Common.V2;
using Kv.Core.V2;

namespace Kv.Node.V2;

/// <summary>Writes the JSON of the v2 API with exactly the same bytes as Go's encoder. Old clients depend on its format, and
/// tests can compare whole responses with etcd's.</summary>
internal sealed class V2Json
{
    private static readonly SearchValues<byte> Plain = SearchValues.Create(
        [.. Enumerable.Range(0x20, 0x60).Select(b => (byte)b).Except("\"\\<>&"u8.ToArray())]);

    private readonly ArrayBufferWriter<byte> _buffer = new(512);
    private bool _needsComma;

    public ReadOnlyMemory<byte> Written => _buffer.WrittenMemory;

    public void Raw(ReadOnlySpan<byte> text) => _buffer.Write(text);

    public void Text(string value) => Text(Encoding.UTF8.GetBytes(value));

    /// <summary>Writes a string from UTF-8. Invalid bytes become U+FFFD.</summary>
    public void Text(ReadOnlySpan<byte> value)
    {
        Raw("\""u8);
        while (!value.IsEmpty)
        {
            var plain = value.IndexOfAnyExcept(Plain);
            plain = plain < 0 ? value.Length : plain;
            Raw(value[..plain]);
            value = value[plain..];
            if (!value.IsEmpty)
            {
                value = value[Escape(value)..];
            }
        }

        Raw("\""u8);
    }

    /// <summary>Writes an event, optionally with its nodes.</summary>
    public void Event(V2Event change, bool withNodes)
    {
        Action(change.Action);
        if (withNodes)
        {
            Field("node"u8);
            Node(change.Node);
        }

        if (withNodes && change.Previous is not null)
        {
            Field("prevNode"u8);
            Node(change.Previous);
        }

        Raw("}\n"u8);
    }

    /// <summary>Writes the start of an event.</summary>
    public void Action(V2Action action)
    {
        Open();
        Field("action"u8, Name(action));
    }

    public void Error(V2Error error)
    {
        Open();
        Field("errorCode"u8, (long)error.Code);
        Field("message"u8, V2Errors.Message(error.Code));
        if (!error.Cause.IsEmpty)
        {
            Field("cause"u8, error.Cause.Span);
        }

        Field("index"u8, error.Index);
        Raw("}\n"u8);
    }

    /// <summary>Writes the fields of a node that precede its children.</summary>
    /// <param name="path">Empty for the root, which has no key.</param>
    /// <param name="hasValue">False for directories and deleted nodes.</param>
    /// <param name="expiresNs">Nanoseconds since 1970; 0 if the node does not expire.</param>
    /// <param name="ttlSeconds">Remaining seconds; 0 omits the field.</param>
    public void NodeStart(
        ReadOnlySpan<byte> path,
        bool hasValue,
        ReadOnlySpan<byte> value,
        bool isDirectory,
        long expiresNs,
        long ttlSeconds)
    {
        Open();
        if (!path.IsEmpty)
        {
            Field("key"u8, path);
        }

        if (hasValue)
        {
            Field("value"u8, value);
        }

        if (isDirectory)
        {
            Field("dir"u8);
            Raw("true"u8);
        }

        if (expiresNs != 0)
        {
            Field("expiration"u8, GoTime.Instant(expiresNs));
        }

        if (ttlSeconds != 0)
        {
            Field("ttl"u8, ttlSeconds);
        }
    }

    /// <summary>Writes the fields of a node that follow its children. The root has none.</summary>
    public void NodeEnd(ulong modifiedIndex, ulong createdIndex)
    {
        if (modifiedIndex > 0)
        {
            Field("modifiedIndex"u8, modifiedIndex);
            Field("createdIndex"u8, createdIndex);
        }

        Close();
    }

    public void Open()
    {
        Raw("{"u8);
        _needsComma = false;
    }

    public void Close()
    {
        Raw("}"u8);
        _needsComma = true;
    }

    /// <summary>Starts a field of the current object. The name must not need escaping.</summary>
    public void Field(ReadOnlySpan<byte> name)
    {
        Raw(_needsComma ? ",\""u8 : "\""u8);
        Raw(name);
        Raw("\":"u8);
        _needsComma = true;
    }

    public void Field(ReadOnlySpan<byte> name, string text) => Field(name, Encoding.UTF8.GetBytes(text));

    public void Field(ReadOnlySpan<byte> name, ReadOnlySpan<byte> text)
    {
        Field(name);
        Text(text);
    }

    public void Field<T>(ReadOnlySpan<byte> name, T number)
        where T : INumber<T>
    {
        Field(name);
        number.TryFormat(_buffer.GetSpan(24), out var length, default, CultureInfo.InvariantCulture);
        _buffer.Advance(length);
    }

    private void Node(V2Image image)
    {
        NodeStart(
            image.Path.Span,
            image.HasValue,
            image.Value.Span,
            image.IsDirectory,
            image.ExpiresNs,
            image.TtlSeconds);
        NodeEnd(image.ModifiedIndex, image.CreatedIndex);
    }

    private static string Name(V2Action action) => action switch
    {
        V2Action.Get => "get",
        V2Action.Create => "create",
        V2Action.Set => "set",
        V2Action.Update => "update",
        V2Action.Delete => "delete",
        V2Action.CompareAndSwap => "compareAndSwap",
        V2Action.CompareAndDelete => "compareAndDelete",
        _ => "expire",
    };

    /// <summary>Escapes the first character, and returns its length in bytes.</summary>
    private int Escape(ReadOnlySpan<byte> value)
    {
        if (value[0] < 0x80)
        {
            Raw(EscapeOf(value[0]));
            return 1;
        }

        var status = Rune.DecodeFromUtf8(value, out var rune, out var taken);
        if (status != OperationStatus.Done)
        {
            // Go continues after the first invalid byte, so each one is replaced separately.
            Raw("\\ufffd"u8);
            return 1;
        }

        // Go escapes these line separators, which older JavaScript does not allow in strings.
        Raw(rune.Value is 0x2028 or 0x2029
            ? Encoding.ASCII.GetBytes($"\\u{rune.Value:x4}")
            : value[..taken]);
        return taken;
    }

    private static byte[] EscapeOf(byte value) => value switch
    {
        (byte)'"' => "\\\""u8.ToArray(),
        (byte)'\\' => "\\\\"u8.ToArray(),
        (byte)'\b' => "\\b"u8.ToArray(),
        (byte)'\f' => "\\f"u8.ToArray(),
        (byte)'\n' => "\\n"u8.ToArray(),
        (byte)'\r' => "\\r"u8.ToArray(),
        (byte)'\t' => "\\t"u8.ToArray(),
        _ => Encoding.ASCII.GetBytes($"\\u{value:x4}"),
    };
}
