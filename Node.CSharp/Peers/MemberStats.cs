using System.Text.Json.Serialization;
using Kv.Node.Engine.Integrity;
using Kv.Node.Engine.Replication;
using Kv.Node.Engine.Requests;

namespace Kv.Node.Peers;

/// <summary>The data that the web console shows for a member. It can be requested from another member.</summary>
internal sealed record MemberStats : IPeerDocument
{
    /// <summary>Number of columns in <see cref="Rows"/>.</summary>
    public const int Columns = 8;

    public required string Version { get; init; }

    /// <summary><c>leader</c>, <c>follower</c>, <c>candidate</c> or <c>learner</c>.</summary>
    public required string Role { get; init; }

    public required ulong Term { get; init; }

    public required int LeaderPriority { get; init; }

    /// <summary>Milliseconds since 1970.</summary>
    public required long StartedAt { get; init; }

    /// <summary>Memory used by the process in bytes.</summary>
    public required long Memory { get; init; }

    /// <summary>Free bytes on the disk with the data directory; 0 if unknown.</summary>
    public required long DiskFree { get; init; }

    /// <summary>Total size of that disk in bytes.</summary>
    public required long DiskSize { get; init; }

    /// <summary>See <see cref="HealthMonitor.FindProblems"/>.</summary>
    public required IReadOnlyList<HealthProblem> Problems { get; init; }

    /// <summary>See <see cref="Engine.StatusWarnings"/>.</summary>
    public required IReadOnlyList<string> Warnings { get; init; }

    /// <summary>On the leader, the number of entries that each member lags behind, by member id.</summary>
    public required IReadOnlyDictionary<string, ulong> Lags { get; init; }

    /// <summary>This member's leadership events.</summary>
    public required IReadOnlyList<LeadershipEvent> Story { get; init; }

    /// <summary>One row per second: seconds since 1970, writes and reads in that second, 50th and 99th percentile of
    /// request latency in microseconds, log syncs, watchers, and store size in bytes.</summary>
    public required IReadOnlyList<long[]> Rows { get; init; }

    [JsonIgnore]
    public bool IsValid => Rows.All(row => row is { Length: Columns }) && Story.All(line => line is not null)
        && Problems.All(problem => problem is not null)
        && Warnings.All(warning => warning is not null);
}

/// <summary>A request for a member's data.</summary>
/// <param name="Since">Only return rows after this second.</param>
internal sealed record StatsQuery(long Since)
{
    /// <summary>The console serves this request, so it is not in the engine's catalog.</summary>
    public static readonly PeerRequest<StatsQuery, MemberStats> Request =
        new(HttpMethod.Get, "/members/figures", handle: null) { Json = StatsJson.Default };
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(StatsQuery))]
[JsonSerializable(typeof(MemberStats))]
internal sealed partial class StatsJson : JsonSerializerContext;
