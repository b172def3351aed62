using Kv.Node.Api.Http2;
using Kv.Node.Diagnostics;
using Kv.Node.Protocol;

namespace Kv.Node.Api.Budgets;

/// <summary>Who sends a request. Each kind has memory of its own, so none can block another.</summary>
internal enum Sender
{
    /// <summary>A caller with a login, or any caller while authentication is off.</summary>
    User,

    /// <summary>A caller without a login.</summary>
    Guest,

    /// <summary>A caller who is logging in. A Kerberos ticket can exceed the size of a small
    /// request.</summary>
    Login,
}

/// <summary>Limits the memory of all requests from their upload until their response, in every protocol of
/// the client port. A request claims all that it needs at once. Until then, the node does not read it, so its
/// client waits through flow control. Thread-safe.</summary>
internal sealed class RequestBudget
{
    /// <summary>Requests up to this size need no claim, so no upload can delay them.</summary>
    public const int SmallBytes = EarlyBytes.SmallBytes;

    /// <summary>An ordinary request also exists as a parsed message and as a log entry. A larger one is a
    /// change, and only one of those is replicated at a time.</summary>
    private const int Copies = 3;

    private const int MemoryShare = 6;
    private const int GuestDivisor = 16;

    /// <summary>A waiting request and its connection take up to a third of this.</summary>
    private const int MemoryPerWaiter = 160 << 10;

    private const int WaitingMin = 64;

    /// <summary>The share of the largest claims then holds the largest change as JSON.</summary>
    private const long CapacityMax = 384L << 20;

    private static readonly TimeSpan LagInterval = TimeSpan.FromMilliseconds(10);

    /// <summary>A disk that does not catch up in this time is broken or full, and the store has to say
    /// so.</summary>
    private static readonly TimeSpan LagWaitMax = TimeSpan.FromSeconds(5);

    private readonly TimeProvider _clock;
    private readonly MemoryBudget _users;
    private readonly MemoryBudget _guests;
    private readonly MemoryBudget _logins;

    /// <param name="memoryBytes">The memory that is available to the node.</param>
    /// <param name="ordinaryBytes">The size of the largest request that is not a large change.</param>
    public RequestBudget(long memoryBytes, int ordinaryBytes, TimeProvider clock, NodeMetrics metrics)
    {
        (OrdinaryBytes, _clock) = (ordinaryBytes, clock);
        var capacity = Math.Min(memoryBytes / MemoryShare, CapacityMax);
        _users = NewBudget(divisor: 1);
        _guests = NewBudget(GuestDivisor);
        _logins = NewBudget(GuestDivisor);

        MemoryBudget NewBudget(int divisor) => new(
            () => capacity / divisor,
            [
                new(sixteenths: 1, Copies * (128 << 10)),
                new(sixteenths: 3, (long)Copies * ordinaryBytes),
                new(sixteenths: 12, long.MaxValue),
            ],
            clock, metrics.RequestBytes, metrics.RequestsWaiting, static () => EtcdErrors.TooManyRequests)
        {
            WaitingMax = (int)Math.Max(WaitingMin, memoryBytes / MemoryPerWaiter / divisor),
        };
    }

    /// <summary>The size that a request of unknown length claims.</summary>
    public int OrdinaryBytes { get; }

    /// <summary>Returns true while the values of earlier requests accumulate in memory, because they are not
    /// yet in their files.</summary>
    public Func<bool> IsDiskLagging { get; init; } = static () => false;

    /// <summary>Waits until there is memory for a request of this size.</summary>
    /// <exception cref="EtcdException">The wait has taken <see cref="MemoryBudget.WaitMax"/>, or too many
    /// requests are waiting.</exception>
    public async ValueTask<Upload> AdmitAsync(Sender sender, long bytes, CancellationToken token)
    {
        var budget = sender switch
        {
            Sender.User => _users,
            Sender.Login => _logins,
            _ => _guests,
        };
        var claim = await budget.ClaimAsync(Math.Max(bytes, Copies * Math.Min(bytes, OrdinaryBytes)), token);
        var since = _clock.GetTimestamp();
        while (IsDiskLagging() && _clock.GetElapsedTime(since) < LagWaitMax && !token.IsCancellationRequested)
        {
            await Task.Delay(LagInterval, _clock, CancellationToken.None);
        }

        return new Upload(claim, mustKeepPace: bytes > OrdinaryBytes, _clock);
    }
}
