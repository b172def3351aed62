// Reads a range in pages, all at the revision of the first, so that the pipeline receives keys early and memory stays bounded.
// The page size adapts to the size of the rows. Any sort order other than ascending by key needs the whole range in one request.

using System;
using System.Threading.Tasks;
using Kv.PowerShell.Client.Json;
using Kv.PowerShell.Errors;

namespace Kv.PowerShell.Client;

internal sealed class RangePager
{
    private const long FirstPageRows = 64;
    private const long PageRowsMax = 10_000;
    private const long PageBytes = 4 * 1024 * 1024;

    private readonly KvClient _client;
    private readonly RangeRequest _next;
    private readonly bool _isLimited;
    private readonly bool _isPaged;
    private long _left;
    private long _pageRows = FirstPageRows;
    private long _pageBytes = PageBytes;
    private bool _isDone;

    /// <param name="client">The connection to read from.</param>
    /// <param name="template">The request to read in pages; it is not changed.</param>
    /// <param name="limit">The maximum number of rows, or 0 for no limit.</param>
    public RangePager(KvClient client, RangeRequest template, long limit)
    {
        _client = client;
        _next = template.Clone();
        _isPaged = template.RangeEnd is not null && template.SortOrder is null;
        _isLimited = limit > 0;
        _left = limit;
    }

    /// <summary>The store's revision when the first page was read.</summary>
    public long Revision { get; private set; }

    /// <summary>The header of the latest page.</summary>
    public ResponseHeader? Header { get; private set; }

    /// <summary>Reads the next page; null after the last.</summary>
    public async Task<KeyValue[]?> NextAsync(KvCall call)
    {
        if (_isDone)
        {
            return null;
        }

        _next.Limit = _isPaged ? (_isLimited ? Math.Min(_left, _pageRows) : _pageRows) : _left;
        RangeResponse page;
        try
        {
            page = await _client.RangeAsync(_next, call).ConfigureAwait(false);
        }
        catch (KvException failure) when (failure.IsSlow && _isPaged && _next.Limit > 1)
        {
            (_pageRows, _pageBytes) = (Math.Max(1, Math.Min(_next.Limit / 16, FirstPageRows)), Math.Max(_pageBytes / 4, PageBytes / 64));
            return await NextAsync(call).ConfigureAwait(false);
        }

        Revision = Revision == 0 ? page.Header?.Revision ?? 0 : Revision;
        Header = page.Header;
        Advance(page);
        return page.Kvs;
    }

    private void Advance(RangeResponse page)
    {
        _left = _isLimited ? _left - page.Kvs.Length : 0;
        if (!_isPaged || !page.More || page.Kvs.Length == 0 || (_isLimited && _left <= 0))
        {
            _isDone = true;
            return;
        }

        var last = page.Kvs[page.Kvs.Length - 1].Key;
        var start = new byte[last.Length + 1];
        Array.Copy(last, start, last.Length);
        _next.Key = start;
        _next.Revision = _next.Revision > 0 ? _next.Revision : Revision;

        long bytes = 1;
        foreach (var row in page.Kvs)
        {
            bytes += row.Key.Length + row.Value.Length;
        }

        _pageRows = Math.Max(1, Math.Min(PageRowsMax, _pageBytes * page.Kvs.Length / bytes));
    }
}
