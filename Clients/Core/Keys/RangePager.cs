using Kv.Client.Core.Calls;
using Kv.Client.Core.Host;
using Kv.Client.Core.Messages;

namespace Kv.Client.Core.Keys;

/// <summary>Reads a range in pages, all at one revision, so that the caller receives keys early and memory
/// stays bounded. The protocol limits only the number of keys, so each page is sized by the previous one. A
/// sorted range needs a single request.</summary>
/// <param name="request">The whole range. Its limit applies to all pages together.</param>
internal sealed class RangePager(ClusterClient client, RangeRequest request)
{
    private const long FirstPageRows = 64;
    private const long PageRowsMax = 10_000;
    private const long PageBytes = 4 << 20;
    private const int RowOverheadBytes = 32;

    private readonly bool _isPaged = request is { RangeEnd.Length: > 0, SortOrder: SortOrder.None };
    private readonly long _revision = request.Revision;
    private RangeRequest? _next = request;
    private long _left = request.Limit > 0 ? request.Limit : long.MaxValue;
    private long _pageRows = FirstPageRows;
    private long _pageBytes = PageBytes;

    /// <summary>The header of the first page; null before it.</summary>
    public ResponseHeader? Header { get; private set; }

    /// <summary>The revision of the keys.</summary>
    public long Revision => _revision > 0 ? _revision : Header?.Revision ?? 0;

    public bool IsDone => _next is null;

    /// <summary>Reads the next page; null after the last.</summary>
    public async Task<KeyValue[]?> NextAsync(Call call)
    {
        while (_next is not null)
        {
            var read = _isPaged ? _next with { Limit = Math.Min(_left, _pageRows) } : _next;
            try
            {
                var page = await client.SendAsync(read, call).ConfigureAwait(false);
                Advance(read, page);
                return page.Kvs;
            }
            catch (Exception problem) when (_isPaged && read.Limit > 1 && IsTooLarge(problem.AsFailure()))
            {
                _pageRows = Math.Max(1, Math.Min(read.Limit / 16, FirstPageRows));
                _pageBytes = Math.Max(_pageBytes / 4, PageBytes / 64);
            }
            catch (Exception problem)
                when (Header is not null && !read.Serializable && problem.IsRefusal(RpcCode.OutOfRange))
            {
                // The revision of the first page is now in the future.
                throw Restored(client);
            }
        }

        return null;
    }

    /// <param name="keeps">Selects keys, so that only one page of the others is in memory.</param>
    public async Task<List<KeyValue>> ReadAllAsync(Call call, Func<KeyValue, bool>? keeps = null)
    {
        List<KeyValue> rows = [];
        while (await NextAsync(call).ConfigureAwait(false) is { } page)
        {
            rows.AddRange(keeps is null ? page : page.Where(keeps));
        }

        return rows;
    }

    public static Exception Restored(ClusterClient client) => client.Fail(
        FailureKind.Restored,
        RpcCode.OutOfRange,
        "the cluster was restored or replaced during the read: read the keys again");

    public static bool IsTooLarge(Failure? failure) =>
        failure is { IsSlow: true } or { LastError.IsResponseTooLarge: true };

    private void Advance(RangeRequest read, RangeResponse page)
    {
        Header ??= page.Header;
        if (page.Header.ClusterId != Header.ClusterId)
        {
            throw Restored(client);
        }

        var rows = page.Kvs;
        _left -= rows.Length;
        if (!_isPaged || !page.More || rows.Length == 0 || _left <= 0)
        {
            _next = null;
            return;
        }

        _next = read with { Key = [.. rows[rows.Length - 1].Key, 0], Revision = Revision };
        var bytes = rows.Sum(row => (long)row.Key.Length + row.Value.Length + RowOverheadBytes);
        _pageRows = Math.Max(1, Math.Min(PageRowsMax, _pageBytes * rows.Length / bytes));
    }
}
