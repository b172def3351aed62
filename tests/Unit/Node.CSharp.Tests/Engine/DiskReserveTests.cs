using Kv.Node.Engine.Snapshots;
using Xunit;

namespace Kv.Node.Tests.Engine;

public sealed class DiskReserveTests
{
    [Theory]
    [InlineData(800, true)]
    [InlineData(100, false)]
    public void A_disk_is_shared_at_once_unless_files_being_deleted_explain_the_use(
        long own, bool isDedicated)
    {
        var free = 1000 - own;
        var reserve = new DiskReserve(TestNode.Context(), () => new(free, 1000), logged: () => 0);
        reserve.CheckShare(own);

        free = 50;
        reserve.CheckShare(ownBytes: 100);

        Assert.Equal(isDedicated, reserve.IsDedicated);
    }
}
