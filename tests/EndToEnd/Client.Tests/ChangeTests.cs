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
    public async Task A_restore_changes_a_secret_only_if_the_caller_says_so()
    {
        await _kv.PutSecretAsync(_folder + "password", "leaked");
        var good = await _kv.PutAsync(_folder + "pool", "1");
        await _kv.PutSecretAsync(_folder + "password", "rotated");
        await _kv.PutAsync(_folder + "pool", "2");

        var refusal =
            await Assert.ThrowsAsync<KvConflictException>(() => _kv.RestorePrefixAsync(_folder, good));
        var excluded = await _kv.RestorePrefixAsync(_folder, good, new() { ExcludeSecrets = true });
        var included = await _kv.RestorePrefixAsync(_folder, good, new() { IncludeSecrets = true });

        Assert.Contains("IncludeSecrets or ExcludeSecrets", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(_folder + "pool", Assert.Single(excluded).Key);
        Assert.Equal(_folder + "password", Assert.Single(included).Key);
    }

    [Fact]
    public async Task A_sync_takes_over_an_expiring_key_only_if_the_caller_says_so()
    {
        await _kv.PutAsync(_folder + "k0", "node1", TimeSpan.FromHours(1));

        var refusal =
            await Assert.ThrowsAsync<KvConflictException>(() => _kv.SyncPrefixAsync(_folder, Values(1)));
        await _kv.SyncPrefixAsync(_folder, Values(1), new() { OverwriteExpiring = true });

        Assert.Contains("OverwriteExpiring", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(0, (await _kv.GetAsync(_folder + "k0"))!.LeaseId);
    }

    [Fact]
    public async Task A_reference_to_a_secret_and_a_prefix_with_a_star_are_refused()
    {
        KvValue reference = "kv-secret:" + new string('1', 32);
        Dictionary<string, KvValue> settings = new() { ["banner"] = reference };

        await Assert.ThrowsAsync<ArgumentException>(() => _kv.PutAsync(_folder + "banner", reference));
        await Assert.ThrowsAsync<ArgumentException>(() => _kv.SyncPrefixAsync(_folder, settings));
        Assert.Throws<ArgumentException>(() => _kv.Transaction().Put(_folder + "banner", reference));
        await Assert.ThrowsAsync<ArgumentException>(() => _kv.SyncPrefixAsync(_folder + "*", Values(1)));
    }

    [Fact]
    public async Task Changes_are_undone_one_after_the_other()
    {
        foreach (var release in new[] { "1", "2", "3" })
        {
            await _kv.PutAsync(_folder + "release", release);
        }

        foreach (var change in await _kv.GetChangesAsync(_folder).Take(2).ToListAsync())
        {
            await _kv.UndoAsync(change);
        }

        Assert.Equal("1", (await _kv.GetAsync(_folder + "release"))!.Value.ToString());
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
