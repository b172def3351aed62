using Google.Protobuf;
using Kv.Ctl.Client;
using Kv.Ctl.CommandLine;
using Kv.Node.Protos;

namespace Kv.Ctl.Commands;

/// <summary>The range of keys that a command refers to.</summary>
internal static class KeyRange
{
    private const int PageSize = 1000;

    /// <summary>A range end that selects all keys from the start key onwards.</summary>
    private static readonly ByteString Open = ByteString.CopyFrom(0);

    /// <summary>Returns the first key and the range end for the given words and flags.</summary>
    public static (ByteString Key, ByteString End) Of(string key, string? end, bool isPrefix, bool isFromKey)
    {
        var first = RawText.Encode(key);
        return isPrefix ? first.IsEmpty ? (Open, Open) : (first, PrefixEnd(first))
            : isFromKey ? (first.IsEmpty ? Open : first, Open)
            : (first, end is null ? ByteString.Empty : RawText.Encode(end));
    }

    /// <summary>Reads the keys with a prefix page by page, all at one revision; 0 means that of the first page.</summary>
    public static async IAsyncEnumerable<RangeResponse> ReadPagesAsync(Connection connection, string prefix, long revision)
    {
        var (key, end) = Of(prefix, null, isPrefix: true, isFromKey: false);
        var request = new RangeRequest { Key = key, RangeEnd = end, Revision = revision, Limit = PageSize };
        while (true)
        {
            var page = await connection.ReadAsync(connection.Kv.RangeAsync, request);
            yield return page;
            if (!page.More)
            {
                yield break;
            }

            request.Revision = request.Revision == 0 ? page.Header.Revision : request.Revision;
            request.Key = ByteString.CopyFrom([.. page.Kvs[^1].Key.Span, 0]);
        }
    }

    /// <summary>Returns the first key after all keys with a prefix.</summary>
    public static ByteString PrefixEnd(ByteString prefix)
    {
        var end = prefix.ToByteArray().AsSpan();
        while (end is [.., 0xff])
        {
            end = end[..^1];
        }

        if (end.IsEmpty)
        {
            return Open;
        }

        end[^1]++;
        return ByteString.CopyFrom(end);
    }
}
