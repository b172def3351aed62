namespace Kv.ClientSimulation;

/// <summary>Carries the messages of one client, and delays, drops or cuts them.</summary>
internal sealed class Wire(World world)
{
    /// <summary>Until this time, no message gets through.</summary>
    public TimeSpan PartitionedUntil { get; set; }

    /// <summary>The extra time that each response takes.</summary>
    public TimeSpan ResponseLag { get; set; }

    /// <summary>Returns how long a message takes; null if it is lost.</summary>
    /// <param name="exchange">Fails if the message is cut.</param>
    public TimeSpan? Carry(Exchange exchange, bool isResponse)
    {
        var (chance, setup) = (world.Chance, world.Setup);
        var latency = chance.Milliseconds(1, 10);
        if (!world.HasFaults)
        {
            return latency;
        }

        latency += isResponse ? ResponseLag : TimeSpan.Zero;
        if (world.Loop.Now < PartitionedUntil || chance.Percent(setup.DropPercent))
        {
            world.Loop.Trace?.Invoke($"{exchange}: {(isResponse ? "response" : "request")} dropped");
            return null;
        }

        if (chance.Percent(setup.CutPercent))
        {
            // The client sees the same error whether or not its request arrives.
            world.Loop.After(latency, exchange.Cut);
            return !isResponse && chance.Percent(50) ? latency + chance.Milliseconds(0, 500) : null;
        }

        if (chance.Percent(setup.DelayPercent))
        {
            latency += chance.Milliseconds(50, chance.Pick([500, 2_000, 8_000]));
        }

        return latency;
    }
}
