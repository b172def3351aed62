using Kv.Core.Rules;

namespace Kv.Node.Engine.Leases;

/// <summary>The remaining time of one lease. Kept small because there can be millions.</summary>
internal sealed class LeaseTimer(long id, LeaseCountdown countdown)
{
    /// <summary>Position in the expiry heap. Its due time may be earlier than the deadline.</summary>
    public HeapPlace End;

    /// <summary>Position in the checkpoint heap. Its due time may be earlier than <see cref="CheckpointMs"/>.</summary>
    public HeapPlace Checkpoint;

    public long Id { get; } = id;

    public LeaseCountdown Countdown { get; set; } = countdown;

    /// <summary>When to store the remaining time next.</summary>
    public long CheckpointMs { get; set; }

    /// <summary>The latest revocation that was proposed. Its result is false if it failed.</summary>
    public Task<bool>? Ending { get; set; }
}
