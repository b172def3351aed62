using System.Diagnostics;
using Checking;

namespace Torture.Workload;

/// <summary>The shared state of a round's clients: the recording, its clock, the endpoints, and the newest revision
/// seen.</summary>
internal sealed class WorkloadContext(History history, Endpoint[] endpoints)
{
    private static readonly long Begun = Stopwatch.GetTimestamp();

    private long _seen = history.Initial.Revision;
    private int _callers;

    public History History => history;

    public Endpoint[] Endpoints { get; } = endpoints;

    /// <summary>Endpoints that serve only serializable reads. They are not in <see cref="Endpoints"/>.</summary>
    public Endpoint[] Learners { get; init; } = [];

    /// <summary>The endpoints where the caller has permission to compact.</summary>
    public Endpoint[] Privileged { get; init; } = endpoints;

    /// <summary>How long clients wait for a response before they continue.</summary>
    public TimeSpan TimeLimit { get; init; } = Caller.TimeLimit;

    /// <summary>Whether watchers request progress notifications. etcd 3.4 may report a revision older than events it has already
    /// sent.</summary>
    public bool AsksForProgress { get; init; } = true;

    /// <summary>Whether an endpoint certainly knew all existing leases when it was asked to renew one at this time.</summary>
    public Func<Endpoint, long, bool> KnowsLeases { get; init; } = (_, _) => true;

    /// <summary>The newest revision in any response.</summary>
    public long Seen => Interlocked.Read(ref _seen);

    /// <summary>Nanoseconds since the start of this process, measured by a clock that is not affected by faults.</summary>
    public static long Now => Stopwatch.GetElapsedTime(Begun).Ticks * TimeSpan.NanosecondsPerTick;

    public void NoteRevision(long revision)
    {
        for (var seen = Seen; revision > seen; seen = Seen)
        {
            if (Interlocked.CompareExchange(ref _seen, revision, seen) == seen)
            {
                return;
            }
        }
    }

    public Caller NewCaller() => new(this, Interlocked.Increment(ref _callers));

    public Endpoint Any(Random random) => Endpoints[random.Next(Endpoints.Length)];
}
