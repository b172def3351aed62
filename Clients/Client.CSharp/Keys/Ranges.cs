using System.Runtime.CompilerServices;
using System.Text;
using Google.Protobuf;
using Kv.Client.Transport;
using Kv.Node.Protos;

namespace Kv.Client;

/// <summary>Keys and ranges of keys in etcd's encoding.</summary>
internal static class Ranges
{
    private const int FirstPageKeys = 64;
    private const int PageKeysMax = 1000;
    private const long PageBytes = 4 << 20;

    /// <summary>A range end that selects all keys from the start key onwards.</summary>
    public static readonly ByteString Open = ByteString.CopyFrom(0);

    /// <summary>Rejects unpaired surrogates that no key decodes to, since different strings would then be the same key.</summary>
    public static ByteString Encode(string text, [CallerArgumentExpression(nameof(text))] string? name = null)
    {
        var bytes = KeyText.Encode(text ?? throw new ArgumentNullException(name));
        return !KeyText.HasSurrogates(text) || KeyText.Decode(bytes.Span) == text
            ? bytes
            : throw new EncoderFallbackException($"{name} contains an unpaired surrogate");
    }

    public static ByteString Key(string key, [CallerArgumentExpression(nameof(key))] string? name = null)
    {
        ArgumentException.ThrowIfNullOrEmpty(key, name);
        return Encode(key);
    }

    public static ByteString Append(ByteString key, string suffix) => ByteString.CopyFrom([.. key.Span, .. Encode(suffix).Span]);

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

    public static (ByteString Key, ByteString End) OfPrefix(ByteString prefix) => (PrefixStart(prefix), PrefixEnd(prefix));

    /// <summary>Reads a range page by page, all at one revision; 0 means that of the first page. The protocol limits only the number of
    /// keys, so each page is sized by the previous one.</summary>
    public static async IAsyncEnumerable<RangeResponse> ReadPagesAsync(
        Connection connection, (ByteString Key, ByteString End) range, long revision, [EnumeratorCancellation] CancellationToken stop = default)
    {
        var request = new RangeRequest { Key = range.Key, RangeEnd = range.End, Revision = revision, Limit = FirstPageKeys };
        var bytes = PageBytes;
        ulong? clusterId = null;
        while (true)
        {
            RangeResponse page;
            try
            {
                page = await connection.ReadAsync(Rpc.Range, request, stop: stop).ConfigureAwait(false);
            }
            catch (KvException problem) when (request.Limit > 1 && (problem is KvUnavailableException { IsSlow: true } || Failures.IsResponseTooLarge(problem.Message)))
            {
                (request.Limit, bytes) = (Math.Max(request.Limit / 16, 1), Math.Max(bytes / 4, PageBytes / 64));
                continue;
            }

            if (page.Header.ClusterId != (clusterId ??= page.Header.ClusterId))
            {
                throw new KvHistoryLostException(
                    "the cluster was restored or replaced during the read: read the keys again");
            }

            yield return page;
            if (!page.More)
            {
                yield break;
            }

            request.Revision = request.Revision == 0 ? page.Header.Revision : request.Revision;
            request.Key = Append(page.Kvs[^1].Key, "\0");
            request.Limit = Math.Clamp(bytes * page.Kvs.Count / page.CalculateSize(), 1, PageKeysMax);
        }
    }
}
