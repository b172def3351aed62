namespace Kv.Node.Engine.Replication;

/// <summary>Lets a follower wait one more election timeout for a leader whose heartbeats were late recently. Such a leader is more
/// likely overloaded than dead, and an election would only add to the delay. Used by the Raft loop alone.</summary>
/// <param name="electionTicks">The election timeout in heartbeat intervals.</param>
internal sealed class SlowLeader(int electionTicks)
{
    /// <summary>A message is late if this many ticks have passed since the previous one, which takes more than two intervals.</summary>
    private const int LateTicks = 3;

    /// <summary>For how many election timeouts a late message counts.</summary>
    private const int MemoryTimeouts = 60;

    private int _silentTicks;
    private int _slowTicksLeft;

    /// <summary>Records a message from the leader.</summary>
    public void Heard()
    {
        if (_silentTicks >= LateTicks)
        {
            _slowTicksLeft = MemoryTimeouts * electionTicks;
        }

        _silentTicks = 0;
    }

    /// <summary>Records that the leader has changed, or that its connection has closed.</summary>
    public void Forget() => (_silentTicks, _slowTicksLeft) = (0, 0);

    /// <summary>Records the end of a heartbeat interval.</summary>
    /// <returns>False if it must not count towards the election timeout.</returns>
    public bool Tick()
    {
        _silentTicks = Math.Min(_silentTicks + 1, LateTicks + electionTicks);
        _slowTicksLeft = Math.Max(_slowTicksLeft - 1, 0);
        return _slowTicksLeft == 0 || _silentTicks < LateTicks || _silentTicks == LateTicks + electionTicks;
    }
}
