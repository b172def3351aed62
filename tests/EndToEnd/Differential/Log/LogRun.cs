using Differential.Generate;
using Differential.Model;
using Differential.Play;
using Etcdserverpb;
using Harness;
using Kv.Core.Apply;

namespace Differential.Log;

/// <summary>Sends random requests to an etcd, and records its log and its state at several marks.</summary>
internal sealed class LogRun : IDisposable
{
    private const int StepsBetweenMarks = 10;

    private readonly string _directory;
    private readonly ServerProcess _process;
    private readonly Side _side;
    private readonly StepPlayer _player;
    private readonly List<Mark> _marks = [];

    private LogRun(string program)
    {
        var root = Directory.Exists("/dev/shm") ? "/dev/shm" : Path.GetTempPath();
        _directory = Path.Combine(root, $"kv-etcd-log-{Guid.NewGuid():N}");
        var ports = Ports.Free(2);
        var (client, peer) = ($"http://127.0.0.1:{ports[0]}", $"http://127.0.0.1:{ports[1]}");
        _process = ServerProcess.Start(
            program,
            [
                "--data-dir", _directory, "--listen-client-urls", client, "--advertise-client-urls", client,
                "--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer, "--initial-cluster", $"default={peer}",
                "--max-request-bytes", "65536",
            ]);
        _side = new Side("etcd", client, peer);
        _player = new StepPlayer(_side);
    }

    /// <summary>The version of etcd.</summary>
    public string Release { get; private set; } = "";

    public EtcdLog Log { get; private set; } = null!;

    /// <summary>Plays this number of steps of a seed, the second half with users, and stops the server.</summary>
    /// <param name="release">"3.4" or "3.5".</param>
    public static async Task<LogRun> PlayAsync(string release, ulong seed, int count)
    {
        var run = new LogRun(release == "3.4" ? Tools.OldEtcd : Tools.Etcd);
        try
        {
            await run._process.WhenReadyAsync();
            await run.PlayAsync(seed, count);
            return run;
        }
        catch (Exception e)
        {
            var log = string.Join('\n', run._process.Log.Split('\n').TakeLast(30));
            run.Dispose();
            throw new DifferenceException($"{e.Message}\n{log}");
        }
    }

    public void Dispose()
    {
        _side.Dispose();
        _process.Dispose();
        if (Directory.Exists(_directory))
        {
            Directory.Delete(_directory, recursive: true);
        }
    }

    private async Task PlayAsync(ulong seed, int count)
    {
        var status = await ServerPicture.CallAsync<StatusResponse>(_side, Rpc.Status, new StatusRequest());
        Release = status.Version;
        await PlayAsync(Generator.Steps(seed, count / 2), new ClusterSteps(new SplitMix(seed)));
        await _side.MakeUsersAsync();
        await PlayAsync(Generator.Steps(seed + 1, count / 2, hasUsers: true).Skip(1), new ClusterSteps(new SplitMix(seed + 1)));
        await ClusterSteps.WhenBriefLeasesEndAsync(_side);
        await MarkAsync();
        var end = $"{_marks[^1].Keys}\n{await ServerPicture.OfAsync(_side)}users on";
        _process.Terminate();
        await _process.WhenExitedAsync();
        Log = new EtcdLog(status.Header.ClusterId, new EtcdRules(Release, EtcdLog.LeaseTtlMin), EtcdWal.Read(_directory), _marks, end);
    }

    private async Task PlayAsync(IEnumerable<Step> steps, ClusterSteps more)
    {
        foreach (var (i, step) in steps.Index())
        {
            await _player.PlayAsync(step);
            if (i % StepsBetweenMarks != 0)
            {
                continue;
            }

            var members = await ServerPicture.CallAsync<MemberListResponse>(_side, Rpc.MemberList, new MemberListRequest());
            foreach (var call in more.Next([.. members.Members.Select(member => member.ID)]))
            {
                await _player.PlayAsync(call);
            }

            await MarkAsync();
        }
    }

    private Task MarkAsync() => Eventually.Holds(TryMarkAsync, "etcd has applied all committed entries");

    /// <summary>Records the state, unless etcd is applying an entry, such as the expiry of a lease. Its keys change before its
    /// applied index does, so only the commit index shows this.</summary>
    private async Task<bool> TryMarkAsync()
    {
        var before = await ServerPicture.CallAsync<StatusResponse>(_side, Rpc.Status, new StatusRequest());
        var hash = await ServerPicture.CallAsync<HashKVResponse>(_side, Rpc.HashKv, new HashKVRequest());
        var after = await ServerPicture.CallAsync<StatusResponse>(_side, Rpc.Status, new StatusRequest());
        if (before.RaftAppliedIndex != after.RaftIndex)
        {
            return false;
        }

        _marks.Add(new Mark(before.RaftAppliedIndex, Picture.OfKeys(hash.Header.Revision, hash.CompactRevision, hash.Hash)));
        return true;
    }
}
