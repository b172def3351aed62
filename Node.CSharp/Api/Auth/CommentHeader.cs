using System.Globalization;
using System.Text;
using System.Text.Unicode;
using Kv.Core.Auth;
using Kv.Core.Changes;
using Kv.Node.Protocol;

namespace Kv.Node.Api.Auth;

/// <summary>The headers in which a write says why it is made, and which command it belongs to. The comment is
/// percent-encoded, because gRPC allows only ASCII in its metadata.</summary>
internal static class CommentHeader
{
    private const string Name = "kv-comment";

    private const string GatewayName = "Grpc-Metadata-Kv-Comment";

    private const string LinkName = "kv-change";

    /// <summary>Returns the caller with the comment and the link of the call, if it has them.</summary>
    /// <exception cref="EtcdException">A header is malformed or too long.</exception>
    public static Caller AddTo(Caller caller, in CallOrigin origin)
    {
        var text = origin.Metadata.Find(Name);
        if (text is null && origin.IsGateway)
        {
            text = origin.Metadata.Find(GatewayName);
        }

        var comment = "";
        if (!string.IsNullOrEmpty(text))
        {
            comment = Decode(text);
            origin.Caller?.Comment = comment;
        }

        if (origin.Metadata.Find(LinkName) is { } link)
        {
            comment = ChangeLinks.isValid(link)
                ? ChangeLinks.attach(comment, link)
                : throw ChangeErrors.InvalidLink;
        }

        return comment.Length == 0 ? caller : caller.WithComment(comment);
    }

    /// <param name="text">The header, with one character for each byte.</param>
    private static string Decode(string text)
    {
        Span<byte> bytes = stackalloc byte[ChangeLimits.CommentBytesMax];
        var length = 0;
        for (var at = 0; at < text.Length; length++)
        {
            if (length == bytes.Length)
            {
                throw ChangeErrors.CommentTooLong;
            }

            if (text[at] != '%')
            {
                bytes[length] = (byte)text[at++];
            }
            else if (at + 2 < text.Length && TryParseHex(text.AsSpan(at + 1, 2), out bytes[length]))
            {
                at += 3;
            }
            else
            {
                throw ChangeErrors.InvalidComment;
            }
        }

        var comment = bytes[..length];
        return Utf8.IsValid(comment) ? Encoding.UTF8.GetString(comment) : throw ChangeErrors.InvalidComment;
    }

    private static bool TryParseHex(ReadOnlySpan<char> digits, out byte value) =>
        byte.TryParse(digits, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out value);
}
