using System.Diagnostics;
using Kv.Node.Options;
using Kv.Node.Protocol;
using OpenTelemetry;
using OpenTelemetry.Exporter;
using OpenTelemetry.Resources;
using OpenTelemetry.Trace;

namespace Kv.Node.Diagnostics;

/// <summary>Sends the spans of <see cref="Tracing"/> to a collector until it is disposed.</summary>
internal sealed class TraceExport : IDisposable
{
    /// <summary>The denominator of the sampling rate.</summary>
    private const double Million = 1_000_000;

    /// <summary>The start depends on the library's OTEL_ variables and the files that they name.</summary>
    private static readonly TimeSpan StartRetryInterval = TimeSpan.FromSeconds(10);

    private readonly NodeOptions _options;
    private readonly FaultBarrier _barrier;
    private readonly Lock _lock = new();
    private readonly Timer? _retry;
    private TracerProvider? _provider;
    private bool _isDisposed;

    public TraceExport(NodeOptions options, FaultBarrier barrier)
    {
        (_options, _barrier) = (options, barrier);
        barrier.Run(Start);
        _retry = _provider is null ? new Timer(_ => barrier.Run(Start), null, StartRetryInterval, StartRetryInterval) : null;
    }

    public void Dispose()
    {
        lock (_lock)
        {
            _isDisposed = true;
            _retry?.Dispose();
            _barrier.Run(() => _provider?.Dispose());
        }
    }

    private void Start()
    {
        lock (_lock)
        {
            _provider ??= _isDisposed ? null : NewProvider();
        }
    }

    private TracerProvider NewProvider() => Sdk.CreateTracerProviderBuilder()
        .AddSource(Tracing.Name)
        .SetResourceBuilder(ResourceBuilder.CreateEmpty().AddService(
            _options.TracingServiceName,
            serviceVersion: ProductVersion.Product,
            autoGenerateServiceInstanceId: false,
            serviceInstanceId: _options.TracingInstanceId.Length > 0 ? _options.TracingInstanceId : null))
        // The caller decides whether its calls are sampled. Other calls are sampled at the configured rate per million.
        .SetSampler(new ParentBasedSampler(new TraceIdRatioBasedSampler(_options.TracingSamplingRate / Million)))
        .AddProcessor(_ => NewProcessor())
        .Build();

    private BatchActivityExportProcessor NewProcessor()
    {
        var export = new OtlpExporterOptions { Protocol = OtlpExportProtocol.Grpc, Endpoint = FlagTable.TracingUrl(_options.TracingAddress)! };
        var batch = export.BatchExportProcessorOptions;
        return new(
            new Exporter(export, _barrier), batch.MaxQueueSize, batch.ScheduledDelayMilliseconds, batch.ExporterTimeoutMilliseconds, batch.MaxExportBatchSize);
    }

    /// <summary>Runs on a thread of the library, which does not log failures.</summary>
    private sealed class Exporter(OtlpExporterOptions options, FaultBarrier barrier) : OtlpTraceExporter(options)
    {
        private readonly string _collector = options.Endpoint.Authority;

        public override ExportResult Export(in Batch<Activity> activityBatch)
        {
            try
            {
                if (base.Export(activityBatch) == ExportResult.Success)
                {
                    return ExportResult.Success;
                }

                barrier.Report(new IOException($"cannot send traces to {_collector}: check the collector and --distributed-tracing-address"));
            }
            catch (Exception fault)
            {
                barrier.Report(fault);
            }

            return ExportResult.Failure;
        }
    }
}
