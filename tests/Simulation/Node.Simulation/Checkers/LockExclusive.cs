// Checks that two clients never hold the same lock with valid leases at the same time.
namespace Kv.Simulation.Checkers;

internal sealed class LockExclusive
{
    private readonly List<Holding> _holdings = [];

    /// <summary>Called when a client acquires the lock, with the times of its request and of the response.</summary>
    public Holding Acquired(int client, long called, long acquired)
    {
        var holding = new Holding(client, called, acquired);
        _holdings.Add(holding);
        return holding;
    }

    /// <exception cref="Violation">A client acquired the lock while another certainly held it.</exception>
    public void Check()
    {
        foreach (var one in _holdings)
        {
            foreach (var other in _holdings)
            {
                if (one != other && other.Called > one.Acquired && other.Acquired < one.Until)
                {
                    throw new Violation("lock-exclusive", $"{other} acquired the lock while {one} held it");
                }
            }
        }
    }

    internal sealed record Holding(int Client, long Called, long Acquired)
    {
        /// <summary>Until when the client certainly held the lock.</summary>
        public long Until { get; set; }
    }
}
