using Kv.Client.Core.Messages;

namespace Kv.Client.Core.Watches;

internal enum WatchStep
{
    Wait,
    RequestProgress,

    /// <summary>The cluster has changes that the stream does not deliver.</summary>
    LeaveMember,
}

/// <summary>Decides where a watch resumes, and when its stream is stuck.</summary>
/// <param name="Next">The first revision that the reader lacks; 0 before the first response.</param>
/// <param name="SilentChecks">The checks since the watch has last advanced that found it behind.</param>
/// <param name="LateChecks">Those of the silent checks that found undelivered changes.</param>
/// <param name="LateChecksMax">The next response may just be very large, so this limit grows with each
/// stream that is given up.</param>
internal readonly record struct WatchState(
    long Next, int SilentChecks = 0, int LateChecks = 0, int LateChecksMax = 1)
{
    /// <summary>Whether the next check must compare the keys. etcd's grpc-proxy ignores progress requests, so
    /// silence alone does not show that a watch is stuck.</summary>
    public bool NeedsComparison(long revision) => Next <= revision && SilentChecks > 0;

    public WatchState After(WatchResponse response)
    {
        if (response.Created)
        {
            // A new watch starts after the revision in this header.
            return new(Next == 0 ? response.Header.Revision + 1 : Next, LateChecksMax: LateChecksMax);
        }

        // A progress notification promises all events up to its revision. The header of events does not.
        var events = response.Events;
        var last = events.Length > 0 ? events[events.Length - 1].Kv.ModRevision : response.Header.Revision;
        return last < Next ? this : new(last + 1);
    }

    /// <param name="revision">The cluster's revision, from a linearizable read.</param>
    /// <param name="hasChanges">Whether a comparison has found changes that the watch lacks.</param>
    public (WatchState State, WatchStep Step) AfterCheck(long revision, bool hasChanges)
    {
        if (Next > revision)
        {
            return (this, WatchStep.Wait);
        }

        if (LateChecks >= LateChecksMax)
        {
            return (this with { LateChecksMax = LateChecksMax * 2 }, WatchStep.LeaveMember);
        }

        // The response also moves an idle watch past revisions that may soon be compacted. Requests become
        // rarer, because a proxy logs each of them as an error.
        var isPowerOfTwo = ((SilentChecks + 1) & SilentChecks) == 0;
        var next =
            this with { SilentChecks = SilentChecks + 1, LateChecks = LateChecks + (hasChanges ? 1 : 0) };
        return (next, isPowerOfTwo ? WatchStep.RequestProgress : WatchStep.Wait);
    }
}
