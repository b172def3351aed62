using Kv.Core.Apply;
using Kv.Node.Options;
using Kv.Node.Storage;
using Xunit;

namespace Kv.Node.Tests.Storage;

public sealed class RosterFileTests
{
    [Fact]
    public void A_changed_id_is_reported_as_damage()
    {
        var (disk, options) = (new FaultDisk(), new NodeOptions { DataDir = "/data" });
        disk.CreateDirectory("/data/member");
        var roster = new RosterFile(disk, options);
        roster.Write(Roster.Parse("1=a"));
        Assert.Equal("1=a", roster.Read().Text);

        using (var file = disk.Open(DataDirectory.Roster(options)))
        {
            file.Write("1=b"u8, 0);
        }

        Assert.Throws<DamagedRosterException>(roster.Read);
    }
}
