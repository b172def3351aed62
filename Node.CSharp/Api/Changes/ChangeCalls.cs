using Kv.Common.Protos;
using Kv.Core.Apply;
using Kv.Core.Auth;
using Kv.Core.Changes;
using Kv.Core.Mvcc;
using Kv.Core.Rules;
using Kv.Node.Api.Kv;
using Kv.Node.Api.Responses;
using Kv.Node.Engine;
using Kv.Node.Engine.Membership;
using Kv.Node.Engine.Replication;
using Kv.Node.Platform;
using Kv.Node.Platform.Threads;
using Kv.Node.Protocol;
using Kv.Node.Storage.Times;
using Wire = Kv.Common.Protos.Changes;

namespace Kv.Node.Api.Changes;

/// <summary>Handles the service Changes for gRPC and JSON. Methods throw
/// <see cref="EtcdException"/>.</summary>
internal sealed class ChangeCalls(
    ReplicatedStore store, NodeContext node, ReleaseGate releases, ResponseHeaders headers,
    ResponseLoader loader, RevisionTimes times)
{
    /// <summary>A link that breaks at every large message must not carry the change forever.</summary>
    private const int RepetitionsMax = 4;

    /// <summary>Held while a large change is encoded and replicated, which takes several copies of it.
    /// <see cref="Budgets.RequestBudget"/> limits the waiting ones, and each turn has a timeout.</summary>
    private readonly AsyncMutex _turn = new();

    public async ValueTask<TxnResponse> ApplyAsync(Wire.ApplyRequest request, Caller caller, CallToken token)
    {
        if (request.CalculateSize() <= node.Options.MaxRequestBytes)
        {
            return await DeliverAsync(request, caller, token);
        }

        await _turn.TakeAsync(token);
        try
        {
            return await DeliverAsync(request, caller, token);
        }
        finally
        {
            _turn.Release();
        }
    }

    public async ValueTask<Wire.ListResponse> ListAsync(
        Wire.ListRequest request, Caller caller, CallToken token)
    {
        var list = ListMessages.ToCore(request);
        await store.ReadAsync(token);
        var plan = new ResponsePlan<ChangePage, Wire.ListResponse>(
            page => ListMessages.Measure(page, list.KeysOnly),
            (page, values) => ListMessages.ToProto(page, list, headers.At(page.Revision), values, times),
            () => new(Read(list, caller)));
        return await loader.RespondAsync(Read(list, caller), plan, token);
    }

    /// <summary>Whether the caller may read each key that one revision or command has changed. An undo
    /// needs all of them. The result does not depend on the request's range or page, which would reveal the
    /// names of other keys.</summary>
    private static bool MayReadAll(StoreState state, ListRequest list, Caller caller)
    {
        var whole = ListMessages.AllKeysOf(list);
        while (true)
        {
            var page = state.ListChanges(whole);
            var isReadable = page.Changes.Count > 0 && page.Changes.All(
                change => state.Auth.CheckRead(caller, change.Row.Key, default) == StoreError.None);
            if (!isReadable || page.Next is null)
            {
                return isReadable;
            }

            (whole.MaxRevision, whole.FromKey) = (page.Next.ModRevision, page.Next.Key);
        }
    }

    private static bool IsLost(EtcdException error) =>
        error.Message == EtcdErrors.TimeoutDueToConnectionLost.Message;

    private ChangePage Read(ListRequest list, Caller caller)
    {
        var state = store.State;
        var refusal = state.Auth.CheckRead(caller, list.Key, list.RangeEnd);
        var isOneChange = list.WholeChange > 0 || list.MinRevision == list.MaxRevision;
        if (refusal != StoreError.PermissionDenied || !isOneChange || !MayReadAll(state, list, caller))
        {
            StoreErrors.ThrowIfAny(refusal);
        }

        // The client could otherwise mistake the start of a revision for all of it.
        if (!list.FromKey.IsEmpty && !list.RangeEnd.IsEmpty && list.MaxRevision < state.CompactRevision)
        {
            throw EtcdErrors.Compacted;
        }

        return state.ListChanges(list);
    }

    /// <summary>Repeats a change that was lost on its way to the leader, if it has an id.</summary>
    private async ValueTask<TxnResponse> DeliverAsync(
        Wire.ApplyRequest request, Caller caller, CallToken token)
    {
        // An earlier attempt must be found before this member refuses the change for any other reason.
        await store.ReadAsync(token);
        try
        {
            return await ApplyNowAsync(request, caller, token);
        }
        catch (EtcdException error) when (IsLost(error) && !request.Id.IsEmpty)
        {
            // A replaced connection may still deliver an attempt, so only a success is a certain outcome.
            if (await TryRepeatAsync(request, caller, token) is { Succeeded: true } response)
            {
                return response;
            }

            throw;
        }
    }

    /// <returns>Null if the change has ended with an error.</returns>
    private async ValueTask<TxnResponse?> TryRepeatAsync(
        Wire.ApplyRequest request, Caller caller, CallToken token)
    {
        for (var repetition = 1; ; repetition++)
        {
            try
            {
                return await ApplyNowAsync(request, caller, token);
            }
            catch (EtcdException error)
            {
                if (!IsLost(error) || repetition == RepetitionsMax)
                {
                    return null;
                }
            }
        }
    }

    private async ValueTask<TxnResponse> ApplyNowAsync(
        Wire.ApplyRequest request, Caller caller, CallToken token)
    {
        StoreErrors.ThrowIfAny(store.State.Auth.CheckUser(caller));
        if (await releases.FindObstacleAsync(ReleaseRules.Previous, token) is { } obstacle)
        {
            throw ChangeErrors.NotEnabled(obstacle);
        }

        var change = ApplyMessages.ToCore(request, node.Options.MaxRequestBytes);
        if (store.State.RevisionOfChange(change.Id) is > 0 and var revision)
        {
            return Succeeded(revision);
        }

        var command = Command.NewChange(change);
        var cost = request.Txn is null ? 0 : TxnMessages.CostOf(request.Txn);
        await CheckAsync(command, change, caller, token);
        if (!request.AllowLarge && store.State.IsTooLargeForWatchers(caller, change))
        {
            throw ChangeErrors.TooLargeForWatchers;
        }

        // A large change that does not fit must not raise the alarm, which stops the writes that do fit.
        if (request.CheckOnly || cost > node.Options.MaxRequestBytes)
        {
            store.RequireSpace(command, cost);
        }

        if (request.CheckOnly)
        {
            StoreErrors.ThrowIfAny(store.State.CheckPuts(change));
            return Succeeded(store.State.Revision);
        }

        var outcome = await store.ProposeAsync(command, caller, cost, token);
        if (outcome.ReplyOrThrow<Reply>() is not TxnReply failed)
        {
            return Succeeded(outcome.Reply.Revision);
        }

        var plan = new ResponsePlan<TxnReply, TxnResponse>(
            ResponseSize.Of,
            (reply, values) => TxnMessages.ToProto(reply, headers.At(reply.Revision), values));
        return await loader.RespondAsync(failed, plan, token);
    }

    private async ValueTask CheckAsync(Command command, ChangeRequest change, Caller caller, CallToken token)
    {
        var state = store.State;
        if (state.MayHaveForgotten(change))
        {
            throw ChangeErrors.OutcomeForgotten;
        }

        StoreErrors.ThrowIfAny(state.Check(caller, command));
        if (CommandCodec.SizeOf(command) is var bytes && bytes > node.Options.MaxRequestBytes)
        {
            var items = change.Txn.Success.Length + change.Txn.Compares.Length + change.Counts.Length;
            store.ChangeMemory.Require(bytes, items, state.MemoryBytes);
        }

        ReplicatedStore.RequireSecretRules(state, command, caller);
        ApplyMessages.RequireFewScans(change, state);
        // A change that needs a lost value must stay out of the log, where it would stop the node.
        if (state.ValuesComparedBy(change.Txn) is { } compared)
        {
            await loader.ProvideAsync(compared, token);
        }
    }

    private TxnResponse Succeeded(long revision) => new() { Header = headers.At(revision), Succeeded = true };
}
