using System.IO.Pipelines;
using Kv.Node.Api.Budgets;
using Kv.Node.Api.Grpc;
using Kv.Node.Api.Json;
using Kv.Node.Diagnostics;

namespace Kv.Node.Doubles;

internal static class TestIntake
{
    /// <summary>Returns limits under which every caller has a login.</summary>
    public static RequestIntake Of(
        int messageBytesMax, long memoryBytes = 1L << 30, TimeProvider? clock = null) => new(
        messageBytesMax,
        new RequestBudget(memoryBytes, messageBytesMax, clock ?? TimeProvider.System, new NodeMetrics()),
        static (_, _) => new(Sender.User));

    public static JsonFrames Frames(PipeReader body, int bytesMax) =>
        new(body, bytesMax, token => Of(bytesMax).Budget.AdmitAsync(Sender.User, bytesMax, token));
}
