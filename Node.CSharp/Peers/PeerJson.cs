using System.Text.Json.Serialization;
using Kv.Node.Engine.Membership;
using Kv.Node.Peers.Etcd;
using Kv.Node.Protocol;

namespace Kv.Node.Peers;

[JsonSourceGenerationOptions(RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(EtcdMemberText))]
[JsonSerializable(typeof(MemberDocument[]))]
[JsonSerializable(typeof(PeerVersions))]
[JsonSerializable(typeof(ProbeResponse))]
[JsonSerializable(typeof(VersionReport))]
internal sealed partial class PeerJson : JsonSerializerContext;
