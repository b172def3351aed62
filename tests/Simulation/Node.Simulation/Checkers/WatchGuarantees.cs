using Kv.Common.Protos;
using Kv.Node.Storage.Values;
using Kv.Simulation.Workload;
using Event = Kv.Common.Protos.Event;
using Row = Kv.Core.Mvcc.Row;

namespace Kv.Simulation.Checkers;

/// <summary>Checks etcd's guarantees for watches. A watcher receives the requested changes of the ledger from the start
/// revision on, in order, once each, without gaps or split revisions. Creations and previous values are correct. A
/// progress notification follows all events up to its revision. A watch is cancelled only if it still needs revisions
/// that were compacted.</summary>
internal sealed class WatchGuarantees(Ledger ledger, long compactedMax)
{
    /// <exception cref="Violation">A watcher received an incorrect response.</exception>
    public void Check(WatchSession session)
    {
        if (session.Responses.Count == 0)
        {
            return;
        }

        var created = session.Responses[0];
        Demand(session, created.Created && created.Events.Count == 0, "watch-created", 0, "the first response does not confirm the watch");
        var start = session.Request.StartRevision > 0 ? session.Request.StartRevision : created.Header.Revision + 1;
        var expected = ledger.Rows.Where(row => row.ModRevision >= start && IsWanted(session, row)).ToArray();
        var (place, needed) = (0, start);
        for (var i = 1; i < session.Responses.Count; i++)
        {
            var response = session.Responses[i];
            Demand(session, !response.Created, "watch-created", i, "created twice");
            if (response.Canceled)
            {
                Demand(
                    session, response.CompactRevision > 0 && response.CompactRevision <= compactedMax, "watch-canceled", i,
                    $"there was no compaction at {response.CompactRevision}");
                Demand(session, needed < response.CompactRevision, "watch-canceled", i, $"it needed only {needed} and later");
                Demand(session, i == session.Responses.Count - 1, "watch-canceled", i, "a response followed the cancellation");
                return;
            }

            Demand(
                session, ledger.Last >= response.Header.Revision && ledger.TimeOf(response.Header.Revision) <= session.Times[i],
                "watch-future", i, "its header is ahead of the store");
            place = response.Events.Count > 0
                ? CheckEvents(session, i, expected, place)
                : CheckProgress(session, i, expected, place);
            needed = (response.Events.Count > 0 ? response.Events[^1].Kv.ModRevision : response.Header.Revision) + 1;
        }
    }

    private static bool IsWanted(WatchSession session, Row row) =>
        session.Request.RangeEnd.Length > 0 || row.Key.Span.SequenceEqual(session.Request.Key.Span);

    private int CheckEvents(WatchSession session, int i, Row[] expected, int place)
    {
        var response = session.Responses[i];
        foreach (var seen in response.Events)
        {
            Demand(session, place < expected.Length, "watch-unexpected", i, "no change matches the event");
            var row = expected[place];
            if (seen.Kv.ModRevision != row.ModRevision || !seen.Kv.Key.Span.SequenceEqual(row.Key.Span))
            {
                var rule = seen.Kv.ModRevision < row.ModRevision ? "watch-unique" : "watch-reliable";
                throw Broken(session, rule, i, $"{Ledger.TextOf(row.Key)}@{row.ModRevision} is next, not {seen.Kv.Key.ToStringUtf8()}@{seen.Kv.ModRevision}");
            }

            CheckEvent(session, i, seen, row);
            place++;
        }

        var last = response.Events[^1].Kv.ModRevision;
        Demand(
            session, place >= expected.Length || expected[place].ModRevision > last, "watch-atomic", i,
            $"revision {last} was split");
        Demand(session, response.Header.Revision >= last, "watch-header", i, "its header revision is below its events");
        return place;
    }

    private void CheckEvent(WatchSession session, int i, Event seen, Row row)
    {
        var isDelete = seen.Type == Event.Types.EventType.Delete;
        var isSame = isDelete == row.IsTombstone
            && (isDelete || (seen.Kv.CreateRevision == row.CreateRevision && seen.Kv.Version == row.Version
                && seen.Kv.Lease == row.Lease && seen.Kv.Value.Span.SequenceEqual(ValueReader.Read(row).Span)));
        Demand(session, isSame, "watch-content", i, $"revision {row.ModRevision} is a different change");
        var previous = ledger.Get(Ledger.TextOf(row.Key), row.ModRevision - 1);
        if (!session.Request.PrevKv || (seen.PrevKv is null && row.ModRevision - 1 <= compactedMax))
        {
            Demand(session, session.Request.PrevKv || seen.PrevKv is null, "watch-previous", i, "previous values were not requested");
            return;
        }

        Demand(
            session, previous?.ModRevision == seen.PrevKv?.ModRevision
                && (previous is null || ValueReader.Read(previous).Span.SequenceEqual(seen.PrevKv!.Value.Span)),
            "watch-previous", i, $"the value before {row.ModRevision} was {(previous is null ? "missing" : Ledger.TextOf(ValueReader.Read(previous)))}");
    }

    private static int CheckProgress(WatchSession session, int i, Row[] expected, int place)
    {
        var revision = session.Responses[i].Header.Revision;
        Demand(
            session, place >= expected.Length || expected[place].ModRevision > revision, "watch-bookmark", i,
            place < expected.Length ? $"it omits revision {expected[place].ModRevision}" : "");
        return place;
    }

    private static void Demand(WatchSession session, bool isSo, string rule, int i, string why)
    {
        if (!isSo)
        {
            throw Broken(session, rule, i, why);
        }
    }

    private static Violation Broken(WatchSession session, string rule, int i, string why) =>
        new(rule, $"client {session.Client}, {session.Request}, response {i} of {session.Responses.Count} at {session.Times[i]}: "
            + $"{session.Responses[i]}: {why}");
}
