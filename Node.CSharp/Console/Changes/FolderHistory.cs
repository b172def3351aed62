using Kv.Client.Core.Changes;
using Kv.Core.Apply;
using Kv.Core.Changes;
using Kv.Core.Mvcc;
using Kv.Node.Engine.Replication;
using Kv.Node.Protocol;
using Kv.Node.Storage.Times;
using StoredChange = Kv.Core.Changes.KeyChange;

namespace Kv.Node.Console.Changes;

/// <summary>Reads the history of a key range for one request of the console. Like Get-KvChange, it treats the
/// revisions of a command as one change, and leaves out Kv's own keys. It only counts the keys of a change,
/// so that a large one costs the browser nothing.</summary>
/// <param name="isSelected">Whether to include a key, which the caller must be allowed to read.</param>
internal sealed class FolderHistory(
    ReplicatedStore store, RevisionTimes times, Func<ReadOnlyMemory<byte>, bool> isSelected)
{
    /// <summary>A response ends after this many writes, even if it has found nothing.</summary>
    private const int WritesMax = 250_000;

    private const int KeysMax = 200;
    private const int PageBytes = 4 << 20;

    /// <summary>The revisions that the first page reads. Later pages read more.</summary>
    private const int FirstRevisions = 64;

    private readonly StoreState _state = store.State;

    public async Task<HistoryAnswer> ListAsync(HistoryQuery query, CancellationToken token)
    {
        var request = new ListRequest(query.Key, query.RangeEnd)
        {
            // The state before the revision of a compaction is unknown.
            MinRevision = Math.Max(Math.Min(query.After, _state.Revision), _state.CompactRevision) + 1,
            MaxRevision = query.UpTo > 0 ? query.UpTo : long.MaxValue,
        };
        OrderedDictionary<(long First, string User, string Principal), ListedChange> commands = [];
        var (seen, revision, next) = (0, 0L, 0L);
        foreach (var (write, record) in Read(request, token))
        {
            // A response ends between two revisions, so that a revision is enough to continue.
            if (++seen > WritesMax && record.First != revision)
            {
                next = record.First;
                break;
            }

            revision = record.First;
            if (!await IsListedAsync(write, token))
            {
                continue;
            }

            var author = record.Author;
            var id = (ChangeLinks.firstOf(revision, author), author.User, author.Principal);
            if (!commands.TryGetValue(id, out var command))
            {
                if (commands.Count >= query.Limit)
                {
                    next = revision;
                    break;
                }

                commands[id] = command = Describe(record);
            }

            command.Count++;
        }

        return new(_state.Revision, Math.Max(0, _state.CompactRevision), [.. commands.Values], next);
    }

    /// <exception cref="EtcdException">The history does not have the revision.</exception>
    public async Task<ChangeKeysAnswer> ReadKeysAsync(ChangeKeysQuery query, CancellationToken token)
    {
        if (query.Revision > _state.Revision)
        {
            throw StoreErrors.ToException(StoreError.FutureRevision);
        }

        if (query.Revision <= Math.Max(0, _state.CompactRevision))
        {
            throw EtcdErrors.Compacted;
        }

        var request = new ListRequest(query.Key, query.RangeEnd) { WholeChange = query.Revision };
        if (query.Next is { Revision: > 0 } start)
        {
            (request.MaxRevision, request.FromKey) = (start.Revision, start.Key);
        }

        ListedChange? change = null;
        List<WrittenKey> keys = [];
        var writes = Read(request, token).TakeWhile(one => one.Record.First > _state.CompactRevision);
        foreach (var (write, record) in writes)
        {
            // A position names its key, so it must be one that the caller may read.
            if (!await IsListedAsync(write, token))
            {
                continue;
            }

            var row = write.Row;
            if (keys.Count == KeysMax)
            {
                return new(change, keys, new(row.ModRevision, row.Key.ToArray()));
            }

            change ??= Describe(record);
            var after = row.IsTombstone ? null : RowFacts.Of(row);
            keys.Add(new(row.Key.ToArray(), row.ModRevision, RowFacts.Of(write.Previous), after));
        }

        return new(change, keys, Next: null);
    }

    /// <summary>Returns the writes page by page, newest first, each with the record of its
    /// revision.</summary>
    private IEnumerable<(StoredChange Write, RecordRun Record)> Read(
        ListRequest request, CancellationToken token)
    {
        (request.KeysOnly, request.BytesMax, request.RevisionsMax) = (true, PageBytes, FirstRevisions);
        while (true)
        {
            token.ThrowIfCancellationRequested();
            var page = _state.ListChanges(request);
            var at = 0;
            foreach (var write in page.Changes)
            {
                at += page.Records[at].First == write.Row.ModRevision ? 0 : 1;
                yield return (write, page.Records[at]);
            }

            if (page.Next is { } next)
            {
                (request.MaxRevision, request.FromKey) = (next.ModRevision, next.Key);
            }
            else if (page.Records.Count == request.RevisionsMax)
            {
                (request.MaxRevision, request.FromKey) = (page.Records[^1].First - 1, default);
                request.RevisionsMax *= 4;
            }
            else
            {
                yield break;
            }
        }
    }

    private async ValueTask<bool> IsListedAsync(StoredChange write, CancellationToken token)
    {
        if (!isSelected(write.Row.Key))
        {
            return false;
        }

        // A deletion has neither the lease nor the value, and only a key with a lease can be a claim.
        var row = write.Row.IsTombstone ? write.Previous ?? write.Row : write.Row;
        return !OwnKeys.Contains(new Client.Core.Messages.KeyValue
        {
            Key = row.Key.ToArray(),
            Value = row.Lease == 0 ? [] : (await store.Values.ReadAsync(row, token)).ToArray(),
            Lease = row.Lease,
            CreateRevision = row.CreateRevision,
            ModRevision = row.ModRevision,
        });
    }

    private ListedChange Describe(RecordRun record)
    {
        var (comment, link) = ChangeLinks.split(record.Author);
        return new(
            record.First,
            ChangeLinks.firstOf(record.First, record.Author),
            record.Time != 0 ? record.Time : times.TimeOf(record.First) ?? 0,
            record.Author.User,
            record.Author.Principal,
            comment,
            link.Undoes);
    }
}
