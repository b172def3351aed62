using System.Diagnostics;
using Grpc.Core;
using Kv.Client.Tests.Faults;

namespace Kv.Client.Tests;

[Collection(SharedServer.Name)]
public sealed class KeyTests(SharedServer server)
{
    private readonly KvClient _kv = server.Client;

    [Fact]
    public async Task Conditions_select_the_operations()
    {
        Assert.True(await _kv.TryCreateAsync("if/a", new byte[] { 0, 255 }));
        Assert.False(await _kv.TryCreateAsync("if/a", "again"));
        Assert.False(await _kv.TryUpdateAsync("if/a", "stale", 1));
        var failed = await _kv.Transaction().If(KvCondition.Exists("if/b")).Delete("if/a").Else().Get("if/b").Get("if/a").CommitAsync();
        Assert.False(failed.Succeeded);
        Assert.Equal([null, [0, 255]], failed.Entries.Select(entry => entry?.Value.Bytes.ToArray()));
        var check = await _kv.Transaction().If(KvCondition.Exists("if/a")).CommitAsync();
        Assert.Equal((true, 0), (check.Succeeded, check.Entries.Count));
        Assert.Equal((true, false), (await _kv.DeleteAsync("if/a"), await _kv.DeleteAsync("if/a")));
    }

    [Fact]
    public async Task Deleting_a_prefix_spares_its_neighbors_and_needs_a_prefix()
    {
        await _kv.Transaction().Put("gone/a", "").Put("gone/b/c", "").Put("gone0", "").CommitAsync();
        Assert.Equal((2, 0), (await _kv.DeletePrefixAsync("gone/"), await _kv.DeletePrefixAsync("gone/")));
        await Assert.ThrowsAsync<ArgumentException>(() => _kv.DeletePrefixAsync(""));
        Assert.Equal(["gone0"], (await _kv.GetAllAsync("gone")).Entries.Keys);
    }

    [Fact]
    public async Task All_pages_of_a_list_have_one_revision()
    {
        var keys = Enumerable.Range(0, 1100).Select(number => $"page/{number:0000}").ToList();
        await Task.WhenAll(keys.Chunk(100).Select(part => part.Aggregate(_kv.Transaction(), (all, key) => all.Put(key, "")).CommitAsync()));
        var listed = new List<string>();
        await foreach (var entry in _kv.ListAsync("page/"))
        {
            listed.Add(entry.Key);
            if (listed.Count == 1)
            {
                await _kv.Transaction().DeletePrefix("page/").CommitAsync();
            }
        }

        Assert.Equal(keys, listed);
        Assert.Empty((await _kv.GetAllAsync("page/")).Entries);
    }

    [Fact]
    public async Task A_watch_returns_one_batch_per_revision_and_ends_with_its_token_or_client()
    {
        using var kv = new KvClient(server.ConnectionString);
        var from = (await kv.Transaction().Put("w/a", "1").Put("w/ab", "2").CommitAsync()).Revision;
        await kv.DeleteAsync("w/a");
        Assert.Equal(["w/a=1 w/ab=2", "w/a="], await ShowAsync(kv.WatchAsync("w/", from)));
        Assert.Equal(["w/a=1", "w/a="], await ShowAsync(kv.WatchKeyAsync("w/a", from)));

        using var stop = new CancellationTokenSource();
        await using var canceled = kv.WatchAsync("w/", from + 1, stop.Token).GetAsyncEnumerator();
        await using var closed = kv.WatchAsync("w/", from + 1).GetAsyncEnumerator();
        Assert.True(await canceled.MoveNextAsync() && await closed.MoveNextAsync());
        var (first, second) = (canceled.MoveNextAsync().AsTask(), closed.MoveNextAsync().AsTask());
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => first);
        kv.Dispose();
        await Assert.ThrowsAsync<ObjectDisposedException>(() => second);

        static ValueTask<List<string>> ShowAsync(IAsyncEnumerable<KvChangeBatch> watch) =>
            watch.Take(2).Select(batch => string.Join(' ', batch.Changes.Select(change => $"{change.Key}={change.Entry?.Value}"))).ToListAsync();
    }

    [Fact]
    public async Task A_watch_that_is_not_read_holds_up_nothing_else()
    {
        var from = await _kv.PutAsync("slow", "");
        await using var stalled = _kv.WatchAsync("slow", from).GetAsyncEnumerator();
        await stalled.MoveNextAsync();
        await Task.WhenAll(Enumerable.Range(0, 20).Select(_ => _kv.PutAsync("slow", new byte[1 << 20])));
        Assert.Equal(21, (await _kv.WatchAsync("slow", from).ElementAtAsync(20)).Changes[0].Entry!.Version);
        await stalled.MoveNextAsync();
        Assert.Equal(2, stalled.Current.Changes[0].Entry!.Version);
    }

    [Fact]
    public async Task A_refusal_is_definite_and_traced()
    {
        using var trace = new TestTrace();
        var refusal = await Assert.ThrowsAsync<KvException>(() => _kv.Transaction().Put("twice", "").Put("twice", "").CommitAsync());
        Assert.Equal(StatusCode.InvalidArgument, refusal.StatusCode);
        var span = Assert.Single(trace.Spans);
        Assert.Equal(("Txn", ActivityStatusCode.Error), (span.OperationName, span.Status));
        Assert.Equal("3", span.GetTagItem("db.response.status_code"));
    }

    [Fact]
    public async Task A_silent_first_endpoint_gets_no_write()
    {
        using var silent = FaultyRelay.To(server.Server.Endpoint);
        silent.IsCut = true;
        using var kv = TestClients.Client($"Endpoints={silent.Url},{server.Server.Endpoint}");
        Assert.True(await kv.TryCreateAsync("second", ""));
        using var alone = new KvClient($"Endpoints={silent.Url};Timeout=0.2");
        await Assert.ThrowsAsync<KvUnavailableException>(() => alone.PutAsync("never", ""));
    }

    [Fact]
    public async Task Mistaken_keys_are_rejected()
    {
        Assert.Throws<ArgumentException>(() => _kv.Transaction().DeletePrefix(""));
        await Assert.ThrowsAnyAsync<ArgumentException>(() => _kv.PutAsync("\ud800", ""));
        await Assert.ThrowsAsync<ArgumentNullException>(() => _kv.GetAllAsync(null!));
    }

    [Fact]
    public async Task Keys_that_are_not_text_stay_distinct_and_can_be_used()
    {
        await KvCtl.TryWithInputAsync(
            "\nput \"raw/\\xfe\" 1\nput \"raw/\\xff\" 2\n\n\n",
            [$"--endpoints={server.Server.Endpoint}", "txn"]);
        await using var view = await _kv.OpenViewAsync("raw/");
        var both = view.Current;
        Assert.Equal(2, both.Entries.Count);
        Assert.True(await _kv.DeleteAsync(both.Entries.Keys.First()));
        Assert.Equal("2", Assert.Single((await view.WaitForChangeAsync(both)).Entries).Value.Value.ToString());
        await Assert.ThrowsAnyAsync<ArgumentException>(() => _kv.PutAsync("\udcc3\udca4", "the bytes of ä"));
    }

    [Fact]
    [Trait("Tier", "extended")]
    public async Task A_key_with_a_fixed_time_expires_while_its_client_runs()
    {
        await _kv.PutAsync("brief", "", TimeSpan.FromSeconds(5));
        await Eventually.Holds(() => _kv.TryCreateAsync("brief", "", TimeSpan.FromHours(1)), "the key expires");
        Assert.False(await _kv.TryCreateAsync("brief", "", TimeSpan.FromHours(1)));
        Assert.NotEqual(0, (await _kv.GetAsync("brief"))!.LeaseId);
    }
}
