using Checking;
using Torture.Hosts;
using Torture.Workload;

namespace Torture.Faults;

/// <summary>Injects the faults of a round, and ends each after its duration or at the end of the round.</summary>
internal sealed class FaultInjector(Cluster cluster, Operators operators, WorkloadContext context)
{
    private const int ThinLinkMegabits = 10;
    private const int BulkPuts = 10;
    private const int BulkBytes = 1_000_000;

    /// <summary>The time that a thin link needs for the large puts.</summary>
    public static readonly TimeSpan BulkTime = TimeSpan.FromMicroseconds(8L * BulkPuts * BulkBytes / ThinLinkMegabits);

    private readonly HashSet<int> _occupied = [];

    /// <summary>The injected faults. A fault is skipped if its member still has another one.</summary>
    public List<Fault> Done { get; } = [];

    /// <summary>Injects all faults of a plan and ends them.</summary>
    /// <param name="plan">The plan.</param>
    /// <param name="end">Canceled at the end of the round, which ends all faults.</param>
    public Task RunAsync(FaultPlan plan, CancellationToken end) =>
        Task.WhenAll(plan.Faults.Select(fault => RunAsync(fault, plan.OccupiedMax, end)));

    private async Task RunAsync(Fault fault, int occupiedMax, CancellationToken end)
    {
        await WaitAsync(fault.At, end);
        if (end.IsCancellationRequested || !TryBegin(fault, occupiedMax))
        {
            return;
        }

        await DoAsync(fault, end);
        if (fault.OccupiesMembers)
        {
            lock (_occupied)
            {
                _occupied.ExceptWith(fault.Members);
            }
        }
    }

    private bool TryBegin(Fault fault, int occupiedMax)
    {
        if (fault.NeedsSystemCalls && cluster.Members[fault.Members[0]].IsEtcd)
        {
            return false;
        }

        // Without an etcd member, the cluster switches to kvnode's own rules, and no etcd member can join anymore.
        if (fault.Kind == FaultKind.MemberChange && cluster.Members[fault.Members[0]].IsEtcd && cluster.Members.Count(member => member.IsEtcd) == 1)
        {
            return false;
        }

        // A replaced member would become a voter.
        if (fault.Kind == FaultKind.MemberChange && cluster.Size.Learners > 0)
        {
            return false;
        }

        lock (_occupied)
        {
            // A link cannot be throttled twice.
            if (fault.Kind == FaultKind.ThinLink && Done.Exists(done => done.Kind == fault.Kind))
            {
                return false;
            }

            var isTooMuch = fault.Kind != FaultKind.KillAll && _occupied.Count + fault.Members.Length > occupiedMax;
            if (fault.OccupiesMembers && (isTooMuch || _occupied.Overlaps(fault.Members)))
            {
                return false;
            }

            if (fault.OccupiesMembers)
            {
                _occupied.UnionWith(fault.Members);
            }

            Done.Add(fault);
            return true;
        }
    }

    private async Task DoAsync(Fault fault, CancellationToken end)
    {
        var member = cluster.Members[fault.Members[0]];
        var last = () => WaitAsync(fault.Lasts, end);
        await (fault.Kind switch
        {
            FaultKind.Kill or FaultKind.KillAll => KillAsync([.. fault.Members.Select(i => cluster.Members[i])], last),
            FaultKind.Restart => RestartAsync(member, last),
            FaultKind.Pause => member.ApartAsync(() => PauseAsync(member, last)),
            FaultKind.Partition => BlockAsync(fault.Members, last, both: true),
            FaultKind.OneWay => BlockAsync(fault.Strength < 0.5 ? fault.Members : Others(fault.Members), last, both: false),
            FaultKind.Loss => LoseAsync(member, 5 + (int)(fault.Strength * 40), last),
            FaultKind.Delay => DelayAsync(cluster.Jittery, member, last),
            FaultKind.SlowLink => DelayAsync(cluster.Slow, member, last),
            FaultKind.ThinLink => PutOverThinLinksAsync(member, last),
            FaultKind.HungSync => member.System.HangSyncsAsync(last),
            FaultKind.FrozenDisk => member.ApartAsync(() => member.Disk.FreezeAsync(last)),
            FaultKind.FullDisk => FillAsync(member, last),
            FaultKind.FailedSync => FailSyncAsync(member, end),
            FaultKind.SlowDisk => SlowDiskAsync(member, TimeSpan.FromMilliseconds(10 + (fault.Strength * 500)), last),
            FaultKind.Misread => MisreadAsync(member, Math.Min(100, 10 + (int)(fault.Strength * 120)), last),
            FaultKind.ClockJump => JumpAsync(member, TimeSpan.FromHours((fault.Strength - 0.5) * 48), last),
            FaultKind.MemberChange => member.ApartAsync(() => operators.ReplaceAsync(member)),
            FaultKind.Wipe => member.ApartAsync(() => WipeAsync(member, new Random((int)(fault.Strength * int.MaxValue)), end)),
            FaultKind.AdoptJoin => AdoptJoinAsync(),
            _ => operators.TransferAsync(member, end),
        });
    }

    private static async Task WaitAsync(TimeSpan time, CancellationToken end) =>
        await Task.Delay(time, end).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    private static async Task KillAsync(Member[] members, Func<Task> last)
    {
        Array.ForEach(members, member => member.Kill());
        await last();
        Array.ForEach(members, member => member.Start());
    }

    private static async Task RestartAsync(Member member, Func<Task> last)
    {
        await member.StopAsync();
        await last();
        member.Start();
    }

    private static async Task WipeAsync(Member member, Random random, CancellationToken end)
    {
        member.Kill();
        member.Wipe();
        member.Start();
        for (var kills = random.Next(1, 5); kills > 0; kills--)
        {
            // Most steps of a join happen in its first seconds; the promotion follows ten seconds later.
            await WaitAsync(TimeSpan.FromSeconds((random.Next(4) == 0 ? 10 : 0.3) + (random.NextDouble() * 2.5)), end);
            if (member.HasCrashed)
            {
                // The round reports it.
                return;
            }

            member.Kill();
            member.Start();
        }
    }

    private async Task AdoptJoinAsync()
    {
        foreach (var member in cluster.Members)
        {
            await member.StopAsync();
            member.Program = Harness.Tools.KvNode;
            member.JoinHosts = string.Join(',', cluster.Members.Select(other => new Uri(other.PeerUrl).Host));
            member.Start();
            await member.Process!.WhenReadyAsync();
        }
    }

    private static async Task PauseAsync(Member member, Func<Task> last)
    {
        member.Process?.Pause();
        await last();
        member.Process?.Resume();
    }

    private int[] Others(int[] members) => [.. Enumerable.Range(0, cluster.Members.Length).Except(members)];

    private async Task BlockAsync(int[] members, Func<Task> last, bool both)
    {
        var ways = members.SelectMany(from => Others(members).Select(to => (From: from, To: to)))
            .SelectMany(way => both ? [way, (From: way.To, To: way.From)] : new[] { way }).ToArray();
        foreach (var (from, to) in ways)
        {
            await cluster.Filter.BlockAsync(from, to);
        }

        await last();
        foreach (var (from, to) in ways)
        {
            await cluster.Filter.UnblockAsync(from, to);
        }
    }

    private async Task LoseAsync(Member member, int percent, Func<Task> last)
    {
        await cluster.Filter.LoseAsync(member.Host, percent);
        await last();
        await cluster.Filter.StopLosingAsync(member.Host, percent);
    }

    private static async Task DelayAsync(SlowLink link, Member member, Func<Task> last)
    {
        await link.SlowAsync(member.Host);
        await last();
        await link.RestoreAsync(member.Host);
    }

    private async Task PutOverThinLinksAsync(Member member, Func<Task> last)
    {
        var others = Others([member.Host]);
        await Task.WhenAll(others.Select(host => cluster.Hosts.ThrottleAsync(host, ThinLinkMegabits)));
        var puts = Task.WhenAll(Enumerable.Range(0, BulkPuts).Select(
            _ => context.NewCaller().AskAsync(member.Endpoint, new Put("bulk", $"{WorkloadContext.Now}~{BulkBytes}"))));
        await last();
        await Task.WhenAll(others.Select(cluster.Hosts.UnthrottleAsync));
        await puts;
    }

    private static async Task FillAsync(Member member, Func<Task> last)
    {
        await member.Disk.FillAsync();
        await last();
        if (!member.IsEtcd)
        {
            member.Disk.Empty();
            return;
        }

        // A node exits when its disk is full, at the latest with the next write.
        member.Kill();
        member.Disk.Empty();
        member.Start();
    }

    /// <summary>The round may end first, since an idle member may have nothing to sync.</summary>
    private static async Task FailSyncAsync(Member member, CancellationToken end)
    {
        member.System.SyncsToFail = 1;
        while (!member.HasCrashed && !end.IsCancellationRequested)
        {
            await WaitAsync(TimeSpan.FromMilliseconds(50), end);
        }

        member.System.SyncsToFail = 0;
        member.Kill();
        member.Start();
    }

    private static async Task SlowDiskAsync(Member member, TimeSpan delay, Func<Task> last)
    {
        member.System.DiskDelay = delay;
        await last();
        member.System.DiskDelay = TimeSpan.Zero;
    }

    private static async Task MisreadAsync(Member member, int percent, Func<Task> last)
    {
        member.System.MisreadPercent = percent;
        await last();
        member.System.MisreadPercent = 0;
    }

    private static async Task JumpAsync(Member member, TimeSpan offset, Func<Task> last)
    {
        member.System.ClockOffset = offset;
        await last();
        member.System.ClockOffset = TimeSpan.Zero;
    }
}
