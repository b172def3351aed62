using System.Diagnostics;
using Kv.Node.Options;
using Kv.Node.Protocol;

namespace Kv.Node.Diagnostics;

/// <summary>Traces calls (<c>--enable-distributed-tracing</c>), with a span for each call and child spans for the operations it
/// waits for. Without the flag there are no listeners, so no spans are created. No method throws.</summary>
internal static class Tracing
{
    public const string Name = "kvnode";

    private static readonly ActivitySource Source = new(Name);

    private static FaultBarrier? _barrier;

    /// <summary>Exports spans until the result is disposed.</summary>
    /// <returns>Null if tracing is disabled.</returns>
    public static IDisposable? Start(NodeOptions options, NodeMetrics metrics, ILogger logger)
    {
        if (!options.EnableDistributedTracing)
        {
            return null;
        }

        _barrier = new FaultBarrier("tracing", metrics, TimeProvider.System, logger);
        return new TraceExport(options, _barrier);
    }

    /// <summary>Starts the span of a call, as a child of the caller's span if there is one.</summary>
    /// <returns>Null if the call is not traced.</returns>
    public static Activity? StartCall(string service, string method, ICallMetadata metadata) =>
        Source.HasListeners() ? Guard((service, method, metadata), static call => NewCall(call.service, call.method, call.metadata)) : null;

    /// <summary>Starts a child span for an operation that a call waits for.</summary>
    public static Activity? StartPart(string name) => Source.HasListeners() ? Guard(name, static part => Source.StartActivity(part)) : null;

    public static void End(Activity? call, global::Grpc.Core.StatusCode code)
    {
        if (call is null)
        {
            return;
        }

        call.SetTag("rpc.grpc.status_code", (int)code);
        if (code != global::Grpc.Core.StatusCode.OK)
        {
            call.SetStatus(ActivityStatusCode.Error, code.ToString());
        }

        End(call);
    }

    public static void End(Activity span) => Guard(span, static ended =>
    {
        ended.Dispose();
        return null;
    });

    private static Activity? NewCall(string service, string method, ICallMetadata metadata)
    {
        _ = ActivityContext.TryParse(metadata.Find("traceparent"), metadata.Find("tracestate"), isRemote: true, out var parent);
        var activity = Source.StartActivity($"{service}/{method}", ActivityKind.Server, parent);
        return activity?.SetTag("rpc.system", "grpc").SetTag("rpc.service", service).SetTag("rpc.method", method);
    }

    /// <summary>Starting and ending a span runs the listeners on the caller's thread.</summary>
    private static Activity? Guard<T>(T argument, Func<T, Activity?> work)
    {
        try
        {
            return work(argument);
        }
        catch (Exception fault)
        {
            _barrier?.Report(fault);
            return null;
        }
    }
}
