using Kv.Core.Apply;
using Xunit;
using Kv.Node.Peers.Etcd;

namespace Kv.Node.Tests.Peers.Etcd;

public class EtcdMemberTreeTests
{
    [Fact]
    public void Members_are_read_back_as_they_were_written()
    {
        var started = new Member(0xabc, "e1", ["http://127.0.0.1:2380"], ["http://127.0.0.1:2379", "http://[::1]:2379"], false);
        var added = new Member(0x16419ad9d6986d25, "", ["http://127.0.0.1:3380"], [], true);

        var tree = EtcdMemberTree.Read(EtcdMemberTree.Write(StoreState.Create(7, [started, added])));

        Assert.Equal([0xabcUL, 0x16419ad9d6986d25], tree.Members.Select(member => member.Id));
        Assert.Equal(["e1", ""], tree.Members.Select(member => member.Name));
        Assert.Equal(started.PeerUrls, tree.Members[0].PeerUrls);
        Assert.Equal(started.ClientUrls, tree.Members[0].ClientUrls);
        Assert.Equal([false, true], tree.Members.Select(member => member.IsLearner));
        Assert.Empty(tree.Removed);
        Assert.False(tree.HasUserData);
    }

    [Fact]
    public void Keys_of_the_v2_api_are_noticed()
    {
        var tree = EtcdMemberTree.Read(
            """{"Root":{"Path":"/","Children":{"1":{"Path":"/1","Children":{"a":{"Path":"/1/a","Value":"1","Children":null}}}}}}"""u8.ToArray());

        Assert.True(tree.HasUserData);
    }
}
