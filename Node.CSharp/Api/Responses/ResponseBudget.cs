using Kv.Node.Api.Budgets;
using Kv.Node.Diagnostics;
using Kv.Node.Protocol;

namespace Kv.Node.Api.Responses;

/// <summary>Limits the memory of all responses that are being loaded or sent.</summary>
/// <param name="capacity">Returns the total bytes, which may change.</param>
internal sealed class ResponseBudget(Func<long> capacity, TimeProvider clock, NodeMetrics metrics)
    : MemoryBudget(
        capacity,
        [new(sixteenths: 1, 128 << 10), new(sixteenths: 2, 4 << 20), new(sixteenths: 13, MessageBytesMax)],
        clock, metrics.ResponseBytes, metrics.ResponsesWaiting, static () => EtcdErrors.ResponseMemoryBusy)
{
    /// <summary>Protobuf cannot encode much more.</summary>
    public const long MessageBytesMax = 2_000_000_000;
}
