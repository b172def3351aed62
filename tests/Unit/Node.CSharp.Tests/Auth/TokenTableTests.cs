using Kv.Node.Api.Auth;
using Xunit;

namespace Kv.Node.Tests.Auth;

public sealed class TokenTableTests
{
    private const long Ttl = 300_000;

    [Fact]
    public void A_user_that_leaks_tokens_loses_only_its_own_unused_tokens()
    {
        var table = new TokenTable(Ttl, countMax: 100);
        table.Add("idle", new("other", "hash", index: 1, now: 0));
        table.Add("busy", new("leaker", "hash", index: 2, now: 0));

        for (var now = 1; now <= 1_000; now++)
        {
            table.Find("busy", now)!.UsedAt = now;
            table.Add($"t{now}", new("leaker", "hash", index: 3, now));
            Assert.InRange(table.CountAt(now), Math.Min(now, 90), 100);
        }

        Assert.NotNull(table.Find("idle", 1_000));
        Assert.NotNull(table.Find("t1000", 1_000));
        Assert.Null(table.Find("t1", 1_000));
    }

    [Fact]
    public void Expired_tokens_are_not_found_and_stop_counting_without_a_login()
    {
        var table = new TokenTable(Ttl, countMax: 100);
        table.Add("token", new("user", "hash", index: 1, now: 0));

        Assert.NotNull(table.Find("token", Ttl));
        Assert.Null(table.Find("token", Ttl + 1));
        Assert.Equal(0, table.CountAt(Ttl + 1));
    }
}
