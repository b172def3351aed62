using System.Diagnostics;
using Grpc.Core;
using Kv.Core.Apply;
using Kv.Core.Auth;
using Kv.Core.Mvcc;
using Kv.Node.Api.Auth;
using Kv.Node.Api.Grpc;
using Kv.Node.Diagnostics;
using Kv.Node.Engine;
using Kv.Node.Engine.Replication;
using Kv.Node.Engine.Values;
using Kv.Node.Options;
using Kv.Node.Platform;
using Kv.Node.Protocol;
using Kv.Node.Protos;
using Mvcc = Kv.Core.Mvcc;
using PutRequest = Kv.Node.Protos.PutRequest;
using RangeRequest = Kv.Node.Protos.RangeRequest;
using TxnRequest = Kv.Node.Protos.TxnRequest;

namespace Kv.Node.Api.Kv;

/// <summary>Handles the KV service for gRPC and JSON. Methods throw <see cref="EtcdException"/>. Reads of local data complete
/// synchronously.</summary>
internal sealed class KvCalls(ReplicatedStore store, NodeContext node, ResponseHeaders headers, NodeOptions options)
{
    private readonly NodeMetrics _metrics = node.Metrics;

    public ValueTask<RangeResponse> RangeAsync(RangeRequest request, Caller caller, CallToken token)
    {
        var range = KvMessages.ToCore(request);
        _metrics.CountRange();
        var started = Stopwatch.GetTimestamp();
        if (request.Serializable)
        {
            return RangeAsync(store.State, range, caller, started);
        }

        var read = store.ReadAsync(token);
        return read.IsCompletedSuccessfully
            ? RangeAsync(read.Result, range, caller, started)
            : RangeAsync(read, range, caller, started);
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
        var state = request.Serializable ? store.State : await store.ReadAsync(token);
        await identity.DemandAsync(
            caller =>
            {
                StoreErrors.ThrowIfAny(state.Auth.CheckRead(caller, range.Key, range.RangeEnd));
                return ValueTask.CompletedTask;
            },
            token);
        var (error, reply) = state.Range(range);
        StoreErrors.ThrowIfAny(error);
        var chunks = new RangeChunks(reply, headers.At(reply.Revision), range.KeysOnly, node.Host.Threads);
        while (await chunks.TryTakeAsync() is { } chunk)
        {
            await responses.WriteAsync(new RangeStreamResponse { RangeResponse = chunk }, token);
        }
    }

    public async ValueTask<PutResponse> PutAsync(PutRequest request, Caller caller, CallToken token)
    {
        var command = Command.NewPut(KvMessages.ToCore(request));
        var outcome = await store.ProposeAsync(command, caller, KvMessages.CostOf(request), token);
        var reply = await node.Host.Threads.LoadAsync(outcome.ReplyOrThrow<PutReply>());
        return KvMessages.ToProto(reply, headers.At(reply.Revision));
    }

    public async ValueTask<DeleteRangeResponse> DeleteRangeAsync(DeleteRangeRequest request, Caller caller, CallToken token)
    {
        var outcome = await store.ProposeAsync(Command.NewDeleteRange(KvMessages.ToCore(request)), caller, token);
        var reply = await node.Host.Threads.LoadAsync(outcome.ReplyOrThrow<DeleteReply>());
        return KvMessages.ToProto(reply, headers.At(reply.Revision));
    }

    public async ValueTask<TxnResponse> TxnAsync(TxnRequest request, Caller caller, CallToken token)
    {
        var txn = TxnMessages.ToCore(request, options.MaxTxnOps);
        var isReadOnly = TxnMessages.IsReadOnly(request);
        if (!isReadOnly && store.State is { DiskBytes: > 0 } state && txn.NeedsValues && state.CheckTxn(caller, txn) == StoreError.None)
        {
            await RequireValuesAsync(txn, state);
        }

        var reply = isReadOnly
            ? await ReadAsync(txn, TxnMessages.IsSerializable(request) ? store.State : await store.ReadAsync(token), caller)
            : (await store.ProposeAsync(Command.NewTxn(txn), caller, TxnMessages.CostOf(request), token)).ReplyOrThrow<TxnReply>();
        return TxnMessages.ToProto(await node.Host.Threads.LoadAsync(reply), request, headers.At(reply.Revision));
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
        ValueTask<StoreState> read, Mvcc.RangeRequest range, Caller caller, long started)
    {
        StoreState state;
        try
        {
            state = await read;
        }
        catch (EtcdException)
        {
            _metrics.TimeRange(started, isSuccess: false);
            throw;
        }

        return await RangeAsync(state, range, caller, started);
    }

    /// <summary>Checks permissions against the users in the same state that is read.</summary>
    private ValueTask<RangeResponse> RangeAsync(StoreState state, Mvcc.RangeRequest range, Caller caller, long started)
    {
        if (state.Auth.CheckRead(caller, range.Key, range.RangeEnd) is var refusal and not StoreError.None)
        {
            _metrics.TimeRange(started, isSuccess: false);
            throw StoreErrors.ToException(refusal);
        }

        return range.SortTarget == SortTarget.Value ? SortByValueAsync(state, range, started) : RespondAsync(state.Range(range), range, started);
    }

    private async ValueTask<RangeResponse> SortByValueAsync(StoreState state, Mvcc.RangeRequest range, long started) =>
        await RespondAsync(await node.Host.Threads.EvaluateAsync(state, () => state.Range(range)), range, started);

    private ValueTask<RangeResponse> RespondAsync((StoreError, RangeReply) result, Mvcc.RangeRequest range, long started)
    {
        var (error, reply) = result;
        _metrics.TimeRange(started, error == StoreError.None);
        StoreErrors.ThrowIfAny(error);
        return range.KeysOnly || reply.DiskBytes == 0
            ? new(KvMessages.ToProto(reply, headers.At(reply.Revision), range.KeysOnly))
            : LoadAsync(reply);
    }

    private async ValueTask<RangeResponse> LoadAsync(RangeReply reply) =>
        KvMessages.ToProto(await node.Host.Threads.LoadAsync(reply), headers.At(reply.Revision), keysOnly: false);

    /// <summary>Keeps a transaction that needs a lost value out of the log, where it would stop the node at every start.</summary>
    private async ValueTask RequireValuesAsync(Mvcc.TxnRequest txn, StoreState state) =>
        await node.Host.Threads.EvaluateAsync(state, () => state.ReadTxn(txn.ValueReads));

    private async ValueTask<TxnReply> ReadAsync(Mvcc.TxnRequest txn, StoreState state, Caller caller)
    {
        StoreErrors.ThrowIfAny(state.CheckTxn(caller, txn));
        var (error, reply) = txn.NeedsValues ? await node.Host.Threads.EvaluateAsync(state, () => state.ReadTxn(txn)) : state.ReadTxn(txn);
        StoreErrors.ThrowIfAny(error);
        _metrics.CountOperations(AppliedOperations.Of(reply));
        return reply;
    }
}
