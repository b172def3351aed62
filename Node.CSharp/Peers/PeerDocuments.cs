using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Kv.Node.Engine.Requests;

namespace Kv.Node.Peers;

/// <summary>Parses and validates JSON documents from other members, so that callers need no further checks.</summary>
internal static class PeerDocuments
{
    /// <summary>Parses a document; returns null for the JSON value null.</summary>
    /// <exception cref="JsonException">The document is invalid.</exception>
    public static T? Read<T>(ReadOnlySpan<byte> json, JsonTypeInfo<T> type) => Checked(JsonSerializer.Deserialize(json, type));

    /// <summary>Parses a document from a request or response body; returns null for the JSON value null.</summary>
    /// <exception cref="JsonException">The document is invalid.</exception>
    public static async Task<T?> ReadAsync<T>(Stream body, JsonTypeInfo<T> type, CancellationToken token) =>
        Checked(await JsonSerializer.DeserializeAsync(body, type, token));

    /// <exception cref="JsonException">The document is invalid or null.</exception>
    public static async Task<object> RequireAsync(Stream body, JsonTypeInfo type, CancellationToken token) =>
        Checked(await JsonSerializer.DeserializeAsync(body, type, token)) ?? throw new JsonException("the document is null");

    private static T? Checked<T>(T? document)
    {
        var isSound = document switch
        {
            IPeerDocument one => one.IsValid,
            IEnumerable<IPeerDocument?> all => all.All(one => one is { IsValid: true }),
            _ => true,
        };
        return isSound ? document : throw new JsonException("missing or invalid fields");
    }
}

/// <summary>The version information of any member, whether Kv or etcd.</summary>
/// <param name="Server">The etcd release.</param>
/// <param name="Product">The Kv release; null for an etcd member.</param>
/// <param name="EtcdMembers">On a Kv member, the release of the cluster's etcd members.</param>
internal sealed record PeerVersions(
    [property: JsonPropertyName("etcdserver")] string Server,
    [property: JsonPropertyName("kvnode")] string? Product = null,
    [property: JsonPropertyName("etcdmembers")] string? EtcdMembers = null);
