using Harness;
using Kv.Core.Apply;
using Kv.Core.Raft;
using Kv.Node.Peers;
using Kv.Node.Peers.Etcd;
using Kv.Node.Platform;
using Kv.Node.Storage.EtcdFile;
using Kv.Node.Storage.Values;
using Xunit;

namespace Kv.Node.Tests.Peers.Etcd;

public sealed class RecordedFileTests
{
    /// <summary>The file also has what clients cannot see, such as the remaining times of leases from checkpoints.</summary>
    [Theory]
    [InlineData("3.6.14", "one")]
    [InlineData("3.6.14", "upgraded")]
    [InlineData("3.7.1", "one")]
    [InlineData("3.7.1", "upgraded")]
    public void The_data_file_of_etcd_has_the_same_state_as_its_log(string release, string set)
    {
        var recorded = new RecordedEtcd(release, set);
        var directory = Directory.CreateTempSubdirectory("kv-recorded-file-").FullName;
        try
        {
            recorded.ExtractData(directory, "/db");
            var fromLog = PlayedMember.Replay(release, recorded, recorded.ReadLog());
            var import = EtcdFileImport.Read(new PhysicalDisk(), Path.Combine(directory, "member/snap/db"));

            var fromFile = import.ToMemberState(fromLog.ClusterId, fromLog.Mark, import.ReadCluster()!, fromLog.Etcd);

            Assert.Contains(fromLog.Leases, lease => lease.RemainingTtl > 0 || set != "one");
            Assert.Equal(fromLog.Leases.Select(Describe), fromFile.Leases.Select(Describe));
            Assert.Equal(fromLog.Members.Select(Describe), fromFile.Members.Select(Describe));
            Assert.Equal(fromLog.RemovedMembers, fromFile.RemovedMembers);
            Assert.Equal(fromLog.ClusterVersion, fromFile.ClusterVersion);
            Assert.Equal(fromLog.StateHash(), fromFile.StateHash());
        }
        finally
        {
            Directory.Delete(directory, recursive: true);
        }
    }

    /// <summary>A member that cannot read the log gets such a snapshot from a Kv leader.</summary>
    [Theory]
    [InlineData("3.6.14")]
    [InlineData("3.7.1")]
    public async Task A_snapshot_for_an_etcd_member_has_the_whole_state(string release)
    {
        var recorded = new RecordedEtcd(release, "one");
        var state = PlayedMember.Replay(release, recorded, recorded.ReadLog());
        var options = new PeerOptions { MemberId = 1, ClusterId = state.ClusterId, SnapshotFile = Path.GetTempFileName() };
        using var body = new MemoryStream();

        await EtcdSnapshots.WriteAsync(new Message(2, 1, 3, MessageBody.NewInstallSnapshot(state.Mark)), state, ValueReader.Local, body, default);
        body.Position = 0;
        var (_, frames) = await EtcdSnapshots.ReadAsync(body, options, state.Etcd, values: null, default);

        var again = ((SnapshotFrameStream)frames).State;
        Assert.Equal(release[..3] + ".0", again.ClusterVersion);
        Assert.Equal(state.StateHash(), again.StateHash());
    }

    private static string Describe(Lease lease) => $"{lease.Id}: {lease.RemainingTtl} of {lease.Ttl} s";

    private static string Describe(Member member) =>
        $"{member.Id:x} {member.Name} {string.Join(',', member.PeerUrls)} {string.Join(',', member.ClientUrls)} {member.IsLearner}";
}
