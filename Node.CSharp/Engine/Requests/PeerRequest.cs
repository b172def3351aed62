using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Kv.Node.Engine.Requests;

/// <summary>A kind of request between members: one row of <see cref="PeerCatalog"/>.</summary>
internal abstract class PeerRequest(HttpMethod method, string path, Type query, Type answer)
{
    public HttpMethod Method => method;

    public string Path => path;

    public PeerAccess Access { get; init; }

    /// <summary>The response timeout; null for that of the peer port.</summary>
    public TimeSpan? Timeout { get; init; }

    /// <summary>If false, a request that may have arrived is not repeated at the member's next URL.</summary>
    public bool IsIdempotent { get; init; } = true;

    public JsonSerializerContext Json { get; init; } = CatalogJson.Default;

    /// <summary>Null if the request has no body.</summary>
    public JsonTypeInfo? QueryType => query == typeof(NoQuery) ? null : TypeOf(query);

    public JsonTypeInfo AnswerType => TypeOf(answer);

    /// <returns>Null to decline.</returns>
    public abstract Task<object?> HandleAsync(NodeEngine engine, object query, CancellationToken token);

    private JsonTypeInfo TypeOf(Type type) => Json.GetTypeInfo(type) ?? throw new InvalidOperationException($"{type.Name} is not serializable");
}

/// <param name="handle">Null for a request that a component outside the engine serves.</param>
internal sealed class PeerRequest<TQuery, TAnswer>(
    HttpMethod method, string path, Func<NodeEngine, TQuery, CancellationToken, ValueTask<TAnswer?>>? handle)
    : PeerRequest(method, path, typeof(TQuery), typeof(TAnswer))
    where TQuery : class
    where TAnswer : class
{
    public override async Task<object?> HandleAsync(NodeEngine engine, object query, CancellationToken token) =>
        handle is null ? null : await handle(engine, (TQuery)query, token);
}

/// <summary>Who may send a request.</summary>
internal enum PeerAccess
{
    Members,

    /// <summary>Also peers of this cluster that are rejected for their history.</summary>
    AnyHistory,

    Anyone,

    /// <summary>Anyone with a certificate that the peer port has verified.</summary>
    Certified,
}

/// <summary>The query of a request without a body.</summary>
internal sealed class NoQuery
{
    public static readonly NoQuery Value = new();
}
