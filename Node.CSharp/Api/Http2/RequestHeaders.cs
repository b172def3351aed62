using System.Buffers;
using System.Globalization;
using Microsoft.AspNetCore.Connections;

namespace Kv.Node.Api.Http2;

/// <summary>The headers of a request. Immutable, so that identical requests can share them.</summary>
internal abstract class RequestHeaders(HeaderField[] fields, ConnectionContext connection)
{
    /// <summary>The characters of RFC 9110 §5.6.2 without capital letters (RFC 9113 §8.2.1).</summary>
    private static readonly SearchValues<char> NameCharacters =
        SearchValues.Create("!#$%&'*+-.^_`|~0123456789abcdefghijklmnopqrstuvwxyz");

    private static readonly SearchValues<char> NoValueCharacters = SearchValues.Create("\0\r\n");

    [Flags]
    private enum Pseudo
    {
        None = 0,
        Method = 1,
        Scheme = 2,
        Path = 4,
        Authority = 8,
    }

    public ConnectionContext Connection => connection;

    /// <summary>All fields, in the order received.</summary>
    public ReadOnlySpan<HeaderField> Fields => fields;

    /// <summary>The value of content-length; null if missing. An invalid value is -1, which no body matches.</summary>
    public long? ContentLength { get; } = Find(fields, "content-length") is not { } length ? null
        : long.TryParse(length, NumberStyles.None, CultureInfo.InvariantCulture, out var bytes) ? bytes
        : -1;

    /// <summary>Creates the stream that serves a request with these headers.</summary>
    public abstract Http2Stream Open(int id, StreamTable streams);

    /// <summary>Returns the first value of a header; null if it is missing.</summary>
    public string? Find(string name) => Find(fields, name);

    /// <summary>Checks that pseudo-headers come first, occur only once and include the required ones (RFC 9113 §8.3.1).</summary>
    public static bool AreValid(HeaderField[] fields)
    {
        var seen = Pseudo.None;
        var isConnect = false;
        var isPastPseudo = false;
        foreach (var field in fields)
        {
            if (!field.Name.StartsWith(':'))
            {
                isPastPseudo = true;
                if (!IsValid(field))
                {
                    return false;
                }

                continue;
            }

            var pseudo = field switch
            {
                (":method", _) => Pseudo.Method,
                (":scheme", _) => Pseudo.Scheme,
                (":path", { Length: > 0 }) => Pseudo.Path,
                (":authority", _) => Pseudo.Authority,
                _ => Pseudo.None,
            };
            if (pseudo == Pseudo.None || isPastPseudo || seen.HasFlag(pseudo) || !IsValue(field.Value))
            {
                return false;
            }

            seen |= pseudo;
            isConnect |= field is (":method", "CONNECT");
        }

        return isConnect ? seen == (Pseudo.Method | Pseudo.Authority) : seen.HasFlag(Pseudo.Method | Pseudo.Scheme | Pseudo.Path);
    }

    public static bool AreValidTrailers(HeaderField[] fields) =>
        Array.TrueForAll(fields, field => !field.Name.StartsWith(':') && IsValid(field));

    private static string? Find(HeaderField[] fields, string name)
    {
        foreach (var field in fields)
        {
            if (string.Equals(field.Name, name, StringComparison.OrdinalIgnoreCase))
            {
                return field.Value;
            }
        }

        return null;
    }

    /// <summary>Checks that a field is well-formed (RFC 9113 §8.2.1) and not one of HTTP/1's connection headers
    /// (§8.2.2).</summary>
    private static bool IsValid(HeaderField field) =>
        field.Name.Length > 0 && !field.Name.AsSpan().ContainsAnyExcept(NameCharacters) && IsValue(field.Value)
        && field.Name is not ("connection" or "proxy-connection" or "keep-alive" or "transfer-encoding" or "upgrade")
        && (field.Name != "te" || field.Value == "trailers");

    private static bool IsValue(string value) =>
        !value.AsSpan().ContainsAny(NoValueCharacters) && (value.Length == 0 || !(value[0] is ' ' or '\t' || value[^1] is ' ' or '\t'));
}

/// <summary>Decodes a client's header blocks in order. Clients often repeat blocks that consist only of references to the header
/// table, so the results of such blocks are cached until the table changes.</summary>
/// <param name="accept">Creates the headers of a valid request.</param>
internal sealed class HeaderDecoder(Func<HeaderField[], RequestHeaders?> accept)
{
    /// <summary>Maximum size of the decoded headers. A Kerberos ticket with many groups needs 64,000
    /// bytes.</summary>
    public const int SizeMax = 72 * 1024;

    /// <summary>Maximum number of cached blocks, and their maximum length.</summary>
    private const int KnownMax = 8;

    private const int KnownLengthMax = 128;

    private readonly HeaderTable _table = new();
    private readonly List<HeaderField> _fields = [];
    private readonly (byte[] Block, int Version, HeaderField[] Fields, RequestHeaders? Request)[] _known =
        new (byte[], int, HeaderField[], RequestHeaders?)[KnownMax];

    private int _nextKnown;

    /// <summary>Decodes a complete header block.</summary>
    /// <returns>The fields, and the headers of the request that they start. Null if they start none: they are malformed, or the
    /// trailers of another request.</returns>
    /// <exception cref="Http2Exception">The block is malformed or too large, so the header table can no longer be
    /// used.</exception>
    public (HeaderField[] Fields, RequestHeaders? Request) Decode(ReadOnlySpan<byte> block)
    {
        foreach (ref readonly var known in _known.AsSpan())
        {
            if (known.Block is not null && known.Version == _table.Version && block.SequenceEqual(known.Block))
            {
                return (known.Fields, known.Request);
            }
        }

        var version = _table.Version;
        Read(block);
        HeaderField[] fields = [.. _fields];
        var request = RequestHeaders.AreValid(fields) ? accept(fields) : null;
        if (version == _table.Version && block.Length <= KnownLengthMax)
        {
            _known[_nextKnown++ % KnownMax] = (block.ToArray(), version, fields, request);
        }

        return (fields, request);
    }

    private void Read(ReadOnlySpan<byte> block)
    {
        _fields.Clear();
        var at = 0;
        var size = 0;
        while (at < block.Length)
        {
            var first = block[at];
            if ((first & 0xe0) == 0x20)
            {
                if (_fields.Count > 0 || !_table.TryResize(Hpack.ReadInteger(block, ref at, 5)))
                {
                    throw Hpack.Malformed();
                }

                continue;
            }

            var field = (first & 0x80) != 0
                ? _table.At(Hpack.ReadInteger(block, ref at, 7)) ?? throw Hpack.Malformed()
                : ReadLiteral(block, ref at, isKept: (first & 0x40) != 0);
            size += field.Size;
            if (size > SizeMax)
            {
                throw new Http2Exception(Http2Error.EnhanceYourCalm, "the request headers are too large");
            }

            _fields.Add(field);
        }
    }

    private HeaderField ReadLiteral(ReadOnlySpan<byte> block, ref int at, bool isKept)
    {
        var index = Hpack.ReadInteger(block, ref at, isKept ? 6 : 4);
        var name = index == 0
            ? Hpack.ReadString(block, ref at)
            : _table.At(index)?.Name ?? throw Hpack.Malformed();
        var field = new HeaderField(name, Hpack.ReadString(block, ref at));
        if (isKept)
        {
            _table.Add(field);
        }

        return field;
    }
}
