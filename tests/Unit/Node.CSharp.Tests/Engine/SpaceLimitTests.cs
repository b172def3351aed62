using System.Globalization;
using Kv.Core.Apply;
using Kv.Node.Engine.Replication;
using Xunit;

namespace Kv.Node.Tests.Engine;

public sealed class SpaceLimitTests
{
    /// <param name="disks">The spare bytes and the state of each voter's disk; this member comes
    /// first.</param>
    [Theory]
    [InlineData("900 own, 800 own, 100 own", "100 own", 50, true)]
    [InlineData("900 own, 800 own, -1 own", "-1 own", -1, false)]
    [InlineData("900 own, 800 own, -1 shared", "800 own", 400, false)]
    [InlineData("900 own, 800 own, -1 spent", "800 own", 400, false)]
    [InlineData("900 own, 800 own, 100 down", "800 own", 400, false)]
    [InlineData("900 own, 800 down, 100 shared", "100 shared", 50, false)]
    [InlineData("900 own, -1 shared, -1 shared", "-1 shared", -1, false)]
    [InlineData("-1 shared, 800 own, 700 own", "700 own", 350, true)]
    [InlineData("-1 spent, 800 own, 700 own", "700 own", 350, true)]
    [InlineData("-1 own, 800 own, 700 own", "-1 own", -1, true)]
    [InlineData("-1 shared, 800 own, 700 down", "-1 shared", -1, false)]
    [InlineData("-1 shared, 800 down, 700 down", "-1 shared", -1, false)]
    [InlineData("100 shared", "100 shared", 50, false)]
    public void The_first_dedicated_disk_or_a_majority_of_disks_limits_the_store(
        string disks, string first, long admitted, bool hasOtherMajority)
    {
        var voters = ParseAll(disks);

        var limit = SpaceLimit.Of(StoreState.CreateJoining(1, []), voters[0], voters);

        Assert.Equal((first, admitted), (limit.Disk!.Name, limit.AdmittedBytes));
        Assert.Equal(hasOtherMajority, limit.HasOtherMajority);
    }

    [Theory]
    [InlineData("-1 spent, 800 own, -1 own", true)]
    [InlineData("-1 spent, 800 own, -1 spent", false)]
    [InlineData("-1 spent, 800 own, 700 down", false)]
    public void A_full_member_keeps_its_reserve_while_the_others_take_entries(string disks, bool canCommit)
    {
        var voters = ParseAll(disks);

        var limit = SpaceLimit.Of(StoreState.CreateJoining(1, []), voters[0], voters);

        Assert.Equal(canCommit, limit.OthersCanCommit);
    }

    private static List<VoterCapacity> ParseAll(string disks) =>
        [.. disks.Split(", ").Select((disk, place) => Parse(disk) with { IsSelf = place == 0 })];

    private static VoterCapacity Parse(string disk)
    {
        var (spare, state) =
            (long.Parse(disk.Split(' ')[0], CultureInfo.InvariantCulture), disk.Split(' ')[1]);
        var capacity = new StoreCapacity(
            0, 0, 1, new(0, 0), Spare: spare, IsDedicated: state != "shared", IsSpent: state == "spent");
        return new(disk, capacity, ReportedAtSize: 0, IsConnected: state != "down");
    }
}
