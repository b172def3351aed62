using System.Diagnostics;
using Grpc.Core;

namespace Kv.Client.Transport;

/// <summary>One span for each call, including its retries. Spans contain no keys or values.</summary>
internal static class Tracing
{
    private static readonly ActivitySource Source = new(KvClient.ActivitySourceName);

    public static bool IsEnabled => Source.HasListeners() && !Background.IsCurrent;

    public static async Task<T> RunAsync<T>(IMethod method, Func<Task<T>> call)
    {
        using var activity = Source.StartActivity(method.Name, ActivityKind.Client);
        activity?.SetTag("db.system.name", "etcd").SetTag("db.operation.name", method.Name);
        try
        {
            return await call().ConfigureAwait(false);
        }
        catch (KvException problem)
        {
            activity?.SetStatus(ActivityStatusCode.Error, problem.Message).SetTag("error.type", problem.GetType().FullName);
            throw;
        }
    }
}
