using System.Text;
using Kv.Core.Apply;
using Kv.Core.Mvcc;
using Kv.Node.Api.Inventories;
using Xunit;

namespace Kv.Node.Tests.Commands;

public sealed class LockClaimsTests
{
    private readonly LockClaims _claims = new();
    private long _revision;

    [Theory]
    [InlineData("job/1f", 0x1f, "", true)]
    [InlineData("job/-1f", -0x1f, "", true)]
    [InlineData("job/1f", 0x20, "kv-lock; owner=ci", true)]
    [InlineData("job/1f", 0x20, "", false)]
    [InlineData("job/0", 0, "kv-lock; owner=ci", false)]
    public void A_claim_has_a_lease_and_either_its_id_or_a_note(
        string key, long lease, string value, bool isClaim)
    {
        Put(key, lease, value);
        Assert.Equal(isClaim ? 1 : 0, _claims.List(_ => null)!.Length);
    }

    [Fact]
    public void A_shared_lock_has_several_holders()
    {
        for (var lease = 1; lease <= 3; lease++)
        {
            Put($"job/{lease}", lease, "kv-lock; max=2");
        }

        Assert.Equal([true, true, false], _claims.List(_ => null)!.Select(claim => claim.IsHolder));
    }

    [Theory]
    [InlineData(0, 600)]
    [InlineData(45, 45)]
    public void The_time_to_live_is_that_of_the_last_checkpoint(long remaining, long expected)
    {
        Put("job/1", 1, "");
        Assert.Equal(expected, Assert.Single(_claims.List(id => new Lease(id, 600, remaining))!).Ttl);
    }

    [Fact]
    public void Too_many_claims_give_no_list_instead_of_a_part()
    {
        for (var lease = 1; lease <= LockClaims.CountMax; lease++)
        {
            Put($"job/{lease:x}", lease, "");
        }

        Assert.Equal(LockClaims.CountMax, _claims.List(_ => null)!.Length);
        Put("other/1", 1, "");
        Assert.Null(_claims.List(_ => null));
    }

    private void Put(string key, long lease, string value)
    {
        var (name, bytes) = (Encoding.UTF8.GetBytes(key), Encoding.UTF8.GetBytes(value));
        Assert.True(LockClaims.MayBeClaim(name));
        _revision++;
        _claims.Put(new Row(name, bytes, _revision, _revision, 0, 1, lease, false), bytes);
    }
}
