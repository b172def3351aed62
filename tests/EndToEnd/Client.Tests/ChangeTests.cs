using Kv.Client.Tests.Faults;

namespace Kv.Client.Tests;

/// <summary>Changes of many keys, and the records of revisions.</summary>
[Collection(SharedServer.Name)]
public sealed class ChangeTests(SharedServer server)
{
    private readonly KvClient _kv = server.Client;
    private readonly string _folder = $"{Guid.NewGuid():n}/";

    [Fact]
    public async Task Each_change_of_a_prefix_is_one_revision()
    {
        var (first, second) = (_folder + "a/", _folder + "b/");
        var options = new KvChangeOptions { Comment = "why ä" };
        var synced = await _kv.SyncPrefixAsync(first, Values(300), options);
        await _kv.CopyPrefixAsync(first, second, options);
        await Assert.ThrowsAsync<KvConflictException>(() => _kv.RenamePrefixAsync(first, second));
        await _kv.RenamePrefixAsync(first, second, options with { Overwrite = true });
        await _kv.RestorePrefixAsync(first, synced[0].Revision, options);

        var changes = await _kv.GetChangesAsync(_folder).ToListAsync();
        Assert.Equal([300, 600, 300, 300], changes.Select(change => change.Changes.Count));
        Assert.All(changes, change => Assert.Equal("why ä", change.Record.Comment));
        Assert.Equal(synced[0].Revision, changes[^1].Record.Revision);
        await Assert.ThrowsAsync<KvConflictException>(() => _kv.UndoAsync(changes[1]));
        await Assert.ThrowsAsync<ArgumentException>(() => _kv.CopyPrefixAsync("app", second));
    }

    [Fact]
    public async Task A_large_transaction_is_one_revision_and_keeps_its_conditions()
    {
        Assert.True((await Large().CommitAsync()).Succeeded);
        Assert.False((await Large().CommitAsync()).Succeeded);

        var change = Assert.Single(await _kv.GetHistoryAsync(_folder + "k299").ToListAsync());
        Assert.Equal("large", change.Record!.Comment);
        Assert.NotNull(change.Record.Time);

        KvTransaction Large() => Values(300).Aggregate(
            _kv.Transaction().If(KvCondition.Unchanged(_folder + "k0", 0)).WithComment("large"),
            (transaction, pair) => transaction.Put(_folder + pair.Key, pair.Value));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_change_whose_response_is_lost_succeeds_once(bool isModule)
    {
        await _kv.SyncPrefixAsync(_folder + "a/", Values(300));
        using var relay = FaultyRelay.To(server.Server.Endpoint);
        using var kv = TestClients.Client($"Endpoints={relay.Url}");
        using var shell = isModule ? ModuleDriver.Connect(new([relay.Url])) : null;
        relay.MutesLargeRequests = true;

        Task renaming = shell is null
            ? kv.RenamePrefixAsync(_folder + "a/", _folder + "b/")
            : ModuleDriver.RunAsync(
                shell, $"Rename-KvKey {_folder}a/ {_folder}b/ -Prefix -ErrorAction Stop; 1");
        await Eventually.Holds(async () => await _kv.GetAsync(_folder + "b/k0") is not null, "it is applied");
        relay.MutesLargeRequests = false;
        relay.Reset();

        await renaming;
        Assert.Equal(2, await _kv.GetChangesAsync(_folder).CountAsync());
    }

    private static Dictionary<string, KvValue> Values(int count) =>
        Enumerable.Range(0, count).ToDictionary(at => $"k{at}", KvValue (at) => $"{at}");
}
