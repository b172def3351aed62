using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Kv.Core.Apply;
using Kv.Node.Engine.Requests;

namespace Kv.Node.Peers.Etcd;

/// <summary>The part of etcd's v2 store that contains the cluster's members. Snapshots include it as JSON. Up to
/// release 3.5 it is the authoritative member list, and the data file may contain a different one. From 3.6 on, it is a copy
/// of the list in the data file.</summary>
/// <param name="Members">In ascending order of their ids.</param>
/// <param name="Removed">Ids of removed members, which can never be reused.</param>
/// <param name="Version">The agreed cluster version; empty if not set.</param>
/// <param name="HasUserData">Whether the v2 store contains user keys.</param>
internal sealed record EtcdMemberTree(
    IReadOnlyList<Member> Members, IReadOnlyList<ulong> Removed, string Version, bool HasUserData)
{
    private const string ClusterFolder = "0";
    private const string UserFolder = "1";
    private const string MembersFolder = "members";
    private const string RemovedFolder = "removed_members";
    private const string VersionKey = "version";
    private const string PeerSide = "raftAttributes";
    private const string ClientSide = "attributes";

    /// <exception cref="InvalidDataException">The JSON does not contain such a tree.</exception>
    public static EtcdMemberTree Read(ReadOnlyMemory<byte> json)
    {
        try
        {
            using var document = JsonDocument.Parse(json);
            var root = document.RootElement.GetProperty("Root");
            var cluster = ChildOf(root, ClusterFolder);
            return new EtcdMemberTree(
                [.. ChildrenOf(ChildOf(cluster, MembersFolder)).Select(ReadMember).OrderBy(member => member.Id)],
                [.. ChildrenOf(ChildOf(cluster, RemovedFolder)).Select(child => IdOf(child.Name)).Order()],
                ValueOf(ChildOf(cluster, VersionKey)),
                ChildrenOf(ChildOf(root, UserFolder)).Length > 0);
        }
        catch (Exception problem) when (
            problem is JsonException or KeyNotFoundException or InvalidOperationException or FormatException)
        {
            throw new InvalidDataException($"cannot read the members in the snapshot: {problem.Message}", problem);
        }
    }

    /// <summary>Encodes the members of a state in etcd's format.</summary>
    public static byte[] Write(StoreState state)
    {
        var bytes = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(bytes))
        {
            json.WriteStartObject();
            json.WriteNumber("CurrentIndex", state.AppliedIndex);
            json.WriteNumber("CurrentVersion", 2);
            json.WritePropertyName("Root");
            WriteNode(json, "/", "", () =>
            {
                json.WritePropertyName(ClusterFolder);
                WriteNode(json, "/0", "", () => WriteCluster(json, state));
                json.WritePropertyName(UserFolder);
                WriteNode(json, "/1", "", () => { });
            });
            json.WriteEndObject();
        }

        return bytes.WrittenSpan.ToArray();
    }

    private static void WriteCluster(Utf8JsonWriter json, StoreState state)
    {
        json.WritePropertyName(MembersFolder);
        WriteNode(json, "/0/members", "", () =>
        {
            foreach (var member in state.Members)
            {
                var path = "/0/members/" + PeerHeaders.Hex(member.Id);
                json.WritePropertyName(PeerHeaders.Hex(member.Id));
                WriteNode(json, path, "", () => WriteMember(json, path, member));
            }
        });
        json.WritePropertyName(RemovedFolder);
        WriteNode(json, "/0/removed_members", "", () =>
        {
            foreach (var id in state.RemovedMembers)
            {
                json.WritePropertyName(PeerHeaders.Hex(id));
                WriteNode(json, "/0/removed_members/" + PeerHeaders.Hex(id), "removed");
            }
        });
        json.WritePropertyName(VersionKey);
        WriteNode(json, "/0/version", state.ClusterVersion);
    }

    private static void WriteMember(Utf8JsonWriter json, string path, Member member)
    {
        json.WritePropertyName(PeerSide);
        var peerSide = new EtcdMemberText { PeerUrls = member.PeerUrls, IsLearner = member.IsLearner };
        WriteNode(json, $"{path}/{PeerSide}", JsonSerializer.Serialize(peerSide, PeerJson.Default.EtcdMemberText));
        if (member.Name.Length > 0)
        {
            json.WritePropertyName(ClientSide);
            var clientSide = new EtcdMemberText { Name = member.Name, ClientUrls = member.ClientUrls };
            WriteNode(json, $"{path}/{ClientSide}", JsonSerializer.Serialize(clientSide, PeerJson.Default.EtcdMemberText));
        }
    }

    /// <param name="value">The value of a key; empty for a directory.</param>
    /// <param name="writeChildren">Writes the children of a directory; null for a key.</param>
    private static void WriteNode(Utf8JsonWriter json, string path, string value, Action? writeChildren = null)
    {
        json.WriteStartObject();
        json.WriteString("Path", path);
        json.WriteNumber("CreatedIndex", 0);
        json.WriteNumber("ModifiedIndex", 0);
        json.WriteString("ExpireTime", "0001-01-01T00:00:00Z");
        json.WriteString("Value", value);
        if (writeChildren is null)
        {
            json.WriteNull("Children");
        }
        else
        {
            json.WriteStartObject("Children");
            writeChildren();
            json.WriteEndObject();
        }

        json.WriteEndObject();
    }

    private static JsonElement ChildOf(JsonElement folder, string name) =>
        Array.Find(ChildrenOf(folder), child => child.Name == name).Value;

    private static JsonProperty[] ChildrenOf(JsonElement folder) =>
        folder.ValueKind == JsonValueKind.Object && folder.TryGetProperty("Children", out var children)
            && children.ValueKind == JsonValueKind.Object
            ? [.. children.EnumerateObject()]
            : [];

    private static string ValueOf(JsonElement key) =>
        key.ValueKind == JsonValueKind.Object ? key.GetProperty("Value").GetString() ?? "" : "";

    private static ulong IdOf(string hex) => ulong.Parse(hex, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture);

    private static Member ReadMember(JsonProperty folder)
    {
        var (peerSide, clientSide) = (ReadText(folder.Value, PeerSide), ReadText(folder.Value, ClientSide));
        return new Member(
            IdOf(folder.Name), clientSide?.Name ?? "", peerSide?.PeerUrls ?? [], clientSide?.ClientUrls ?? [],
            peerSide is { IsLearner: true });
    }

    private static EtcdMemberText? ReadText(JsonElement member, string side) =>
        ValueOf(ChildOf(member, side)) is { Length: > 0 } json
            ? PeerDocuments.Read(Encoding.UTF8.GetBytes(json), PeerJson.Default.EtcdMemberText)
            : null;
}

/// <summary>A member's attributes, which the tree stores in two keys: one with the peer URLs, and once the member has
/// started, one with its name and client URLs.</summary>
internal sealed record EtcdMemberText : IPeerDocument
{
    [JsonPropertyName("peerURLs")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string[]? PeerUrls { get; init; }

    [JsonPropertyName("isLearner")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsLearner { get; init; }

    [JsonPropertyName("name")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Name { get; init; }

    [JsonPropertyName("clientURLs")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string[]? ClientUrls { get; init; }

    [JsonIgnore]
    public bool IsValid => IPeerDocument.HasNoNull(PeerUrls ?? []) && IPeerDocument.HasNoNull(ClientUrls ?? []);
}
