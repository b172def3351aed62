using Kv.Common.Recovery;
using Kv.Core.Apply;
using Kv.Core.Raft;
using Kv.Node.Engine;
using Kv.Node.Options;
using Kv.Node.Platform;
using Kv.Node.Storage;
using Kv.Node.Tests.Storage.Snapshots;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.FSharp.Core;
using Xunit;

namespace Kv.Node.Tests.Engine;

/// <summary>Tests the effect of --force-new-cluster on a data directory.</summary>
public sealed class ForcedClusterTests : IDisposable
{
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("kv-forced-");

    public void Dispose() => _directory.Delete(recursive: true);

    [Theory]
    [InlineData(0)]
    [InlineData(3)]
    [InlineData(10)]
    public async Task Writes_the_survivor_does_not_know_to_be_committed_are_kept(int known)
    {
        var puts = SnapshotFixture.Puts(10, 8);
        var options = Options(force: false);
        using (var whole = await OpenAsync(options))
        {
            whole.Log.Append(new PersistBatch(
                0, FSharpValueOption<HardState>.NewValueSome(new(1, 0, (ulong)known)), puts, null, true, []));
            whole.Log.Flush(true);
        }

        using var forced = await OpenAsync(options with { ForceNewCluster = true });

        Assert.Equal(14UL, forced.HardState.Commit);
        var state = StoreMachine.Apply(forced.State, forced.Entries, []);
        Assert.Equal(11, state.FindRow(11, 0).ModRevision);
        Assert.InRange(state.Revision, RevisionBump.Fixed, long.MaxValue);
        Assert.Equal(state.Revision, state.CompactRevision);
        Assert.Equal(forced.Identity.MemberId, Assert.Single(state.Members).Id);
    }

    private NodeOptions Options(bool force) => new()
    {
        Name = "n1",
        DataDir = _directory.FullName,
        InitialAdvertisePeerUrls = [new("http://127.0.0.1:1")],
        InitialCluster =
            [.. Enumerable.Range(1, 3).Select(i => new InitialMember($"n{i}", [new($"http://127.0.0.1:{i}")]))],
        ForceNewCluster = force,
    };

    private static Task<NodeStorage> OpenAsync(NodeOptions options) =>
        NodeStorage.OpenAsync(
            options, new NoClusters(), new PhysicalDisk(), HostServices.OfProcess, NullLogger.Instance, CancellationToken.None);
}
