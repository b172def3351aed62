using System.Buffers.Binary;
using Google.Protobuf;
using Kv.Common.Protos;
using Kv.Core.Changes;
using Kv.Core.Mvcc;
using Kv.Node.Api.Kv;
using Kv.Node.Api.Responses;
using Kv.Node.Protocol;
using Kv.Node.Storage.Times;
using Wire = Kv.Common.Protos.Changes;

namespace Kv.Node.Api.Changes;

/// <summary>Converts the requests and pages of a list of changes. A page token has the revision of the next
/// change, the number of revisions that the limit still allows, and the key of that change.</summary>
internal static class ListMessages
{
    /// <summary>gRPC clients accept 4 MiB by default.</summary>
    private const int PageBytes = 3 << 20;

    private const int TokenKeyOffset = 2 * sizeof(long);

    /// <exception cref="EtcdException">The request is invalid.</exception>
    public static ListRequest ToCore(Wire.ListRequest request)
    {
        if (request.Key.IsEmpty)
        {
            throw EtcdErrors.EmptyKey;
        }

        if (request.MinRevision < 0 || request.MaxRevision < 0 || request.Limit < 0)
        {
            throw ChangeErrors.NegativeNumber;
        }

        var list = new ListRequest(request.Key.Memory, request.RangeEnd.Memory)
        {
            MinRevision = request.MinRevision,
            MaxRevision = request.MaxRevision > 0 ? request.MaxRevision : long.MaxValue,
            RevisionsMax = request.Limit > 0 ? request.Limit : long.MaxValue,
            KeysOnly = request.KeysOnly,
            BytesMax = PageBytes,
        };
        if (request.WholeChange)
        {
            if (request.MinRevision == 0 || request.MinRevision != request.MaxRevision)
            {
                throw ChangeErrors.NeedsOneRevision;
            }

            (list.WholeChange, list.MinRevision, list.MaxRevision) = (request.MinRevision, 0, long.MaxValue);
        }

        if (!request.PageToken.IsEmpty)
        {
            Continue(list, request.PageToken.Memory);
        }

        return list;
    }

    /// <summary>Requests the names of all keys in the one revision or command that another request
    /// lists.</summary>
    public static ListRequest AllKeysOf(ListRequest list) => new(new byte[1], new byte[1])
    {
        WholeChange = list.WholeChange,
        MinRevision = list.MinRevision,
        MaxRevision = list.WholeChange > 0 ? long.MaxValue : list.MaxRevision,
        KeysOnly = true,
        BytesMax = PageBytes,
    };

    public static ResponseSize Measure(ChangePage page, bool keysOnly)
    {
        var size = default(ResponseSize);
        foreach (var change in page.Changes)
        {
            size.Add(change.Row, keysOnly);
            size.Add(change.Previous, keysOnly);
        }

        return size;
    }

    /// <param name="times">Dates the revisions that have no record.</param>
    public static Wire.ListResponse ToProto(
        ChangePage page, ListRequest request, ResponseHeader header, ResponseValues values,
        RevisionTimes times)
    {
        var response = new Wire.ListResponse
        {
            Header = header,
            CompactRevision = Math.Max(0, page.CompactRevision),
            PageToken = TokenAfter(page, request),
            IsWholeChange = request.WholeChange > 0,
        };
        foreach (var change in page.Changes)
        {
            if (response.Changes is not [.., var last] || last.Revision != change.Row.ModRevision)
            {
                response.Changes.Add(ToProto(page.Records[response.Changes.Count], times));
            }

            response.Changes[^1].Events.Add(new Event
            {
                Type = change.Row.IsTombstone ? Event.Types.EventType.Delete : Event.Types.EventType.Put,
                Kv = PairOf(change.Row),
                PrevKv = change.Previous is null ? null : PairOf(change.Previous),
            });
        }

        return response;

        KeyValue PairOf(Row row) => KvMessages.ToProto(row, request.KeysOnly ? default : values.Of(row));
    }

    private static Wire.Change ToProto(RecordRun record, RevisionTimes times)
    {
        var (comment, link) = ChangeLinks.split(record.Author);
        return new()
        {
            Revision = record.First,
            Time = record.Time != 0 ? record.Time : times.TimeOf(record.First) ?? 0,
            User = record.Author.User,
            Principal = record.Author.Principal,
            Comment = comment,
            Continues = link.Continues,
            Undoes = link.Undoes,
            IsFragment = link.IsFragment,
        };
    }

    private static void Continue(ListRequest list, ReadOnlyMemory<byte> token)
    {
        if (token.Length < TokenKeyOffset)
        {
            throw ChangeErrors.InvalidPageToken;
        }

        var revision = BinaryPrimitives.ReadInt64LittleEndian(token.Span);
        var revisionsLeft = BinaryPrimitives.ReadInt64LittleEndian(token.Span[sizeof(long)..]);
        if (revision <= 0 || revision > list.MaxRevision || revisionsLeft <= 0)
        {
            throw ChangeErrors.InvalidPageToken;
        }

        list.MaxRevision = revision;
        list.RevisionsMax = Math.Min(list.RevisionsMax, revisionsLeft);
        list.FromKey = token[TokenKeyOffset..];
    }

    private static ByteString TokenAfter(ChangePage page, ListRequest request)
    {
        if (page.Next is not { } next)
        {
            return ByteString.Empty;
        }

        var complete = page.Records.Count(record => record.First != next.ModRevision);
        var token = new byte[TokenKeyOffset + next.Key.Length];
        BinaryPrimitives.WriteInt64LittleEndian(token, next.ModRevision);
        BinaryPrimitives.WriteInt64LittleEndian(token.AsSpan(sizeof(long)), request.RevisionsMax - complete);
        next.Key.Span.CopyTo(token.AsSpan(TokenKeyOffset));
        return Bytes.Wrap(token);
    }
}
