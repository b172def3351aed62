using System.Diagnostics;
using System.Diagnostics.Metrics;
using Kv.Client.Core.Locks;

namespace Kv.Client.Transport;

/// <summary>The traces and metrics of applications. They contain no keys, values or names of locks. Tags
/// follow OpenTelemetry's conventions for databases.</summary>
internal sealed class Telemetry(ActivitySource source, Meter meter)
{
    private readonly Histogram<double> _calls = meter.CreateHistogram(
        "db.client.operation.duration", "s", "The duration of a call, including its retries.", null,
        Buckets(0.001, 0.005, 0.01, 0.05, 0.1, 0.5, 1, 5, 10));

    private readonly Histogram<double> _waits = meter.CreateHistogram(
        "kv.client.lock.wait.duration", "s", "The duration of a wait for a lock or an election.", null,
        Buckets(0.01, 0.1, 1, 10, 60, 600, 3600));

    private readonly Counter<long> _memberFailures = meter.CreateCounter<long>(
        "kv.client.member.failures", "{failure}", "The number of times that the member in use failed.");

    private readonly Counter<long> _lostLeases = meter.CreateCounter<long>(
        "kv.client.leases.lost", "{lease}", "The number of lost leases, locks and leaderships.");

    public static Telemetry Shared { get; } =
        new(new(KvClient.ActivitySourceName, Version), new(KvClient.MeterName, Version));

    private static string? Version => typeof(Telemetry).Assembly.GetName().Version?.ToString(3);

    /// <summary>Runs a call with all its retries.</summary>
    public Task<T> CallAsync<T>(
        string operation, bool isBackground, Connection connection, Func<Task<T>> call) =>
        _calls.Enabled || source.HasListeners()
            ? RecordAsync(operation, isBackground ? null : ActivityKind.Client, _calls, connection, call)
            : call();

    /// <summary>Runs a wait whose result is null if its time runs out.</summary>
    public Task<Claim?> WaitAsync(string operation, Connection connection, Func<Task<Claim?>> wait) =>
        RecordAsync(operation, ActivityKind.Internal, _waits, connection, wait);

    public void NoteMemberFailure(Endpoint endpoint) => _memberFailures.Add(1, TagsOf(endpoint));

    public void NoteLostLease() => _lostLeases.Add(1);

    private static InstrumentAdvice<double> Buckets(params double[] seconds) =>
        new() { HistogramBucketBoundaries = seconds };

    private static TagList TagsOf(Endpoint? endpoint) => endpoint switch
    {
        null => [],
        { SocketPath: { } path } => [new("server.address", path)],
        _ => [new("server.address", endpoint.Host), new("server.port", endpoint.Port)],
    };

    /// <param name="kind">Null for a call without a span. Each renewal would be a trace of its own.</param>
    private async Task<T> RecordAsync<T>(
        string operation, ActivityKind? kind, Histogram<double> durations, Connection connection,
        Func<Task<T>> call)
    {
        using var activity = kind is null ? null : source.StartActivity(operation, kind.Value);
        var begun = Stopwatch.GetTimestamp();
        string? error = null;
        Grpc.Core.StatusCode? code = null;
        try
        {
            var result = await call().ConfigureAwait(false);
            error = result is null ? typeof(KvLockTimeoutException).FullName : null;
            return result;
        }
        catch (OperationCanceledException)
        {
            error = typeof(OperationCanceledException).FullName;
            throw;
        }
        catch (Exception problem)
        {
            (error, code) = (problem.GetType().FullName, (problem as KvException)?.StatusCode);
            // The messages of waits and denials name keys.
            var isSafe = kind == ActivityKind.Client && problem is KvException refusal
                && refusal.StatusCode != Grpc.Core.StatusCode.PermissionDenied;
            var description = isSafe ? problem.Message : code?.ToString();
            activity?.SetStatus(ActivityStatusCode.Error, description);
            throw;
        }
        finally
        {
            var tags = TagsOf(connection.Latest);
            tags.Add("db.system.name", "etcd");
            tags.Add("db.operation.name", operation);
            if (error is not null)
            {
                tags.Add("error.type", error);
            }

            if (code is not null && durations == _calls)
            {
                tags.Add("db.response.status_code", $"{(int)code}");
            }

            foreach (var (name, value) in tags)
            {
                activity?.SetTag(name, value);
            }

            durations.Record(Stopwatch.GetElapsedTime(begun).TotalSeconds, tags);
        }
    }
}
