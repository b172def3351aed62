using System.Runtime.CompilerServices;
using System.Text;
using Google.Protobuf;
using Kv.Client.Transport;
using Kv.Node.Protos;

namespace Kv.Client;

/// <summary>Keys and ranges of keys in etcd's encoding.</summary>
internal static class Ranges
{
    private const int PageSize = 1000;

    /// <summary>A range end that selects all keys from the start key onwards.</summary>
    public static readonly ByteString Open = ByteString.CopyFrom(0);

    /// <summary>Rejects unpaired surrogates, with which different strings would be the same key.</summary>
    private static readonly UTF8Encoding Strict = new(false, throwOnInvalidBytes: true);

    public static ByteString Encode(string text, [CallerArgumentExpression(nameof(text))] string? name = null) =>
        ByteString.CopyFrom(text ?? throw new ArgumentNullException(name), Strict);

    public static ByteString Key(string key, [CallerArgumentExpression(nameof(key))] string? name = null)
    {
        ArgumentException.ThrowIfNullOrEmpty(key, name);
        return Encode(key);
    }

    public static ByteString Append(ByteString key, string suffix) => ByteString.CopyFrom([.. key.Span, .. Strict.GetBytes(suffix)]);

    /// <summary>Returns the first key with a prefix.</summary>
    public static ByteString PrefixStart(ByteString prefix) => prefix.IsEmpty ? Open : prefix;

    /// <summary>Returns the first key after all keys with a prefix.</summary>
    public static ByteString PrefixEnd(ByteString prefix)
    {
        var end = prefix.Span.TrimEnd((byte)0xff).ToArray();
        if (end.Length == 0)
        {
            return Open;
        }

        end[^1]++;
        return ByteString.CopyFrom(end);
    }

    /// <summary>Reads the keys with a prefix page by page, all at one revision; 0 means that of the first page.</summary>
    public static async IAsyncEnumerable<RangeResponse> ReadPagesAsync(
        Connection connection, ByteString prefix, long revision, [EnumeratorCancellation] CancellationToken stop = default)
    {
        var request = new RangeRequest { Key = PrefixStart(prefix), RangeEnd = PrefixEnd(prefix), Revision = revision, Limit = PageSize };
        while (true)
        {
            RangeResponse page;
            try
            {
                page = await connection.ReadAsync(Rpc.Range, request, stop: stop).ConfigureAwait(false);
            }
            catch (KvException problem) when (request.Limit > 1 && Failures.IsResponseTooLarge(problem.Message))
            {
                request.Limit /= 10;
                continue;
            }

            yield return page;
            if (!page.More)
            {
                yield break;
            }

            request.Revision = request.Revision == 0 ? page.Header.Revision : request.Revision;
            request.Key = Append(page.Kvs[^1].Key, "\0");
        }
    }
}
