using System.Diagnostics;
using Bench.Http2;
using Bench.Loads;
using Bench.Servers;
using Kv.Common.Protos;

namespace Bench.Rows;

/// <summary>Kills the leader of three members while a client keeps trying to write through the others. The result is the time
/// from the kill to the first acknowledged write, in milliseconds.</summary>
internal sealed class Failover(Cluster cluster) : Experiment
{
    private const int TryMilliseconds = 10;

    private static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(60);

    public override Outcome Run(TimeSpan time)
    {
        using var poller = new Poller();
        var leader = cluster.Members.Single(member => member.IsLeader());
        Connection[] others = [.. cluster.Members.Where(member => member != leader).Select(member => poller.Connect(member.Client))];
        poller.RunOnce(milliseconds: 100);

        leader.Kill();
        var killed = Stopwatch.GetTimestamp();
        var attempts = new List<Attempt>();
        while (!attempts.Exists(attempt => attempt.IsAcknowledged))
        {
            if (Stopwatch.GetElapsedTime(killed) > TimeLimit)
            {
                throw new TimeoutException("no write succeeded after the leader was killed");
            }

            if (attempts.Count * TryMilliseconds <= Stopwatch.GetElapsedTime(killed).TotalMilliseconds)
            {
                var attempt = new Attempt();
                var connection = others[attempts.Count % others.Length];
                attempts.Add(attempt);
                connection.Open(attempt, Paths.Put);
                connection.Send(attempt, new PutRequest { Key = Text.Key('f', 0), Value = Text.Value(attempts.Count) }, isLast: true);
            }

            poller.RunOnce(milliseconds: 1);
        }

        var took = Stopwatch.GetElapsedTime(killed).TotalMilliseconds;
        leader.Start();
        cluster.WaitUntilReady();
        return new Outcome([took]);
    }

    public override void Dispose()
    {
    }

    private sealed class Attempt : Call
    {
        public bool IsAcknowledged { get; private set; }

        public override void OnEnd(int status) => IsAcknowledged = status == 0;

        protected override void OnMessage(ReadOnlySpan<byte> message)
        {
        }
    }
}
