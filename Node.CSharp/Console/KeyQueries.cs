using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Google.Protobuf;
using Grpc.Core;
using Kv.Core.Apply;
using Kv.Core.Auth;
using Kv.Core.Mvcc;
using Kv.Node.Api.Auth;
using Kv.Node.Api.Grpc;
using Kv.Node.Api.Http;
using Kv.Node.Api.Json;
using Kv.Node.Api.Responses;
using Kv.Node.Console.Changes;
using Kv.Node.Engine.Clocks;
using Kv.Node.Engine.Replication;
using Kv.Node.Platform;
using Kv.Node.Protocol;
using Kv.Node.Storage.Times;
using Kv.Node.Storage.Values;

namespace Kv.Node.Console;

/// <summary>Serves the console's requests for keys that the API could only answer slowly: the folders among a million keys, a
/// search inside keys and values, the changes between two revisions, and the queues of locks. Responses contain only keys that
/// the caller may read. They use this member's own state, like serializable reads.</summary>
internal sealed class KeyQueries(
    ReplicatedStore store, RevisionTimes revisions, RpcGate gate, ResponseLoader loader, ClusterClock clock)
{
    /// <summary>Maximum number of folder items per response.</summary>
    private const int ItemsMax = 10_000;

    /// <summary>Number of changes after which a response ends.</summary>
    private const int ChangesMax = 1_000;

    /// <summary>Limits for one response to a search, which take about ten milliseconds. The client continues from there, so other
    /// requests never wait for a search.</summary>
    private const int SearchedKeysMax = 40_000;

    private const int SearchedBytesMax = 16 << 20;

    /// <summary>Number of keys read at a time for a search.</summary>
    private const int SearchedAtOnce = 1_000;

    /// <summary>Number of history rows after which a response ends, even if it has only a few items.</summary>
    private const int RowsMax = 100_000;

    /// <summary>Maximum number of keys that a search for leases compares.</summary>
    private const int LeaseKeysMax = 200_000;

    /// <summary>Maximum number of revisions in a request for their times.</summary>
    private const int TimesMax = 1_000;

    /// <summary>The name of these requests in the audit log.</summary>
    private static readonly RpcInfo Read = new("console", "Read", AccessRule.User) { IsRead = true };

    /// <summary>For a caller whose permission to read the selected keys is already checked.</summary>
    public FolderHistory HistoryOf(Func<ReadOnlyMemory<byte>, bool> isSelected) =>
        new(store, revisions, isSelected);

    /// <returns>Null if the path is unknown.</returns>
    public Task? TryServe(HttpContext context, string path) => path switch
    {
        "api/folder" => ServeAsync(
            context, KeyQueriesJson.Default.FolderQuery, Folder, KeyQueriesJson.Default.FolderAnswer),
        "api/search" => ServeAsync(
            context, KeyQueriesJson.Default.SearchQuery, SearchAsync, KeyQueriesJson.Default.FolderAnswer),
        "api/changes" => ServeAsync(
            context, KeyQueriesJson.Default.ChangesQuery, ChangesAsync,
            KeyQueriesJson.Default.ChangesAnswer),
        "api/history" => ServeAsync(
            context, KeyQueriesJson.Default.HistoryQuery, HistoryAsync,
            KeyQueriesJson.Default.HistoryAnswer),
        "api/change" => ServeAsync(
            context, KeyQueriesJson.Default.ChangeKeysQuery, ChangeKeysAsync,
            KeyQueriesJson.Default.ChangeKeysAnswer),
        "api/queues" => ServeAsync(
            context, KeyQueriesJson.Default.QueuesQuery, QueuesAsync, KeyQueriesJson.Default.QueuesAnswer),
        "api/tasks" => ServeAsync(
            context, KeyQueriesJson.Default.TasksQuery, TasksAsync,
            KeyQueriesJson.Default.TasksAnswer),
        "api/leases" => ServeAsync(
            context, KeyQueriesJson.Default.SearchQuery, Leases, KeyQueriesJson.Default.LeasesAnswer),
        "api/times" => ServeTimesAsync(context),
        _ => null,
    };

    private async ValueTask<TasksAnswer> TasksAsync(TasksQuery query, Caller caller, CallToken token)
    {
        using var memory = await loader.BeginStreamAsync(ResponseLoader.ScanBytes, recipient: null, token);
        var overview = new TaskOverview(store, caller, clock.GetUtcNow().UtcDateTime);
        // Parsing many records takes too long for a thread that serves connections.
        return await Task.Run(() => overview.FindAsync(query, token).AsTask(), token);
    }

    private ValueTask<HistoryAnswer> HistoryAsync(HistoryQuery query, Caller caller, CallToken token)
    {
        var limited = query with { Limit = Math.Clamp(query.Limit, 1, ChangesMax) };
        return ReadHistoryAsync(query, caller, history => history.ListAsync(limited, token), token);
    }

    private ValueTask<ChangeKeysAnswer> ChangeKeysAsync(
        ChangeKeysQuery query, Caller caller, CallToken token) =>
        ReadHistoryAsync(query, caller, history => history.ReadKeysAsync(query, token), token);

    private async ValueTask<T> ReadHistoryAsync<T>(
        KeyQuery query, Caller caller, Func<FolderHistory, Task<T>> read, CallToken token)
    {
        var readable = Readable(store.State, caller, query);
        using var memory = await loader.BeginStreamAsync(ResponseLoader.ScanBytes, recipient: null, token);
        var history = HistoryOf(key =>
            Array.Exists(readable, part => IsWithin(key.Span, part.Key.Span, part.RangeEnd.Span)));
        // Counting a large change takes too long for a thread that serves connections.
        return await Task.Run(() => read(history), token);
    }

    private FolderAnswer Folder(FolderQuery query, Caller caller)
    {
        var state = store.State;
        var limit = Math.Clamp(query.Limit, 1, ItemsMax);
        List<FolderItem> items = [];
        ReadOnlyMemory<byte> next = default;
        foreach (var (key, rangeEnd) in Readable(state, caller, query))
        {
            // A folder may continue in the next part that the caller may read.
            var continues = items is [.., { Folder.IsEmpty: false } last] && key.Span.StartsWith(last.Folder.Span);
            if (items.Count >= limit && !continues)
            {
                next = key;
                break;
            }

            var reply = Folder(state, query, key, rangeEnd, limit - items.Count + (continues ? 1 : 0));
            foreach (var item in reply.Items)
            {
                if (items is [.., { Folder.IsEmpty: false } same] && same.Folder.Span.SequenceEqual(item.Folder.Span))
                {
                    items[^1] = new FolderItem(null, item.Folder, item.Count < 0 ? -1 : same.Count + item.Count);
                }
                else
                {
                    items.Add(item);
                }
            }

            if (!reply.Next.IsEmpty)
            {
                next = reply.Next;
                break;
            }
        }

        return AnswerOf(state, items, next);
    }

    private static FolderReply Folder(
        StoreState state, FolderQuery query, ReadOnlyMemory<byte> key, ReadOnlyMemory<byte> rangeEnd, int limit)
    {
        var (error, reply) = state.Folder(new FolderRequest(key, rangeEnd)
        {
            PrefixLength = Math.Max(0, query.PrefixLength),
            Separator = query.Separator,
            Revision = query.Revision,
            Limit = limit,
        });
        StoreErrors.ThrowIfAny(error);
        return reply;
    }

    private static FolderAnswer AnswerOf(StoreState state, IEnumerable<FolderItem> items, ReadOnlyMemory<byte> next) => new(
        state.Revision,
        Math.Max(1, state.CompactRevision),
        [.. items.Select(static item => new FolderEntry(item))],
        next.IsEmpty ? null : next.ToArray());

    /// <summary>Returns the parts of a range that the caller may read.</summary>
    /// <exception cref="EtcdException">The caller may not read any key in the range.</exception>
    private static (ReadOnlyMemory<byte> Key, ReadOnlyMemory<byte> RangeEnd)[] Readable(
        StoreState state, Caller caller, KeyQuery query)
    {
        var (error, parts) = state.Auth.ReadableParts(caller, query.Key, query.RangeEnd);
        StoreErrors.ThrowIfAny(error);
        return parts;
    }

    /// <summary>Finds the keys that contain a text, ignoring case.</summary>
    private async ValueTask<FolderAnswer> SearchAsync(SearchQuery query, Caller caller, CallToken token)
    {
        using var memory = query.InValues
            ? await loader.BeginStreamAsync(ResponseLoader.ScanBytes, recipient: null, token) : null;
        var state = store.State;
        var limit = Math.Clamp(query.Limit, 1, ItemsMax);
        var text = new TextSearch(query.Text);
        List<FolderItem> items = [];
        var (keys, bytes) = (0, 0L);
        foreach (var (key, rangeEnd) in Readable(state, caller, query))
        {
            var next = key;
            while (!next.IsEmpty)
            {
                if (items.Count >= limit || keys >= SearchedKeysMax || bytes >= SearchedBytesMax)
                {
                    return AnswerOf(state, items, next);
                }

                // Without a separator, a folder is a plain list of keys.
                var reply = Folder(state, new FolderQuery { Revision = query.Revision }, next, rangeEnd, SearchedAtOnce);
                next = reply.Next;
                foreach (var item in reply.Items)
                {
                    keys++;
                    var inValue = query.InValues && !RowFacts.HasSecret(item.Row);
                    bytes += inValue ? item.Row.ValueLength : 0;
                    if (text.IsIn(item.Row.Key.Span)
                        || (inValue && text.IsIn((await store.Values.ReadAsync(item.Row, token)).Span)))
                    {
                        items.Add(item);
                    }

                    if (items.Count >= limit || bytes >= SearchedBytesMax)
                    {
                        next = (byte[])[.. item.Row.Key.Span, 0];
                        break;
                    }
                }
            }
        }

        return AnswerOf(state, items, default);
    }

    private async ValueTask<ChangesAnswer> ChangesAsync(ChangesQuery query, Caller caller, CallToken token)
    {
        using var memory = await loader.BeginStreamAsync(ResponseLoader.ScanBytes, recipient: null, token);
        var state = store.State;
        var readable = Readable(state, caller, query);
        StoreErrors.ThrowIfAny(
            query.From < state.CompactRevision ? StoreError.Compacted
            : Math.Max(query.From, query.To) > state.Revision ? StoreError.FutureRevision
            : StoreError.None);

        List<ChangedKey> changes = [];
        var comparedBytes = 0L;
        var rows = state.RowsFrom(Math.Max(query.From + 1, query.Next), query.NextChange);
        foreach (var (seen, row) in rows.TakeWhile(row => row.ModRevision <= query.To).Index())
        {
            if (changes.Count >= ChangesMax || seen >= RowsMax || comparedBytes >= SearchedBytesMax)
            {
                return new ChangesAnswer(changes, row.ModRevision, row.SubRevision);
            }

            // If a key changed several times, report only the last change.
            if (Array.Exists(readable, part => IsWithin(row.Key.Span, part.Key.Span, part.RangeEnd.Span))
                && state.Get(row.Key, query.To) is var after
                && (after?.ModRevision ?? row.ModRevision) == row.ModRevision
                && state.Get(row.Key, query.From) is var before
                && await DiffersAsync(before, after))
            {
                changes.Add(new ChangedKey(row.Key.ToArray(), RowFacts.Of(before), RowFacts.Of(after)));
            }
        }

        return new ChangesAnswer(changes, Next: null, NextChange: 0);

        // A restore writes the earlier values again, and the keys must then compare as equal.
        async ValueTask<bool> DiffersAsync(Row? before, Row? after)
        {
            if (before is null || after is null)
            {
                return (before ?? after) is not null;
            }

            if (before.Lease != after.Lease || before.ValueLength != after.ValueLength)
            {
                return true;
            }

            comparedBytes += 2L * after.ValueLength;
            var earlier = await store.Values.ReadAsync(before, token);
            var later = await store.Values.ReadAsync(after, token);
            return !earlier.Span.SequenceEqual(later.Span);
        }
    }

    /// <summary>Finds the leases with a key that contains a text, ignoring case.</summary>
    private LeasesAnswer Leases(SearchQuery query, Caller caller)
    {
        var state = store.State;
        var text = new TextSearch(query.Text);
        List<string> found = [];
        var searched = 0;
        foreach (var lease in state.Leases)
        {
            if (searched >= LeaseKeysMax || found.Count >= ItemsMax)
            {
                return new LeasesAnswer(found, IsWhole: false);
            }

            var keys = state.LeaseKeys(lease.Id);
            searched += keys.Length;
            if (Array.Exists(keys, key => text.IsIn(key.Span)
                && IsWithin(key.Span, query.Key, query.RangeEnd)
                && MayRead(state, caller, key, default)))
            {
                found.Add(lease.Id.ToString(CultureInfo.InvariantCulture));
            }
        }

        return new LeasesAnswer(found, IsWhole: true);
    }

    private async ValueTask<QueuesAnswer> QueuesAsync(QueuesQuery query, Caller caller, CallToken token)
    {
        var claims = Math.Min(store.State.LeaseCount, LockQueues.LeasesMax);
        var delivery = await loader.BeginStreamAsync(
            ResponseLoader.ScanBytes + (claims * LockQueues.ValueMax), token.Recipient, token);
        try
        {
            var now = clock.GetUtcNow().ToUnixTimeMilliseconds();
            var answer = await new LockQueues(store, revisions, caller, now).FindAsync(query, token);
            delivery.IsSending = true;
            token.Recipient!.KeepUntilSent(delivery);
            return answer;
        }
        catch
        {
            delivery.Dispose();
            throw;
        }
    }

    /// <exception cref="EtcdException">The caller is not logged in.</exception>
    public static bool MayRead(
        StoreState state, Caller caller, ReadOnlyMemory<byte> key, ReadOnlyMemory<byte> rangeEnd)
    {
        var refusal = state.Auth.CheckRead(caller, key, rangeEnd);
        if (refusal is not (StoreError.None or StoreError.PermissionDenied))
        {
            throw StoreErrors.ToException(refusal);
        }

        return refusal == StoreError.None;
    }

    public static bool IsWithin(ReadOnlySpan<byte> key, ReadOnlySpan<byte> start, ReadOnlySpan<byte> end) =>
        key.SequenceCompareTo(start) >= 0 && (end is [0] || key.SequenceCompareTo(end) < 0);

    private Task ServeAsync<TQuery, TAnswer>(
        HttpContext context, JsonTypeInfo<TQuery> queries,
        Func<TQuery, Caller, TAnswer> answer, JsonTypeInfo<TAnswer> answers)
        where TQuery : KeyQuery =>
        ServeAsync(context, queries, (query, caller, _) => new ValueTask<TAnswer>(answer(query, caller)), answers);

    private async Task ServeAsync<TQuery, TAnswer>(
        HttpContext context,
        JsonTypeInfo<TQuery> queries,
        Func<TQuery, Caller, CallToken, ValueTask<TAnswer>> answer,
        JsonTypeInfo<TAnswer> answers)
        where TQuery : KeyQuery
    {
        context.Response.Headers.CacheControl = "no-store";
        using var recipient = new HttpRecipient(context);
        try
        {
            var query = HttpMethods.IsPost(context.Request.Method)
                ? await JsonSerializer.DeserializeAsync(context.Request.Body, queries, context.RequestAborted)
                : null;
            if (query is not { Key.Length: > 0, RangeEnd.Length: > 0 })
            {
                await JsonErrors.WriteAsync(context.Response, StatusCode.InvalidArgument, "expected a key range");
                return;
            }

            var origin = CallOrigin.OfGateway(context) with { Caller = new() };
            gate.Check(origin, servedByLearner: true, servedByFenced: false, requiresLeader: false);
            var token = new CallToken(context.RequestAborted) { Recipient = recipient };
            var found = await gate.ServeAsync(
                origin,
                AccessRule.User,
                async caller =>
                {
                    var result = await answer(query, caller, token);
                    LogRead(query, caller, origin);
                    return result;
                },
                context.RequestAborted);
            context.Response.ContentType = JsonErrors.ContentType;
            await JsonSerializer.SerializeAsync(context.Response.Body, found, answers, context.RequestAborted);
        }
        catch (JsonException e)
        {
            await JsonErrors.WriteAsync(context.Response, StatusCode.InvalidArgument, e.Message);
        }
        catch (DamagedValueException e)
        {
            await JsonErrors.WriteAsync(context.Response, StatusCode.DataLoss, e.Message);
        }
        catch (EtcdException e)
        {
            await JsonErrors.WriteAsync(context.Response, e.Code, e.Message);
        }
    }

    /// <summary>Logs a request that reveals values as a read of the keys that the caller may read.</summary>
    private void LogRead(KeyQuery query, Caller caller, CallOrigin origin)
    {
        var revealsValues = query is SearchQuery { InValues: true } or ChangesQuery or ChangeKeysQuery;
        if (!revealsValues || !gate.Calls.IncludesReads)
        {
            return;
        }

        foreach (var (key, rangeEnd) in Readable(store.State, caller, query))
        {
            var read = new Common.Protos.RangeRequest
            {
                Key = UnsafeByteOperations.UnsafeWrap(key),
                RangeEnd = UnsafeByteOperations.UnsafeWrap(rangeEnd),
            };
            gate.Calls.Write(new(Read, origin, read, Response: null, Error: null, TimeSpan.Zero));
        }
    }

    /// <summary>Serves <c>?revisions=5,7</c>. Returns the times of revisions in milliseconds since 1970, accurate to a second or
    /// two.</summary>
    /// <summary>The samples are late by up to a second, so they only date revisions without a
    /// record.</summary>
    private long? TimeOf(long revision)
    {
        var state = store.State;
        var recorded = revision <= state.Revision ? state.TimeOf(revision) : 0;
        return recorded > 0 ? recorded : revisions.TimeOf(revision);
    }

    private async Task ServeTimesAsync(HttpContext context)
    {
        if (await TextResponses.RefuseUnlessGetAsync(context))
        {
            return;
        }

        context.Response.Headers.CacheControl = "no-store";
        var times = context.Request.Query["revisions"].ToString().Split(',').Take(TimesMax).Select(text =>
            long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var revision)
                ? TimeOf(revision)
                : null);
        await TextResponses.JsonAsync(
            context.Response, JsonSerializer.Serialize(times.ToArray(), KeyQueriesJson.Default.NullableInt64Array));
    }
}
