using System.Collections.Concurrent;
using System.Diagnostics;
using Kv.Client.Tests.Faults;
using OpenTelemetry;
using OpenTelemetry.Metrics;
using OpenTelemetry.Trace;

namespace Kv.Client.Tests;

/// <summary>OpenTelemetry's SDK receives the client's traces and metrics.</summary>
[Collection(SharedServer.Name)]
public sealed class TelemetryTests(SharedServer server)
{
    [Fact]
    public async Task Calls_waits_and_failures_are_recorded_without_keys()
    {
        var (spans, points) = (new ConcurrentQueue<Activity>(), new ConcurrentQueue<string>());
        using var spanExporter = new Exporter<Activity>(spans.Enqueue);
        using var pointExporter = new Exporter<Metric>(metric => Describe(metric).ForEach(points.Enqueue));
        using var processor = new SimpleActivityExportProcessor(spanExporter);
        using var reader = new BaseExportingMetricReader(pointExporter);
        var tracing = Sdk.CreateTracerProviderBuilder().AddProcessor(processor)
            .SetSampler(new AlwaysOnSampler());
        var metrics = Sdk.CreateMeterProviderBuilder().AddReader(reader);
        #region telemetry
        tracing.AddSource(KvClient.ActivitySourceName);         // in WithTracing(tracing => ...)
        metrics.AddMeter(KvClient.MeterName);                   // in WithMetrics(metrics => ...)
        #endregion
        using var tracer = tracing.Build();
        using var meter = metrics.Build();

        // Other tests run at the same time, so this client has its own port and its own trace.
        using var relay = FaultyRelay.To(server.Server.Endpoint);
        var port = new Uri(relay.Url).Port;
        using var log = new TestLog();
        using var kv = log.Connect(TestClients.Settings($"Endpoints={relay.Url}"));
        using var parent = new Activity("test").Start();
        await kv.PutAsync("secret", "secret");
        await using var held = await kv.LockAsync("secret");
        Assert.Null(await kv.TryLockAsync("secret", TimeSpan.Zero));
        await kv.DeleteAsync(held.Key);
        await log.WhenLoggedAsync("is lost");
        relay.IsCut = true;
        var read = kv.GetAsync("secret");
        await Eventually.Holds(() => ResetUntil(log.Text.Contains("failed")), "a failure is logged");
        relay.IsCut = false;
        await read;

        var own = spans.Where(span => span.TraceId == parent.TraceId).ToList();
        Assert.Equal(
            ["Put", "Lock", "Lock", "DeleteRange", "Range"],
            own.Where(span => span.Parent == parent).Select(span => span.DisplayName));
        Assert.Equal(
            ["LeaseGrant", "Txn"],
            own.Where(span => span.Parent == own.First(one => one.DisplayName == "Lock"))
                .Select(span => span.DisplayName));
        Assert.Equal(port, own[0].GetTagItem("server.port"));
        // The lock's checks in the background start no traces.
        Assert.DoesNotContain(spans.Except(own), span => Equals(span.GetTagItem("server.port"), port));
        Assert.DoesNotContain(own.SelectMany(span => span.TagObjects), tag => $"{tag}".Contains("secret"));

        Assert.True(reader.Collect());
        var address = $"server.address=127.0.0.1 server.port={port}";
        var put = "db.client.operation.duration db.operation.name=Put db.system.name=etcd";
        Assert.Contains($"{put} {address} 1", points);
        var wait = "kv.client.lock.wait.duration db.operation.name=Lock db.system.name=etcd";
        Assert.Contains($"{wait} {address} 1", points);
        Assert.Contains($"{wait} error.type=Kv.Client.KvLockTimeoutException {address} 1", points);
        Assert.Contains(points, point => point.Contains($"kv.client.member.failures {address}"));
        Assert.Contains(points, point => point.Contains("kv.client.leases.lost "));

        bool ResetUntil(bool isDone)
        {
            relay.Reset();
            return isDone;
        }
    }

    /// <summary>Returns a line for each point: the name, the sorted tags and the count.</summary>
    private static List<string> Describe(Metric metric)
    {
        List<string> lines = [];
        foreach (ref readonly var point in metric.GetMetricPoints())
        {
            var line = metric.Name;
            foreach (var (name, value) in point.Tags)
            {
                line += $" {name}={value}";
            }

            var isHistogram = metric.MetricType == MetricType.Histogram;
            lines.Add($"{line} {(isHistogram ? point.GetHistogramCount() : point.GetSumLong())}");
        }

        return lines;
    }

    private sealed class Exporter<T>(Action<T> receive) : BaseExporter<T>
        where T : class
    {
        public override ExportResult Export(in Batch<T> batch)
        {
            foreach (var item in batch)
            {
                receive(item);
            }

            return ExportResult.Success;
        }
    }
}
