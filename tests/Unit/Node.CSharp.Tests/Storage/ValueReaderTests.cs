using Kv.Core.Mvcc;
using Kv.Node.Protocol;
using Kv.Node.Storage.Values;
using Kv.Node.Tests.Watch;
using Xunit;

namespace Kv.Node.Tests.Storage;

/// <summary>Tests reads of values that are not cached, have moved, or are damaged.</summary>
public sealed class ValueReaderTests
{
    private readonly TestStore _store = new();
    private readonly StubValueFile _file = new();
    private readonly StubValueSource _source = new();

    [Theory]
    [InlineData("abc", "prefetch 0, read 0, read 1, read 2")]
    [InlineData("cba", "prefetch 2, prefetch 1, prefetch 0, read 2, read 1, read 0")]
    public async Task Scans_and_snapshots_request_all_values_ahead_unless_they_are_consecutive(string keys, string calls)
    {
        keys.ToList().ForEach(key => _store.Put($"{key}", $"{key}"));
        var (hash, read) = (ValueReader.Hash(_store.State), "");
        _store.MoveTo(_file);

        await _source.Reader.ScanAsync([Get("a"), Get("b"), Get("c")], (_, value) => read += (char)value.Span[0], default);

        Assert.Equal(("abc", hash), (read, await _source.Reader.HashAsync(_store.State)));
        Assert.Equal($"{calls}, {calls}", string.Join(", ", _file.Calls));
    }

    [Fact]
    public async Task A_value_of_a_deleted_file_is_read_from_its_new_place_until_it_is_compacted()
    {
        _store.Put("a", "old");
        _store.MoveTo(_file);
        var row = Get("a");
        _store.MoveTo(new StubValueFile());
        (_file.IsDeleted, _source.State) = (true, _store.State);
        Assert.Equal("old"u8.ToArray(), (await _source.Reader.ReadAsync(row, default)).ToArray());

        _store.Compact(_store.Put("a", "new"));
        _store.Sweep();
        _source.State = _store.State;

        var error = await Assert.ThrowsAsync<EtcdException>(async () => await _source.Reader.ReadAsync(row, default));
        Assert.Equal((EtcdErrors.Compacted.Message, 0), (error.Message, _source.Pins));
    }

    [Fact]
    public async Task A_blocked_watcher_holds_no_pin_and_is_cancelled_if_its_values_are_gone()
    {
        await using var fixture = new WatchFixture(new() { ResponseBytes = 1 }, isRunning: false);
        var session = fixture.Open();
        await session.CreateAsync("a");
        session.Writer.Block();
        fixture.Store.Put("a");
        fixture.Store.Put("a");
        fixture.Store.MoveTo(_file);
        var last = fixture.Store.Put("a");
        fixture.Hub.Advance();
        await Eventually.Holds(() => _file.Calls.Count == 2 && fixture.Values.Pins == 0, "the first value is loaded and the pin released");

        fixture.Store.Compact(last);
        _file.IsDeleted = true;
        session.Writer.Unblock();

        await session.EventsAsync(1);
        Assert.Equal(last, (await session.NextAsync()).CompactRevision);
        await session.AssertSilentAsync();
        Assert.Equal((0, 0), (fixture.Hub.QueuedBytes, fixture.Hub.Metrics.ResponseBytes.Value));
    }

    private Row Get(string key) => _store.State.Get(TestStore.Bytes(key), 0);
}
