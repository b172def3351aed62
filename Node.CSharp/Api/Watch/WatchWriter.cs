using Google.Protobuf;
using Grpc.Core;
using Kv.Core.Apply;
using Kv.Core.Mvcc;
using Kv.Node.Api.Kv;
using Kv.Node.Diagnostics;
using Kv.Node.Engine.Values;
using Kv.Node.Platform.Threads;
using Kv.Node.Protocol;
using Kv.Node.Protos;

namespace Kv.Node.Api.Watch;

/// <summary>Writes the responses of a watch stream, and combines events into responses of a suitable size. A revision is only
/// split over several responses if the watcher allows fragments.</summary>
internal sealed class WatchWriter(
    WatchSettings settings,
    Func<long, ResponseHeader> header,
    IAsyncStreamWriter<WatchResponse> responses,
    IThreads threads,
    NodeMetrics metrics)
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

    public ValueTask WriteCanceledAsync(long revision, long id, CancellationToken token) =>
        WriteAsync(new WatchResponse { Header = header(revision), WatchId = id, Canceled = true }, token);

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
    /// <param name="state">Provides the header's revision and previous values. It must be at least as recent as the rows.</param>
    public async ValueTask WriteEventsAsync(
        StoreState state,
        Watcher watcher,
        RowBuffer rows,
        CancellationToken token)
    {
        watcher.IsQuiet = false;
        metrics.WatchEvents.Inc(rows.Count);
        var index = 0;
        while (index < rows.Count)
        {
            var response = new WatchResponse { Header = header(state.Revision), WatchId = watcher.Id };
            index = await FillAsync(response, state, watcher, rows, index);
            await (watcher.Has(WatcherFlags.Fragment) ? WriteInPartsAsync(response, token) : WriteAsync(response, token));
        }
    }

    private static int SizeOf(Row? row) => row is null ? 0 : RowBuffer.SizeOf(row);

    /// <summary>Adds complete revisions until the response is large enough.</summary>
    /// <returns>The index of the first row that was not added.</returns>
    private async ValueTask<int> FillAsync(WatchResponse response, StoreState state, Watcher watcher, RowBuffer rows, int index)
    {
        var size = 0;
        while (index < rows.Count)
        {
            var row = rows[index];
            if (size >= settings.ResponseBytes && row.ModRevision != rows[index - 1].ModRevision)
            {
                break;
            }

            var previous = watcher.Has(WatcherFlags.PreviousWanted) && (row.IsTombstone || row.Version > 1)
                ? state.Get(row.Key, row.ModRevision - 1)
                : null;
            response.Events.Add(ToProto(await threads.LoadAsync(row), previous is null ? null : await threads.LoadAsync(previous)));
            size += SizeOf(row) + SizeOf(previous);
            index++;
        }

        return index;
    }

    /// <summary>Splits a large response. All parts except the last are marked as fragments.</summary>
    private async ValueTask WriteInPartsAsync(WatchResponse whole, CancellationToken token)
    {
        if (whole.Events.Count < 2 || whole.CalculateSize() < settings.FragmentBytes)
        {
            await WriteAsync(whole, token);
            return;
        }

        var part = new WatchResponse { Header = whole.Header, WatchId = whole.WatchId, Fragment = true };
        var overhead = part.CalculateSize();
        var size = overhead;
        foreach (var change in whole.Events)
        {
            var bytes = change.CalculateSize();
            // One byte for the field's tag, and the rest for its length.
            bytes += 1 + CodedOutputStream.ComputeLengthSize(bytes);
            if (part.Events.Count > 0 && size + bytes >= settings.FragmentBytes)
            {
                await WriteAsync(part, token);
                part = new WatchResponse { Header = whole.Header, WatchId = whole.WatchId, Fragment = true };
                size = overhead;
            }

            part.Events.Add(change);
            size += bytes;
        }

        part.Fragment = false;
        await WriteAsync(part, token);
    }

    /// <summary>Converts a change. As in etcd, a deletion contains only the key and the revision.</summary>
    /// <param name="previous">The previous row to include, or null.</param>
    private static Event ToProto(Row row, Row? previous)
    {
        var change = row.IsTombstone
            ? new Event
            {
                Type = Event.Types.EventType.Delete,
                Kv = new KeyValue { Key = Bytes.Wrap(row.Key), ModRevision = row.ModRevision },
            }
            : new Event { Kv = KvMessages.ToProto(row) };
        if (previous is not null)
        {
            change.PrevKv = KvMessages.ToProto(previous);
        }

        return change;
    }

    private ValueTask WriteAsync(WatchResponse response, CancellationToken token) =>
        new(responses.WriteAsync(response, token));
}
