using System.Text.Json.Nodes;

namespace Kv.Client.Tests;

/// <summary>Changes that would send watchers more than 4 MiB at once.</summary>
[Collection(SharedServer.Name)]
public sealed class WatcherLimitTests(SharedServer server)
{
    private static readonly string Megabyte = new('v', 1_000_000);

    private readonly KvClient _kv = server.Client;
    private readonly string _folder = $"{Guid.NewGuid():n}/";

    [Fact]
    public async Task A_change_of_a_prefix_names_both_ways_out_and_takes_either()
    {
        var error = await Assert.ThrowsAsync<KvException>(() => _kv.SyncPrefixAsync(_folder, Values()));
        Assert.Matches("4 MiB.*IsNonAtomic.*AllowLarge", error.Message);

        var whole = await _kv.SyncPrefixAsync(_folder, Values(), new() { AllowLarge = true });
        Assert.Equal([5], KeysPerRevision(whole));

        // The new values are small, so only the previous ones need several revisions.
        var small = Values().ToDictionary(one => one.Key, KvValue (_) => "small");
        var split = await _kv.SyncPrefixAsync(_folder, small, new() { IsNonAtomic = true });
        Assert.Equal([2, 2, 1], KeysPerRevision(split));
    }

    [Fact]
    public async Task A_few_large_values_do_not_split_the_other_keys_into_tiny_revisions()
    {
        var values = Values();
        foreach (var at in Enumerable.Range(0, 200))
        {
            values[$"small{at}"] = "v";
        }

        var written = await _kv.SyncPrefixAsync(_folder, values, new() { IsNonAtomic = true });
        Assert.Equal(205, written.Count);
        Assert.InRange(KeysPerRevision(written).Length, 2, 20);
    }

    [Fact]
    public async Task A_transaction_needs_the_permission()
    {
        var puts = Values().Aggregate(_kv.Transaction(), (all, one) => all.Put(_folder + one.Key, one.Value));
        var error = await Assert.ThrowsAsync<KvException>(() => puts.CommitAsync());
        Assert.Contains("AllowLarge", error.Message, StringComparison.Ordinal);
        Assert.True((await puts.AllowLarge().CommitAsync()).Succeeded);
    }

    [Fact]
    public async Task The_console_needs_a_confirmation_of_its_warning()
    {
        await _kv.SyncPrefixAsync(_folder + "a/", Values(), new() { AllowLarge = true });
        using var console = new JsonClient(server.Server.Endpoint);
        var order = new JsonObject
        {
            ["action"] = "Copy",
            ["isFolder"] = true,
            ["key"] = JsonClient.Base64(_folder + "a/"),
            ["target"] = JsonClient.Base64(_folder + "b/"),
        };
        var preview = (await console.PostAsync("/console/api/preview", order.ToJsonString())).Body;
        Assert.True((bool)preview["isLarge"]!);

        Assert.Contains("4 MiB", await ApplyAsync(allowLarge: false), StringComparison.Ordinal);
        Assert.Null(await _kv.GetAsync(_folder + "b/k0"));
        Assert.Null(await ApplyAsync(allowLarge: true));
        Assert.NotNull(await _kv.GetAsync(_folder + "b/k0"));

        async Task<string?> ApplyAsync(bool allowLarge)
        {
            order["approval"] = new JsonObject
            {
                ["id"] = Convert.ToBase64String(Guid.NewGuid().ToByteArray()),
                ["revision"] = (long)preview["revision"]!,
                ["count"] = 5,
                ["allowLarge"] = allowLarge,
            };
            var outcome = await console.PostAsync("/console/api/apply", order.ToJsonString());
            return (string?)outcome.Body["conflict"];
        }
    }

    private static Dictionary<string, KvValue> Values() =>
        Enumerable.Range(0, 5).ToDictionary(at => $"k{at}", KvValue (_) => Megabyte);

    private static int[] KeysPerRevision(IEnumerable<KvChange> written) =>
        [.. written.CountBy(one => one.Revision).Select(revision => revision.Value)];
}
