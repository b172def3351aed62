using System.Text.Json.Serialization;
using Kv.Node.Engine;
using Kv.Node.Engine.Backups;
using Kv.Node.Engine.Integrity;
using Kv.Node.Engine.Membership;
using Kv.Node.Engine.Replication;
using Kv.Node.Engine.Snapshots;
using Kv.Node.Peers.Etcd;
using Kv.Node.Protocol;

namespace Kv.Node.Peers;

[JsonSourceGenerationOptions(RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(EtcdMemberText))]
[JsonSerializable(typeof(MemberDocument[]))]
[JsonSerializable(typeof(EtcdHashAnswer))]
[JsonSerializable(typeof(PeerVersions))]
[JsonSerializable(typeof(VersionReport))]
[JsonSerializable(typeof(MembershipRequestDocument))]
[JsonSerializable(typeof(MembershipResultDocument))]
[JsonSerializable(typeof(StoreRoom))]
[JsonSerializable(typeof(LogPosition))]
[JsonSerializable(typeof(LeaderTransferRequest))]
[JsonSerializable(typeof(LeaseQuery))]
[JsonSerializable(typeof(LeaseRenewalRequest))]
[JsonSerializable(typeof(LeaseRenewalResponse))]
[JsonSerializable(typeof(LeaseTime))]
[JsonSerializable(typeof(HashQuery))]
[JsonSerializable(typeof(KeySpaceHash))]
[JsonSerializable(typeof(ValueQuery))]
[JsonSerializable(typeof(byte[]))]
[JsonSerializable(typeof(BackupQuery))]
[JsonSerializable(typeof(BackupReport))]
internal sealed partial class PeerJson : JsonSerializerContext;
