using System.Text;
using Kv.Node.Engine.Backups;
using Kv.Node.Engine.Membership;
using Kv.Node.Options;
using Kv.Node.Storage.Backups;
using Kv.Simulation.Checkers;
using Kv.Simulation.Cluster;
using Kv.Simulation.Network;
using Kv.Simulation.Time;
using Kv.Simulation.Workload;
using Xunit;

namespace Kv.Simulation.Runs;

/// <summary>A cluster with a backup and a writing client, whose only faults are those that a test causes. The members soon delete
/// the log that the backup does not need.</summary>
internal sealed class BackupScenario
{
    private readonly World _world;
    private readonly ClientGroup _clients;

    /// <summary>Runs the cluster until its backup has a few snapshots.</summary>
    public BackupScenario(int members, ulong seed)
    {
        var swarm = new SwarmOptions
        {
            Seed = seed,
            Members = members,
            HasBackup = true,
            StoreDelayMax = VirtualTime.Second / 10,
            SnapshotCount = 20,
            SegmentBytes = 4 << 10,
            Writers = 1,
            Watchers = 0,
            ThinkMax = 300 * VirtualTime.Millisecond,
        };
        _world = new World(swarm, linesMax: 0);
        _clients = new ClientGroup(_world);
        _clients.Begin();
        Run(40);
    }

    public Bucket Bucket => _world.Bucket!;

    public IReadOnlyList<SimMember> Members => _world.Members;

    public SimMember Uploader => _world.Running.First(member => KeeperOf(member).ReportTo(null) is { IsUploading: true });

    public static BackupKeeper KeeperOf(SimMember member) => member.Engine!.Backups!;

    public void Run(int seconds)
    {
        Simulator.RunFor(_world, seconds * VirtualTime.Second);
        Assert.Null(_world.Observers.Broken);
    }

    /// <summary>Runs until the condition holds, which is checked after every virtual millisecond.</summary>
    public void RunUntil(Func<bool> condition)
    {
        for (var end = _world.Events.Now + (60 * VirtualTime.Second); !condition();)
        {
            Assert.True(_world.Events.Now < end, "the condition does not hold");
            Simulator.RunFor(_world, VirtualTime.Millisecond);
        }
    }

    public void StopWrites() => _clients.Stop();

    public void Skip(TimeSpan time) => _world.Events.Skip(time.Ticks);

    public string[] NamesIn(string folder) => [.. Bucket.Objects.Keys.Where(name => name.StartsWith(folder, StringComparison.Ordinal))];

    public Task<BackupArchive> OpenAsync() => BackupArchive.OpenAsync(BucketStore.Of(Bucket), default);

    public static void Restart(SimMember member)
    {
        member.Kill(cutsPower: false);
        member.Start();
    }

    /// <summary>Adds a member to the cluster without starting it.</summary>
    public SimMember Add()
    {
        var added = _world.AddMember([], isJoining: true);
        added.SetInitialCluster([.. Members.Select(member => new InitialMember(member.Name, [member.Url]))]);
        var request = MembershipRequest.Add([added.Url.OriginalString.TrimEnd('/')], isLearner: false);
        AnswerKind? outcome = null;
        _world.Call(
            Links.Clients, Members[0], isClient: true, services => services!.Engine.Membership.ChangeAsync(request, default).AsTask(),
            answer => outcome = answer.Kind);
        RunUntil(() => outcome is not null);
        Assert.Equal(AnswerKind.Value, outcome);
        return added;
    }

    /// <summary>Replaces the name of the backup on the disk of a member that is down.</summary>
    public static void SetName(SimMember member, string name)
    {
        using var file = member.Disk.Create($"/{member.Name}/member/backup");
        file.Write(Encoding.ASCII.GetBytes(name), 0);
        file.Sync();
    }

    /// <summary>Checks that a member reports the empty destination, and that nothing was written there.</summary>
    public void AssertMissing(SimMember member)
    {
        Assert.Empty(Bucket.MountPoint);
        Assert.Equal(BackupStoreException.Missing("bucket").Message, KeeperOf(member).Report.Problem);
    }

    /// <summary>Checks that the backup catches up, and has every second since its first snapshot.</summary>
    /// <remarks>The only exceptions are those that the backup records: the times of a killed leader's last entries.</remarks>
    public async Task AssertCompleteAsync()
    {
        Run(20);
        Assert.All(_world.Running, member => Assert.False(KeeperOf(member).IsLate));
        _clients.Stop();
        BackupCheck.Run(_world, Bucket);
        Assert.Null(_world.Observers.Broken);
        Assert.Empty(Bucket.MountPoint);
        var archive = await OpenAsync();
        var ranges = (await BackupTimeline.OfAsync(archive, default)).Ranges();
        var unknown = archive.Pieces.Where(piece => piece.Kind is PieceKind.Untimed or PieceKind.Estimated && Members.Any(member => member.Starts > 1));
        Assert.NotEmpty(ranges);
        foreach (var (before, after) in ranges.Zip(ranges.Skip(1)))
        {
            var first = archive.Pieces.Last(piece => piece.Kind == PieceKind.Timed && piece.To <= before.To).Last;
            var last = archive.Pieces.First(piece => piece.To >= after.From).After;
            Assert.Contains(unknown, piece => piece.Last > first && piece.After < last);
        }

        Assert.Empty(await BackupVerification.RunAsync(archive, null, default).ToListAsync());
    }
}
