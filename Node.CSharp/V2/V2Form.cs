using System.Text;
using Kv.Node.Net;

namespace Kv.Node.V2;

/// <summary>The fields of a v2 request, from its query and from a form in its body. The first field with a name takes precedence.
/// Parsing follows Go's net/http, because clients depend on its errors. Values keep their original bytes.</summary>
internal sealed class V2Form
{
    private const string Urlencoded = "application/x-www-form-urlencoded";

    /// <summary>Maximum size of a form in bytes, as in Go.</summary>
    private const int BodyBytesMax = 10 << 20;

    private readonly Dictionary<string, byte[]> _fields = new(StringComparer.Ordinal);

    /// <summary>The first parsing error; null if there is none.</summary>
    public string? Problem { get; private set; }

    /// <summary>Reads the fields of a request. Those in the body come first.</summary>
    public static async ValueTask<V2Form> ReadAsync(HttpRequest request, string query, CancellationToken token)
    {
        var form = new V2Form();
        if (HasForm(request))
        {
            BodyLimit.Set(request.HttpContext, BodyBytesMax + BodyLimit.Default);
            await form.ReadBodyAsync(request, token);
        }

        form.Parse(Encoding.Latin1.GetBytes(query));
        return form;
    }

    /// <summary>True if the field is present, even if it is empty.</summary>
    public bool Has(string name) => _fields.ContainsKey(name);

    /// <summary>The bytes of a field; empty if it is missing.</summary>
    public byte[] Bytes(string name) => _fields.GetValueOrDefault(name, []);

    /// <summary>The text of a field; empty if it is missing.</summary>
    public string Text(string name) => Encoding.Latin1.GetString(Bytes(name));

    /// <summary>Decodes the percent-encoding in a path or a part of a query.</summary>
    /// <returns>Null if an escape sequence is invalid; <paramref name="problem"/> then contains the error.</returns>
    public static byte[]? Unescape(ReadOnlySpan<byte> text, bool plusIsSpace, out string? problem)
    {
        var plain = new byte[text.Length];
        var length = 0;
        problem = null;
        for (var i = 0; i < text.Length; i++)
        {
            if (text[i] == '%')
            {
                if (i + 2 >= text.Length || !char.IsAsciiHexDigit((char)text[i + 1]) || !char.IsAsciiHexDigit((char)text[i + 2]))
                {
                    problem = $"invalid URL escape {Quote(text.Slice(i, Math.Min(3, text.Length - i)))}";
                    return null;
                }

                plain[length++] = Convert.FromHexString(Encoding.ASCII.GetString(text.Slice(i + 1, 2)))[0];
                i += 2;
            }
            else
            {
                plain[length++] = plusIsSpace && text[i] == '+' ? (byte)' ' : text[i];
            }
        }

        return length == plain.Length ? plain : plain[..length];
    }

    private static bool HasForm(HttpRequest request) =>
        (HttpMethods.IsPut(request.Method) || HttpMethods.IsPost(request.Method))
        && request.ContentType is { } type
        && type.Split(';', 2)[0].Trim().Equals(Urlencoded, StringComparison.OrdinalIgnoreCase);

    private static string Quote(ReadOnlySpan<byte> text) =>
        $"\"{Encoding.UTF8.GetString(text).Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal)}\"";

    private async Task ReadBodyAsync(HttpRequest request, CancellationToken token)
    {
        using var bytes = new MemoryStream();
        var buffer = new byte[4_096];
        var expected = (int)Math.Min(request.ContentLength ?? 0, BodyBytesMax);
        while (await request.Body.ReadAsync(buffer, token) is var count and > 0)
        {
            // The first read has waited for the memory of the whole body.
            bytes.Capacity = Math.Max(bytes.Capacity, expected);
            bytes.Write(buffer, 0, count);
            if (bytes.Length > BodyBytesMax)
            {
                Problem = "http: POST too large";
                return;
            }
        }

        Parse(bytes.GetBuffer().AsSpan(0, (int)bytes.Length));
    }

    private void Parse(ReadOnlySpan<byte> text)
    {
        foreach (var range in text.Split((byte)'&'))
        {
            var part = text[range];
            if (part.IsEmpty)
            {
                continue;
            }

            if (part.Contains((byte)';'))
            {
                Problem ??= "invalid semicolon separator in query";
                continue;
            }

            var equals = part.IndexOf((byte)'=');
            var name = Unescape(equals < 0 ? part : part[..equals], plusIsSpace: true, out var problem);
            var value = problem is null
                ? Unescape(equals < 0 ? [] : part[(equals + 1)..], plusIsSpace: true, out problem)
                : null;
            Problem ??= problem;
            if (name is not null && value is not null)
            {
                _fields.TryAdd(Encoding.Latin1.GetString(name), value);
            }
        }
    }
}
