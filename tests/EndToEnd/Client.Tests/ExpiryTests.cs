namespace Kv.Client.Tests;

[Collection(SharedServer.Name)]
public sealed class ExpiryTests(SharedServer server)
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    private readonly KvClient _kv = server.Client;

    [Fact]
    public async Task An_update_keeps_the_expiry()
    {
        var revision = await _kv.PutAsync("expiry/updated", "old", Hour);
        var lease = await LeaseOfAsync(_kv, "expiry/updated");
        Assert.True(await _kv.TryUpdateAsync("expiry/updated", "new", revision));
        Assert.Equal(lease, await LeaseOfAsync(_kv, "expiry/updated"));
        Assert.False(await _kv.TryUpdateAsync("expiry/missing", "new", revision));
    }

    private static async Task<long> LeaseOfAsync(KvClient kv, string key) =>
        (await kv.GetAsync(key))!.LeaseId;
}
