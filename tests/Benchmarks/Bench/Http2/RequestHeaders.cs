using System.Text;

namespace Bench.Http2;

/// <summary>Writes the header blocks of requests as compactly as real clients do: repeated fields are indexes into the server's
/// dynamic table (RFC 7541).</summary>
internal sealed class RequestHeaders(string authority, SecureEndPoint? secure)
{
    private const int StaticEntries = 61;
    private const int PathName = 4;
    private const int AuthorityName = 1;
    private const int ContentTypeName = 31;

    private readonly Dictionary<string, int> _places = [];

    /// <summary>Writes the header block of a gRPC request. Repeated paths need only a few bytes.</summary>
    public int Write(string path, Span<byte> into)
    {
        into[0] = 0x83; // :method POST
        into[1] = secure is null ? (byte)0x86 : (byte)0x87; // :scheme
        var length = 2;
        length += WriteField(PathName, null, path, into[length..]);
        length += WriteField(AuthorityName, null, authority, into[length..]);
        length += WriteField(ContentTypeName, null, "application/grpc", into[length..]);
        length += WriteField(0, "te", "trailers", into[length..]);
        return secure?.Token is { } token ? length + WriteField(0, "token", token, into[length..]) : length;
    }

    private int WriteField(int nameIndex, string? name, string value, Span<byte> into)
    {
        if (_places.TryGetValue(value, out var place))
        {
            // The newest entry of the table has the lowest index.
            into[0] = (byte)(0x80 | (StaticEntries + _places.Count - place));
            return 1;
        }

        _places.Add(value, _places.Count);
        into[0] = (byte)(0x40 | nameIndex);
        var length = 1;
        length += name is null ? 0 : WriteText(name, into[length..]);
        return length + WriteText(value, into[length..]);
    }

    private static int WriteText(string text, Span<byte> into)
    {
        into[0] = (byte)text.Length;
        return 1 + Encoding.ASCII.GetBytes(text, into[1..]);
    }
}
