using Kv.Core.Mvcc;
using Kv.Node.Engine;
using Kv.Node.Engine.Replication;
using Kv.Node.Platform;
using Kv.Node.Protocol;
using Kv.Node.Storage.Values;

namespace Kv.Node.Api.Responses;

/// <summary>How a response is made from a source, such as a reply of the store.</summary>
/// <param name="Refresh">Gets the source again from the latest state, so that a waiting response keeps neither rows nor files. Null
/// for the reply to a write.</param>
internal readonly record struct ResponsePlan<TSource, T>(
    Func<TSource, ResponseSize> Measure, Func<TSource, ResponseValues, T> Build, Func<ValueTask<TSource>>? Refresh = null);

/// <summary>A response with its values. It must not be used after the disposal.</summary>
internal sealed class Loaded<T>(T content, ResponseValues values, ResponseBudget.Claim claim) : IDisposable
{
    public T Content => content;

    public ResponseBudget.Claim Claim => claim;

    public void Dispose()
    {
        values.Dispose();
        claim.Dispose();
    }
}

/// <summary>Loads the values of responses within the budget. Methods throw <see cref="EtcdErrors.ResponseTooLarge"/>,
/// <see cref="EtcdErrors.ResponseMemoryBusy"/> and the errors of <see cref="ValueReader"/>.</summary>
internal sealed class ResponseLoader(ValueReader reader, ResponseBudget budget, Deliveries deliveries)
{
    /// <summary>Memory for reading values in slices.</summary>
    public const int ScanBytes = 2 * ValueReader.SliceBytes;

    public ValueReader Reader => reader;

    public Deliveries Deliveries => deliveries;

    public static ResponseLoader Of(NodeContext node, ReplicatedStore store, TimeProvider clock)
    {
        var (given, heap) = (node.Options.ResponseMemoryBytes, GC.GetGCMemoryInfo().TotalAvailableMemoryBytes);
        var budget = new ResponseBudget(() => given > 0 ? given : Math.Max(heap / 4, heap - store.State.MemoryBytes) / 5 * 2, clock, node.Metrics);
        return new(store.Values, budget, new Deliveries(clock, node.Metrics));
    }

    /// <summary>Returns the only response of a call. Its memory counts until it has been sent.</summary>
    public ValueTask<T> RespondAsync<TSource, T>(TSource source, ResponsePlan<TSource, T> plan, CallToken token) =>
        HandOverAsync(LoadAsync(source, plan, token), token.Recipient);

    /// <summary>Returns a response of a stream. Send it within a delivery.</summary>
    public async ValueTask<Loaded<T>> LoadAsync<TSource, T>(TSource source, ResponsePlan<TSource, T> plan, CallToken token)
    {
        var size = Checked(plan.Measure(source));
        var claim = budget.TryClaim(size.Bytes);
        ResponseValues? values = null;
        try
        {
            while (claim is null && plan.Refresh is { } refresh)
            {
                // The response may grow while it waits.
                var bytes = size.Bytes + (size.Bytes / 8);
                (source, size) = (default!, default);
                claim = await budget.ClaimAsync(bytes, token);
                source = await refresh();
                size = Checked(plan.Measure(source));
                if (size.Bytes > bytes)
                {
                    claim.Dispose();
                    claim = null;
                }
            }

            using var pin = claim is null || size.Unfinished is not null ? reader.Pin() : null;
            claim ??= await budget.ClaimAsync(size.Bytes, token);
            if (size.Unfinished is { } ranges)
            {
                foreach (var range in ranges)
                {
                    range.Read();
                    await (range.Sort is { } sort ? reader.SortAsync(sort, token) : ValueTask.CompletedTask);
                }

                size = Checked(plan.Measure(source));
            }

            values = new ResponseValues(size.DiskBytes, isPooled: token.Recipient is not null);
            var content = plan.Build(source, values);
            await values.LoadAsync(reader, token);
            return new(content, values, claim);
        }
        catch
        {
            values?.Dispose();
            claim?.Dispose();
            throw;
        }
    }

    /// <summary>Reserves memory, and keeps the current files, for a call that reads a state piece by piece. Get the state afterwards.</summary>
    public async ValueTask<Deliveries.Delivery> BeginStreamAsync(long bytes, IRecipient? recipient, CancellationToken token)
    {
        var claim = await budget.ClaimAsync(bytes, token);
        var delivery = deliveries.Begin(recipient, claim, memory: claim, reader.Pin());
        delivery.IsSending = false;
        return delivery;
    }

    /// <summary>Provides the values that a transaction compares.</summary>
    public async ValueTask ProvideAsync(ComparedValues values, CancellationToken token)
    {
        var bytes = 0L;
        foreach (var need in values.Needs.TakeWhile(_ => bytes < ScanBytes))
        {
            bytes += need.Row.ValueLength;
        }

        if (bytes > 0)
        {
            using var pin = reader.Pin();
            using var claim = await budget.ClaimAsync(bytes, token);
            await reader.ProvideAsync(values, skipsLost: false, token);
        }
    }

    private ResponseSize Checked(ResponseSize size) => size.NewBytes <= budget.ClaimBytesMax ? size : throw EtcdErrors.ResponseTooLarge;

    private async ValueTask<T> HandOverAsync<T>(ValueTask<Loaded<T>> loading, IRecipient? recipient)
    {
        var loaded = await loading;
        if (recipient is null)
        {
            loaded.Dispose();
        }
        else
        {
            recipient.KeepUntilSent(deliveries.Begin(recipient, loaded.Claim, loaded));
        }

        return loaded.Content;
    }
}
