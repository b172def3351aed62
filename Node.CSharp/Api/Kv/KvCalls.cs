using System.Diagnostics;
using Grpc.Core;
using Kv.Common.Protos;
using Kv.Core.Apply;
using Kv.Core.Auth;
using Kv.Core.Mvcc;
using Kv.Node.Api.Auth;
using Kv.Node.Api.Responses;
using Kv.Node.Diagnostics;
using Kv.Node.Engine;
using Kv.Node.Engine.Replication;
using Kv.Node.Options;
using Kv.Node.Platform;
using Kv.Node.Platform.Threads;
using Kv.Node.Protocol;
using Mvcc = Kv.Core.Mvcc;
using PutRequest = Kv.Common.Protos.PutRequest;
using RangeRequest = Kv.Common.Protos.RangeRequest;
using TxnRequest = Kv.Common.Protos.TxnRequest;

namespace Kv.Node.Api.Kv;

/// <summary>Handles the KV service for gRPC and JSON. Methods throw <see cref="EtcdException"/>. Reads of local data complete
/// synchronously.</summary>
internal sealed class KvCalls(ReplicatedStore store, NodeContext node, ResponseHeaders headers, ResponseLoader loader, NodeOptions options)
{
    private readonly NodeMetrics _metrics = node.Metrics;

    public ValueTask<RangeResponse> RangeAsync(RangeRequest request, Caller caller, CallToken token)
    {
        var range = KvMessages.ToCore(request);
        _metrics.CountRange();
        var started = Stopwatch.GetTimestamp();
        if (request.Serializable)
        {
            return RangeAsync(store.State, range, caller, started, token);
        }

        var read = store.ReadAsync(token, resumesInline: KvMessages.MayBeBrief(request));
        return read.IsCompletedSuccessfully
            ? RangeAsync(read.Result, range, caller, started, token)
            : RangeAsync(read, range, caller, started, token);
    }

    /// <summary>Like <see cref="RangeAsync(RangeRequest, Caller, CallToken)"/>, but splits the result into several
    /// messages. The state is immutable, so all messages have the same revision, and only references to the rows are kept in
    /// memory.</summary>
    public async Task RangeStreamAsync(
        RangeRequest request,
        IAsyncStreamWriter<RangeStreamResponse> responses,
        CallIdentity identity,
        CancellationToken token)
    {
        var range = KvMessages.ToCore(request);
        KvMessages.RequireStreamable(range);
        _metrics.CountRange();
        if (!request.Serializable)
        {
            await store.ReadAsync(token);
        }

        var (_, counted) = store.State.Range(new(range.Key, range.RangeEnd) { Revision = range.Revision, CountOnly = true });
        var rows = range.CountOnly ? 0 : counted?.Count ?? 0;
        using var delivery = await loader.BeginStreamAsync(
            ResponseLoader.ScanBytes + (ResponseSize.RowBytes * (range.Limit > 0 ? Math.Min(rows, range.Limit) : rows)), identity.Recipient, token);
        RangeChunks chunks = null!;
        await identity.DemandAsync(
            caller =>
            {
                var reply = Read(store.State, range, caller);
                chunks = new RangeChunks(reply);
                return reply.Sort is { } sort ? loader.Reader.SortAsync(sort, token) : ValueTask.CompletedTask;
            },
            token);
        while (!chunks.IsDone)
        {
            var part = chunks.Take();
            using var values = new ResponseValues(ResponseSize.Of(part).DiskBytes, isPooled: identity.Recipient is not null);
            var response = KvMessages.ToProto(part, chunks.IsDone ? headers.At(part.Revision) : null, values);
            await values.LoadAsync(loader.Reader, token);
            await delivery.WaitAsync(responses.WriteAsync(new RangeStreamResponse { RangeResponse = response }, token));
        }
    }

    public async ValueTask<PutResponse> PutAsync(PutRequest request, Caller caller, CallToken token)
    {
        var command = Command.NewPut(KvMessages.ToCore(request));
        var outcome = await store.ProposeAsync(command, caller, KvMessages.CostOf(request), token);
        return await RespondAsync(outcome.ReplyOrThrow<PutReply>(), KvMessages.ToProto, token);
    }

    public async ValueTask<DeleteRangeResponse> DeleteRangeAsync(DeleteRangeRequest request, Caller caller, CallToken token)
    {
        var outcome = await store.ProposeAsync(Command.NewDeleteRange(KvMessages.ToCore(request)), caller, token);
        return await RespondAsync(outcome.ReplyOrThrow<DeleteReply>(), KvMessages.ToProto, token);
    }

    public async ValueTask<TxnResponse> TxnAsync(TxnRequest request, Caller caller, CallToken token)
    {
        var txn = TxnMessages.ToCore(request, options.MaxTxnOps);
        if (TxnMessages.IsReadOnly(request))
        {
            if (!TxnMessages.IsSerializable(request))
            {
                await store.ReadAsync(token);
            }

            return await RespondAsync(await ReadAsync(txn, caller, isAdmitted: false, token), txn, caller, token);
        }

        // Keep a transaction that needs a lost value out of the log, where it would stop the node at every start.
        if (store.State.ValuesComparedBy(txn) is { } compared && store.State.CheckTxn(caller, txn) == StoreError.None)
        {
            await loader.ProvideAsync(compared, token);
        }

        var outcome = await store.ProposeAsync(Command.NewTxn(txn), caller, TxnMessages.CostOf(request), token);
        return await RespondAsync(outcome.ReplyOrThrow<TxnReply>(), TxnMessages.ToProto, token);
    }

    /// <summary>A compaction takes effect immediately, but its rows are removed gradually. <c>physical</c> waits until this
    /// member has removed the last one.</summary>
    public async ValueTask<CompactionResponse> CompactAsync(CompactionRequest request, Caller caller, CallToken token)
    {
        var outcome = await store.ProposeAsync(Command.NewCompact(request.Revision), caller, token);
        var revision = outcome.ReplyOrThrow<Reply>().Revision;
        if (request.Physical)
        {
            await store.WhenSweptAsync(token);
        }

        return new CompactionResponse { Header = headers.At(revision) };
    }

    private async ValueTask<RangeResponse> RangeAsync(
        ValueTask<StoreState> read, Mvcc.RangeRequest range, Caller caller, long started, CallToken token)
    {
        StoreState state;
        try
        {
            state = await read;
            // The task would keep the state alive while the response waits for memory.
            read = default;
        }
        catch (EtcdException)
        {
            _metrics.TimeRange(started, isSuccess: false);
            throw;
        }

        return await RangeAsync(state, range, caller, started, token);
    }

    private ValueTask<RangeResponse> RangeAsync(
        StoreState state, Mvcc.RangeRequest range, Caller caller, long started, CallToken token) =>
        DeferredWork.IsOpen && !Effort.IsBrief(state, range)
            ? RangeOnPoolAsync(state, range, caller, started, token)
            : RangeNowAsync(state, range, caller, started, token);

    /// <summary>Leaves the thread that reads the sockets, because the interval has many keys.</summary>
    private async ValueTask<RangeResponse> RangeOnPoolAsync(
        StoreState state, Mvcc.RangeRequest range, Caller caller, long started, CallToken token)
    {
        await Task.Yield();
        var response = RangeNowAsync(state, range, caller, started, token);
        // This method would keep the state alive while the response waits for memory.
        state = null!;
        return await response;
    }

    private ValueTask<RangeResponse> RangeNowAsync(
        StoreState state, Mvcc.RangeRequest range, Caller caller, long started, CallToken token)
    {
        RangeReply? reply = null;
        try
        {
            reply = Read(state, range, caller);
        }
        finally
        {
            _metrics.TimeRange(started, isSuccess: reply is not null);
        }

        return ResponseSize.Of(reply).IsTrivial
            ? new(KvMessages.ToProto(reply, headers.At(reply.Revision), ResponseValues.None))
            : LoadAsync(reply, range, caller, token);
    }

    /// <summary>Checks permissions against the users in the same state that is read.</summary>
    private static RangeReply Read(StoreState state, Mvcc.RangeRequest range, Caller caller)
    {
        // An auditor's commands count keys, to notice a mistyped name.
        var refusal = range.CountOnly
            ? state.Auth.CheckList(caller, range.Key, range.RangeEnd)
            : state.Auth.CheckRead(caller, range.Key, range.RangeEnd);
        StoreErrors.ThrowIfAny(refusal);
        var (error, reply) = state.Range(range);
        StoreErrors.ThrowIfAny(error);
        return reply;
    }

    /// <param name="isAdmitted">True if the call already has its part of the budget.</param>
    private async ValueTask<TxnReply> ReadAsync(Mvcc.TxnRequest txn, Caller caller, bool isAdmitted, CancellationToken token)
    {
        var state = store.State;
        StoreErrors.ThrowIfAny(state.CheckTxn(caller, txn));
        if (txn.ComparesValues)
        {
            ReplicatedStore.RequireSecretRules(state, Command.NewTxn(txn), caller);
        }

        var compared = state.ValuesComparedBy(txn);
        if (compared is not null)
        {
            await (isAdmitted ? loader.Reader.ProvideAsync(compared, skipsLost: false, token) : loader.ProvideAsync(compared, token));
        }

        var (error, reply) = state.ReadTxn(txn, compared);
        StoreErrors.ThrowIfAny(error);
        return reply;
    }

    private ValueTask<TxnResponse> RespondAsync(TxnReply reply, Mvcc.TxnRequest txn, Caller caller, CallToken token)
    {
        _metrics.CountOperations(AppliedOperations.Of(reply));
        return RespondAsync(reply, TxnMessages.ToProto, token, () => ReadAsync(txn, caller, isAdmitted: true, token));
    }

    private ValueTask<T> RespondAsync<TReply, T>(
        TReply reply, Func<TReply, ResponseHeader, ResponseValues, T> convert, CallToken token, Func<ValueTask<TReply>>? refresh = null)
        where TReply : Reply =>
        ResponseSize.Of(reply).IsTrivial
            ? new(convert(reply, headers.At(reply.Revision), ResponseValues.None))
            : LoadAsync(reply, convert, token, refresh);

    // These are separate methods, because their closures would otherwise be allocated for every call.
    private ValueTask<RangeResponse> LoadAsync(RangeReply reply, Mvcc.RangeRequest range, Caller caller, CallToken token) =>
        LoadAsync(reply, KvMessages.ToProto, token, () => new(Read(store.State, range, caller)));

    private ValueTask<T> LoadAsync<TReply, T>(
        TReply reply, Func<TReply, ResponseHeader, ResponseValues, T> convert, CallToken token, Func<ValueTask<TReply>>? refresh)
        where TReply : Reply =>
        loader.RespondAsync<TReply, T>(
            reply, new(ResponseSize.Of, (latest, values) => convert(latest, headers.At(latest.Revision), values), refresh), token);
}
