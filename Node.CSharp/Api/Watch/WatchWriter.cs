using Grpc.Core;
using Kv.Common.Protos;
using Kv.Core.Changes;
using Kv.Node.Api.Responses;
using Kv.Node.Platform;

namespace Kv.Node.Api.Watch;

/// <summary>Writes the responses of a watch stream, and combines events into responses of a suitable size. A revision is only
/// split over several responses if the watcher allows fragments.</summary>
internal sealed class WatchWriter(
    WatchSettings settings,
    Func<long, ResponseHeader> header,
    IAsyncStreamWriter<WatchResponse> responses,
    WatchHub hub,
    IRecipient? recipient)
{
    public ValueTask WriteCreatedAsync(long revision, long id, CancellationToken token) =>
        WriteAsync(new WatchResponse { Header = header(revision), WatchId = id, Created = true }, token);

    public ValueTask WriteRefusedAsync(long revision, long id, string reason, CancellationToken token) =>
        WriteAsync(
            new WatchResponse
            {
                Header = header(revision),
                WatchId = id,
                Created = true,
                Canceled = true,
                CancelReason = reason,
            },
            token);

    public ValueTask WriteCanceledAsync(long revision, long id, string reason, CancellationToken token) =>
        WriteAsync(new WatchResponse { Header = header(revision), WatchId = id, Canceled = true, CancelReason = reason }, token);

    /// <summary>Cancels a watcher whose next change was compacted. As in etcd, the response has neither a revision nor a
    /// reason.</summary>
    public ValueTask WriteCompactedAsync(long id, long compactRevision, CancellationToken token) =>
        WriteAsync(
            new WatchResponse
            {
                Header = header(0),
                WatchId = id,
                Canceled = true,
                CompactRevision = compactRevision,
            },
            token);

    public ValueTask WriteProgressAsync(long revision, long id, CancellationToken token) =>
        WriteAsync(new WatchResponse { Header = header(revision), WatchId = id }, token);

    /// <summary>Sends changes, combining several revisions in a response while it is small. The rows must be complete revisions
    /// in order.</summary>
    public async ValueTask WriteEventsAsync(Watcher watcher, RowBuffer rows, CancellationToken token)
    {
        watcher.IsQuiet = false;
        hub.Metrics.WatchEvents.Inc(rows.Count);
        var (revision, index, bytes) = (hub.Newest.Revision, 0, 0L);
        while (index < rows.Count)
        {
            await WriteNextAsync(new WatchResponse { Header = header(revision), WatchId = watcher.Id }, watcher, rows, ref index, ref bytes, token);
        }
    }

    /// <summary>Sends the changes of a large revision.</summary>
    public async ValueTask WriteEventsAsync(RevisionPart rest, CancellationToken token)
    {
        var (watcher, revision) = (rest.Watcher, hub.Newest.Revision);
        watcher.IsQuiet = false;
        while (rest.First <= rest.Last)
        {
            var response = new WatchResponse { Header = header(revision), WatchId = watcher.Id };
            var part = watcher.Has(WatcherFlags.Fragment) ? rest.Take(hub.Newest, settings.FragmentBytes - FragmentOverhead(response)) : rest;
            response.Fragment = part.Last < rest.Last;
            await WriteSharedAsync(response, part, token);
            hub.Metrics.WatchEvents.Inc(response.Events.Count);
            rest = rest with { First = part.Last + 1 };
        }
    }

    /// <summary>The flag of a fragment takes two bytes.</summary>
    private static long FragmentOverhead(WatchResponse empty) => empty.CalculateSize() + 2L;

    /// <summary>Returns the first row of the last revision, or the end if there is only one.</summary>
    private static int EndWithoutLastRevision(RowBuffer rows, int start, int end)
    {
        var first = end - 1;
        while (first > start && rows[first - 1].ModRevision == rows[first].ModRevision)
        {
            first--;
        }

        return first > start ? first : end;
    }

    /// <summary>Sends complete revisions until the response is large enough, or one fragment of them. Each call takes the previous
    /// values from the latest state, so that a client that does not read keeps no state and no files.</summary>
    /// <param name="index">The first row that has not been sent.</param>
    /// <param name="bytes">Size of the keys and values in the earlier fragments of this response.</param>
    private ValueTask WriteNextAsync(WatchResponse response, Watcher watcher, RowBuffer rows, ref int index, ref long bytes, CancellationToken token)
    {
        var (state, size) = (hub.Newest, default(ResponseSize));
        var batch = new EventBatch(rows, index, Count: 0, watcher.Has(WatcherFlags.PreviousWanted));
        var maySplit = watcher.Has(WatcherFlags.Fragment);
        var encoded = maySplit ? FragmentOverhead(response) : 0;
        for (; index < rows.Count && (bytes < settings.ResponseBytes || rows[index].ModRevision == rows[index - 1].ModRevision); index++)
        {
            var (row, previous) = (rows[index], EventBatch.PreviousOf(rows[index], state, batch.HasPrevious));
            if (maySplit && (encoded += EventSize.Of(row, previous)) >= settings.FragmentBytes && index > batch.Start)
            {
                response.Fragment = true;
                break;
            }

            size.Add(row);
            size.Add(previous);
            bytes += RowBuffer.SizeOf(row) + (previous is null ? 0 : RowBuffer.SizeOf(previous));
        }

        // A revision that fits a client's limit must not exceed it because of the revisions before it.
        if (!maySplit && bytes + ((index - batch.Start) * EventSize.OverheadMax) > EventSize.ResponseBytesMax)
        {
            index = EndWithoutLastRevision(rows, batch.Start, index);
        }

        (batch, bytes) = (batch with { Count = index - batch.Start }, response.Fragment ? bytes : 0);
        return size.IsTrivial ? WriteAsync(response, batch.ToProto(state, ResponseValues.None), token) : WriteSharedAsync(response, batch, token);
    }

    private ValueTask WriteSharedAsync(WatchResponse response, IEventSource batch, CancellationToken token) =>
        hub.Events.SendAsync(batch, events => WriteAsync(response, events, token), new CallToken(token) { Recipient = recipient });

    private ValueTask WriteAsync(WatchResponse response, Event[] events, CancellationToken token)
    {
        response.Events.AddRange(events);
        return WriteAsync(response, token);
    }

    private ValueTask WriteAsync(WatchResponse response, CancellationToken token) =>
        new(responses.WriteAsync(response, token));
}
