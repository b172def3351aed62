namespace Kv.Node.Api.Http2;

/// <summary>A header field. Each character of the name and value stands for one byte.</summary>
/// <param name="Name">In lower case. Names of pseudo-headers start with a colon.</param>
internal sealed record HeaderField(string Name, string Value)
{
    /// <summary>Size of a table entry in addition to its text (RFC 7541 §4.1).</summary>
    private const int OverheadBytes = 32;

    /// <summary>The size that counts towards table sizes and limits.</summary>
    public int Size => Name.Length + Value.Length + OverheadBytes;
}

/// <summary>The header fields that a client can refer to by index (RFC 7541 §2.3): 61 static entries, followed by the fields it
/// sent recently.</summary>
internal sealed class HeaderTable
{
    /// <summary>Maximum size of the dynamic table: the default of HTTP/2, which this server keeps.</summary>
    public const int SizeMax = 4_096;

    private static readonly HeaderField[] Fixed =
    [
        new(":authority", ""), new(":method", "GET"), new(":method", "POST"), new(":path", "/"),
        new(":path", "/index.html"), new(":scheme", "http"), new(":scheme", "https"), new(":status", "200"),
        new(":status", "204"), new(":status", "206"), new(":status", "304"), new(":status", "400"),
        new(":status", "404"), new(":status", "500"), new("accept-charset", ""),
        new("accept-encoding", "gzip, deflate"), new("accept-language", ""), new("accept-ranges", ""),
        new("accept", ""), new("access-control-allow-origin", ""), new("age", ""), new("allow", ""),
        new("authorization", ""), new("cache-control", ""), new("content-disposition", ""),
        new("content-encoding", ""), new("content-language", ""), new("content-length", ""),
        new("content-location", ""), new("content-range", ""), new("content-type", ""), new("cookie", ""),
        new("date", ""), new("etag", ""), new("expect", ""), new("expires", ""), new("from", ""), new("host", ""),
        new("if-match", ""), new("if-modified-since", ""), new("if-none-match", ""), new("if-range", ""),
        new("if-unmodified-since", ""), new("last-modified", ""), new("link", ""), new("location", ""),
        new("max-forwards", ""), new("proxy-authenticate", ""), new("proxy-authorization", ""), new("range", ""),
        new("referer", ""), new("refresh", ""), new("retry-after", ""), new("server", ""), new("set-cookie", ""),
        new("strict-transport-security", ""), new("transfer-encoding", ""), new("user-agent", ""), new("vary", ""),
        new("via", ""), new("www-authenticate", ""),
    ];

    /// <summary>A ring buffer. Each entry counts at least 32 bytes, so it never has to grow.</summary>
    private readonly HeaderField[] _recent = new HeaderField[SizeMax / 32];

    private int _newest;
    private int _count;
    private int _size;
    private int _capacity = SizeMax;

    /// <summary>Number of static entries.</summary>
    public static int FixedCount => Fixed.Length;

    /// <summary>Incremented with every change, because the same block may then have another meaning.</summary>
    public int Version { get; private set; }

    /// <summary>Returns the field at an index, starting at 1; null if there is none.</summary>
    public HeaderField? At(int index)
    {
        if (index <= 0)
        {
            return null;
        }

        if (index <= Fixed.Length)
        {
            return Fixed[index - 1];
        }

        var back = index - Fixed.Length - 1;
        return back < _count ? _recent[(_newest - back + _recent.Length) % _recent.Length] : null;
    }

    /// <summary>Adds a field, and evicts the oldest ones if needed. A field larger than the table empties it (RFC 7541
    /// §4.4).</summary>
    public void Add(HeaderField field)
    {
        Version++;
        Shrink(Math.Max(0, _capacity - field.Size));
        if (field.Size <= _capacity)
        {
            _newest = (_newest + 1) % _recent.Length;
            _recent[_newest] = field;
            _count++;
            _size += field.Size;
        }
    }

    /// <returns>False if the capacity exceeds the limit.</returns>
    public bool TryResize(int capacity)
    {
        if (capacity > SizeMax)
        {
            return false;
        }

        Version++;
        _capacity = capacity;
        Shrink(capacity);
        return true;
    }

    private void Shrink(int size)
    {
        while (_size > size)
        {
            var oldest = (_newest - _count + 1 + _recent.Length) % _recent.Length;
            _size -= _recent[oldest].Size;
            _recent[oldest] = null!;
            _count--;
        }
    }
}
