using System.Diagnostics;
using Bench.Http2;
using Bench.Loads;
using Bench.Servers;
using Kv.Common.Protos;

namespace Bench.Rows;

/// <summary>Blocks the syncs of the leader of three members, while a client writes and renews a lease through a follower. The
/// results are the longest times without a successful renewal and without a successful write, in milliseconds.</summary>
internal sealed class HungDisk(Contender contender) : Experiment
{
    private const int TryMilliseconds = 50;
    private const long Lease = 1;

    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Hang = TimeSpan.FromSeconds(12);

    public override Outcome Run(TimeSpan time)
    {
        using var cluster = contender.Fresh(3);
        using var poller = new Poller();
        var first = cluster.Members[0];
        BlockingCall.Ask(poller, poller.Connect(first.Client), Paths.LeaseGrant, new LeaseGrantRequest { ID = Lease, TTL = 10 }, LeaseGrantResponse.Parser);
        LongestGaps(poller, first, WarmUp);

        var leader = cluster.Members.Single(member => member.IsLeader());
        using var hang = leader.HangSyncs();
        return new Outcome(LongestGaps(poller, cluster.Members.First(member => member != leader), Hang));
    }

    public override void Dispose()
    {
    }

    /// <summary>Each renewal has its own stream, so that one that hangs does not delay the next.</summary>
    private static double[] LongestGaps(Poller poller, Server member, TimeSpan duration)
    {
        var connection = poller.Connect(member.Client);
        var clock = Stopwatch.StartNew();
        List<double> renewed = [0], written = [0];
        for (var sent = 0; clock.Elapsed < duration; poller.RunOnce(milliseconds: 1))
        {
            if (sent * TryMilliseconds <= clock.ElapsedMilliseconds)
            {
                var put = new Attempt(_ => written.Add(clock.Elapsed.TotalMilliseconds));
                connection.Open(put, Paths.Put);
                connection.Send(put, new PutRequest { Key = Text.Key('h', 0), Value = Text.Value(sent++) }, isLast: true);

                var renewal = new Attempt(OnRenewal);
                connection.Open(renewal, Paths.LeaseKeepAlive);
                connection.Send(renewal, new LeaseKeepAliveRequest { ID = Lease }, isLast: true);
            }
        }

        return [Longest(renewed), Longest(written)];

        double Longest(List<double> times) => times.Zip(times.Skip(1).Append(clock.Elapsed.TotalMilliseconds), (earlier, later) => later - earlier).Max();

        void OnRenewal(ReadOnlySpan<byte> response)
        {
            if (LeaseKeepAliveResponse.Parser.ParseFrom(response).TTL > 0)
            {
                renewed.Add(clock.Elapsed.TotalMilliseconds);
            }
        }
    }

    private sealed class Attempt(Action<ReadOnlySpan<byte>> onResponse) : Call
    {
        public override void OnEnd(int status)
        {
        }

        protected override void OnMessage(ReadOnlySpan<byte> message) => onResponse(message);
    }
}
