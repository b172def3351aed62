using System.Text;
using Kv.Core.Apply;
using Kv.Core.V2;
using Kv.Node.Tests.Leases;
using Kv.Node.V2;
using Xunit;

namespace Kv.Node.Tests.Http;

/// <summary>Tests that leases, v2 keys, users and roles count toward the quota of a node in this
/// process.</summary>
[Trait("Tier", "extended")]
public sealed class StorePartTests
{
    private const int Quota = 20_000;
    private const string Refusal = "database space exceeded";

    [Theory]
    [InlineData("leases", "v3/lease/grant", """{"ID":#,"TTL":3600}""", "v3/lease/revoke", """{"ID":#}""")]
    [InlineData(
        "users and roles", "v3/auth/role/add", """{"name":"#"}""", "v3/auth/role/delete", """{"role":"#"}""")]
    [InlineData(
        "users and roles", "v3/auth/user/add", """{"name":"#","options":{"no_password":true}}""",
        "v3/auth/user/delete", """{"name":"#"}""")]
    [InlineData("v2 keys", "PUT v2/keys/#?value=v", "", "DELETE v2/keys/#", "")]
    [InlineData("v2 keys", "PUT v2/keys/#?dir=true", "", "DELETE v2/keys/#?dir=true", "")]
    [InlineData("v2 keys", "PUT v2/auth/roles/#", """{"role":"#"}""", "DELETE v2/auth/roles/#", "")]
    public async Task A_leak_is_refused_after_a_warning_and_does_not_stop_keys(
        string part, string create, string createBody, string delete, string deleteBody)
    {
        await using var node = await StartAsync(Quota);
        var warnings = node.Engine.Context.Warnings;
        Assert.Empty(warnings.Current);
        var (next, warned) = (1, "");
        while (await TrySendAsync(node, create, createBody, next))
        {
            warned = warnings.Current.FirstOrDefault() ?? "";
            Assert.InRange(++next, 0, Quota / 160);
        }

        Assert.Contains($"% of the store is {part}: ", warned, StringComparison.Ordinal);
        Assert.Contains(
            warnings.Current, text => text.Contains($"refuses new {part}", StringComparison.Ordinal));
        Assert.InRange(node.Engine.Store.State.SizeBytes, Quota * 0.85, Quota * 0.9);
        Assert.True(await TrySendAsync(node, "v3/kv/put", """{"key":"YQ=="}"""));
        Assert.Empty(node.Engine.Store.State.Alarms);

        for (var i = 1; i < next; i++)
        {
            Assert.True(await TrySendAsync(node, delete, deleteBody, i));
        }

        Assert.Empty(warnings.Current);
        Assert.True(await TrySendAsync(node, create, createBody, next));
    }

    [Fact]
    public async Task A_store_full_of_keys_refuses_locks_and_leases_but_neither_roles_nor_v2_keys()
    {
        await using var node = await StartAsync(Quota);
        await node.Engine.GrantAsync(1, 3600);
        await node.Engine.PutAsync(new string('k', Quota));

        Assert.False(await TrySendAsync(node, "v3/lock/lock", """{"name":"YQ==","lease":1}"""));
        await Eventually.Holds(() => node.Engine.Store.State.Alarms.Count == 1, "the alarm is raised");
        Assert.False(await TrySendAsync(node, "v3/lease/grant", """{"TTL":60}"""));
        Assert.True(await TrySendAsync(node, "v3/auth/role/add", """{"name":"r"}"""));
        Assert.True(await TrySendAsync(node, "PUT v2/keys/a?value=v"));
    }

    [Fact]
    public async Task V2_keys_above_the_quota_open_and_can_be_replaced_and_deleted()
    {
        await using var cluster = new EngineCluster(1, options => options with { QuotaBackendBytes = Quota });
        var large = new V2Request(V2Operation.Set, "/a"u8.ToArray(), 1) { Value = new byte[2 * Quota] };
        await (await cluster.LeaderAsync()).Store.ProposeOwnAsync(Command.NewV2Write(large), default);
        await cluster.StopAsync(0);
        cluster.Start(0);
        var store = (await cluster.LeaderAsync()).Store;
        var small = new V2Request(V2Operation.Set, "/b"u8.ToArray(), 1);

        var refusal = await Assert.ThrowsAsync<Protocol.EtcdException>(() => WriteAsync(small));
        Assert.Contains(Refusal, refusal.Message, StringComparison.Ordinal);
        Assert.Null((await WriteAsync(large)).Error);
        Assert.Null((await WriteAsync(new(V2Operation.Delete, large.Path, 1))).Error);
        Assert.Null((await WriteAsync(small)).Error);

        // After a long step of its clock, a member waits for one heartbeat interval before it writes.
        async Task<V2Reply> WriteAsync(V2Request request)
        {
            var writing = store.WriteV2Async(request, default);
            await cluster.PassUntilAsync(() => writing.IsCompleted);
            return await writing;
        }
    }

    [Fact]
    public async Task Replacing_a_large_v2_value_never_fills_the_store_and_keeps_the_newest_events()
    {
        await using var node = await StartAsync(2 << 20);
        var value = new string('v', 200_000);
        var previous = 0UL;
        for (var i = 0; i < 40; i++)
        {
            using var form = new FormUrlEncodedContent([new("value", value)]);
            using var response = await node.Http.PutAsync(new Uri("v2/keys/a", UriKind.Relative), form);
            response.EnsureSuccessStatusCode();

            var state = node.Engine.Store.State.V2;
            Assert.InRange(state.HistoryBytes, 0, 5 << 20);
            Assert.Equal(200, (await node.GetAsync($"v2/keys/a?wait=true&waitIndex={previous + 1}")).Status);
            previous = state.Find("/a"u8.ToArray()).Item2.ModifiedIndex;
        }
    }

    [Fact]
    public async Task Discovery_tokens_cause_a_warning_before_they_are_refused()
    {
        await using var node = await RunningNode.StartAsync();
        await AddTokensAsync(0, 8_000);
        Assert.Empty(node.Engine.Context.Warnings.Current);

        Assert.Equal(200, (await node.GetAsync("new")).Status);
        var warning = Assert.Single(node.Engine.Context.Warnings.Current);
        Assert.Contains("discovery tokens", warning, StringComparison.Ordinal);

        await AddTokensAsync(8_001, 1_999);
        Assert.Equal(503, (await node.GetAsync("new")).Status);

        Task AddTokensAsync(int first, int count) => WriteEachAsync(first, count, i =>
            node.Engine.Store.WriteV2Async(
                new(V2Operation.Set, Encoding.ASCII.GetBytes($"/_etcd/registry/{i}"), 1), default));
    }

    [Fact]
    public async Task Clients_cannot_raise_more_than_a_thousand_alarms()
    {
        await using var node = await RunningNode.StartAsync();
        await WriteEachAsync(first: 1, count: 1_000, async id =>
            await node.Engine.Store.ProposeOwnAsync(
                Command.NewAlarmRaise((ulong)id, AlarmKind.NoSpace), default));

        Assert.Equal(429, await ChangeAsync("ACTIVATE", 1_001));
        Assert.Equal(200, await ChangeAsync("DEACTIVATE", 1));

        async Task<int> ChangeAsync(string action, int id)
        {
            var body = $$"""{"action":"{{action}}","memberID":{{id}},"alarm":"NOSPACE"}""";
            return (await node.PostAsync("v3/maintenance/alarm", body)).Status;
        }
    }

    /// <summary>Sends a few writes at a time. On a busy machine, the last of thousands times out.</summary>
    private static async Task WriteEachAsync(int first, int count, Func<int, Task> write)
    {
        foreach (var numbers in Enumerable.Range(first, count).Chunk(25))
        {
            await Task.WhenAll(numbers.Select(write));
        }
    }

    private static Task<RunningNode> StartAsync(long quota) =>
        RunningNode.StartAsync(
            configure: options => options with { EnableV2 = true, QuotaBackendBytes = quota });

    /// <summary>Sends a request in which "#" stands for a number. Returns false if the store has no
    /// space.</summary>
    /// <param name="target">A path for POST, or a method and a path.</param>
    private static async Task<bool> TrySendAsync(
        RunningNode node, string target, string body = "", int number = 0)
    {
        string Fill(string text) => text.Replace("#", $"{number}", StringComparison.Ordinal);
        var words = Fill(target).Split(' ');
        var method = new HttpMethod(words.Length > 1 ? words[0] : "POST");
        using var request = new HttpRequestMessage(method, new Uri(words[^1], UriKind.Relative))
        {
            Content = new StringContent(Fill(body), Encoding.UTF8, "application/json"),
        };
        using var response = await node.Http.SendAsync(request);
        if (!response.IsSuccessStatusCode)
        {
            Assert.Contains(Refusal, await response.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        }

        return response.IsSuccessStatusCode;
    }
}
