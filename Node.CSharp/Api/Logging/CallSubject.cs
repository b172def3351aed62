using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Unicode;
using Google.Protobuf;
using Google.Protobuf.Collections;
using Kv.Common.Protos;
using Kv.Common.Protos.Changes;
using Kv.Common.Protos.Elections;
using Kv.Common.Protos.Locks;
using Kv.Common.Protos.Secrets;
using Kv.Common.Protos.Security;

namespace Kv.Node.Api.Logging;

/// <summary>Describes the subject of a call for the logs, as fields of a JSON object: keys, leases, users, roles and members, but
/// never values, passwords or tokens. Only the fields listed here are written.</summary>
internal static class CallSubject
{
    /// <summary>Maximum number of bytes logged per key.</summary>
    private const int KeyBytesMax = 1_024;

    private const int TextLengthMax = 1_024;

    /// <summary>Maximum number of operations logged per transaction.</summary>
    private const int OperationsMax = 100;

    private static readonly ByteString FirstKey = ByteString.CopyFrom(0);

    /// <summary>Writes the subject of a request, and the parts of its response that identify it. The writer must be inside an
    /// object.</summary>
    public static void Write(Utf8JsonWriter json, IMessage? request, IMessage? response)
    {
        switch (request)
        {
            case PutRequest put:
                WriteKey(json, "key", put.Key.Span);
                WriteLease(json, put.Lease);
                SecretSubject.WriteId(json, put.Value);
                break;
            case RangeRequest range:
                WriteRange(json, range.Key, range.RangeEnd);
                WriteReadRevision(json, range.Revision);
                if (range.CountOnly)
                {
                    json.WriteBoolean("count_only", true);
                }

                break;
            case DeleteRangeRequest delete:
                WriteRange(json, delete.Key, delete.RangeEnd);
                WriteDeleted(json, response as DeleteRangeResponse);
                break;
            case TxnRequest txn:
                WriteTxn(json, txn, response as TxnResponse);
                break;
            case ApplyRequest change:
                WriteChange(json, change, response as TxnResponse);
                break;
            case ListRequest list:
                WriteRange(json, list.Key, list.RangeEnd);
                break;
            case StoreSecretsRequest secrets:
                SecretSubject.Write(json, secrets, response as StoreSecretsResponse);
                break;
            case ReadSecretsRequest secrets:
                SecretSubject.Write(json, secrets, response as ReadSecretsResponse);
                break;
            case ListSecretsRequest list:
                WriteRange(json, list.Key, list.RangeEnd);
                break;
            case ClearSecretsRequest clear:
                WriteRange(json, clear.Key, clear.RangeEnd);
                json.WriteNumber("destroyed", (response as ClearSecretsResponse)?.Destroyed ?? 0);
                break;
            case CompactionRequest compaction:
                json.WriteNumber("compact_revision", compaction.Revision);
                break;
            case WatchCreateRequest watch:
                // To a watch, an empty key is the first one.
                WriteRange(json, watch.Key.IsEmpty ? FirstKey : watch.Key, watch.RangeEnd);
                WriteReadRevision(json, watch.StartRevision);
                break;
            case LockRequest locking:
                WriteKey(json, "name", locking.Name.Span);
                WriteKey(json, "key", ((response as LockResponse)?.Key ?? ByteString.Empty).Span);
                WriteLease(json, locking.Lease);
                break;
            case UnlockRequest unlocking:
                WriteKey(json, "key", unlocking.Key.Span);
                break;
            case CampaignRequest campaign:
                WriteKey(json, "name", campaign.Name.Span);
                WriteKey(json, "key", ((response as CampaignResponse)?.Leader.Key ?? ByteString.Empty).Span);
                WriteLease(json, campaign.Lease);
                break;
            case ProclaimRequest { Leader: { } leader }:
                WriteKey(json, "key", leader.Key.Span);
                break;
            case ResignRequest { Leader: { } leader }:
                WriteKey(json, "key", leader.Key.Span);
                break;
            case LeaderRequest election:
                WriteKey(json, "name", election.Name.Span);
                break;
            case LeaseGrantRequest grant:
                WriteLease(json, (response as LeaseGrantResponse)?.ID ?? grant.ID);
                json.WriteNumber("ttl", (response as LeaseGrantResponse)?.TTL ?? grant.TTL);
                break;
            case LeaseRevokeRequest lease:
                WriteLease(json, lease.ID);
                break;
            case LeaseKeepAliveRequest lease:
                WriteLease(json, lease.ID);
                break;
            case LeaseTimeToLiveRequest lease:
                WriteLease(json, lease.ID);
                break;
            default:
                WriteAdministration(json, request, response);
                break;
        }
    }

    /// <summary>Writes a non-empty key: as text if it is valid UTF-8, otherwise in base64 in the field
    /// <c>name_base64</c>.</summary>
    public static void WriteKey(Utf8JsonWriter json, string name, ReadOnlySpan<byte> key)
    {
        if (key.IsEmpty)
        {
            return;
        }

        var shown = key;
        if (key.Length > KeyBytesMax)
        {
            json.WriteNumber(name + "_bytes", key.Length);
            shown = key[..KeyBytesMax];
            // Do not cut a character in two.
            while ((key[shown.Length] & 0xC0) == 0x80 && shown.Length > KeyBytesMax - 4)
            {
                shown = shown[..^1];
            }
        }

        if (Utf8.IsValid(shown))
        {
            json.WriteString(name, shown);
        }
        else
        {
            json.WriteBase64String(name + "_base64", shown);
        }
    }

    /// <summary>Writes text that may contain unpaired surrogates, which the JSON writer would reject.</summary>
    public static void WriteText(Utf8JsonWriter json, string name, string text) =>
        json.WriteString(name, Shorten(text));

    /// <summary>Without a limit, a few refused requests would fill all files of the audit log.</summary>
    private static byte[] Shorten(string text) =>
        Encoding.UTF8.GetBytes(text.Length > TextLengthMax ? $"{text[..TextLengthMax]}..." : text);

    private static void WriteAdministration(Utf8JsonWriter json, IMessage? request, IMessage? response)
    {
        switch (request)
        {
            case MemberAddRequest add:
                WriteMember(json, (response as MemberAddResponse)?.Member.ID ?? 0);
                WriteUrls(json, add.PeerURLs);
                break;
            case MemberRemoveRequest member:
                WriteMember(json, member.ID);
                break;
            case MemberPromoteRequest member:
                WriteMember(json, member.ID);
                break;
            case MemberUpdateRequest member:
                WriteMember(json, member.ID);
                WriteUrls(json, member.PeerURLs);
                break;
            case MoveLeaderRequest move:
                WriteMember(json, move.TargetID);
                break;
            case AlarmRequest alarm:
                json.WriteString("action", alarm.Action.ToString().ToLowerInvariant());
                json.WriteString("alarm", alarm.Alarm.ToString().ToLowerInvariant());
                WriteMember(json, alarm.MemberID);
                break;
            case DowngradeRequest downgrade:
                json.WriteString("action", downgrade.Action.ToString().ToLowerInvariant());
                WriteText(json, "version", downgrade.Version);
                break;
            case AuthenticateRequest login:
                WriteNames(json, login.Name);
                break;
            case AuthUserAddRequest user:
                WriteNames(json, user.Name);
                break;
            case AuthUserGetRequest user:
                WriteNames(json, user.Name);
                break;
            case AuthUserDeleteRequest user:
                WriteNames(json, user.Name);
                break;
            case AuthUserChangePasswordRequest user:
                WriteNames(json, user.Name);
                break;
            case ChangeOwnPasswordRequest user:
                WriteNames(json, user.Name);
                break;
            case AuthUserGrantRoleRequest grant:
                WriteNames(json, grant.User, grant.Role);
                break;
            case AuthUserRevokeRoleRequest revocation:
                WriteNames(json, revocation.Name, revocation.Role);
                break;
            case AuthRoleAddRequest role:
                WriteNames(json, null, role.Name);
                break;
            case SetRoleRequest role:
                WriteNames(json, null, role.Role);
                WriteText(json, "enable", string.Join(' ', role.Enable));
                WriteText(json, "disable", string.Join(' ', role.Disable));
                break;
            case AuthRoleGetRequest role:
                WriteNames(json, null, role.Role);
                break;
            case AuthRoleDeleteRequest role:
                WriteNames(json, null, role.Role);
                break;
            case AuthRoleGrantPermissionRequest grant:
                WriteNames(json, null, grant.Name);
                json.WriteString("permission", grant.Perm?.PermType.ToString().ToLowerInvariant());
                WriteRange(json, grant.Perm?.Key ?? ByteString.Empty, grant.Perm?.RangeEnd ?? ByteString.Empty);
                break;
            case AuthRoleRevokePermissionRequest revocation:
                WriteNames(json, null, revocation.Role);
                WriteRange(json, revocation.Key, revocation.RangeEnd);
                break;
        }
    }

    private static void WriteRange(Utf8JsonWriter json, ByteString key, ByteString rangeEnd)
    {
        WriteKey(json, "key", key.Span);
        WriteKey(json, "range_end", rangeEnd.Span);
    }

    private static void WriteReadRevision(Utf8JsonWriter json, long revision)
    {
        if (revision > 0)
        {
            json.WriteNumber("read_revision", revision);
        }
    }

    private static void WriteDeleted(Utf8JsonWriter json, DeleteRangeResponse? response)
    {
        if (response is not null)
        {
            json.WriteNumber("deleted", response.Deleted);
        }
    }

    private static void WriteChange(Utf8JsonWriter json, ApplyRequest change, TxnResponse? response)
    {
        if (change.CheckOnly)
        {
            json.WriteBoolean("check_only", true);
        }

        WriteTxn(json, change.Txn ?? new(), response);
    }

    /// <summary>Writes the executed operations, including nested ones. If the transaction failed, writes all of its
    /// operations.</summary>
    private static void WriteTxn(Utf8JsonWriter json, TxnRequest txn, TxnResponse? response)
    {
        if (response is not null)
        {
            json.WriteBoolean("succeeded", response.Succeeded);
        }

        var written = new LoggedOperations(OperationsMax);
        json.WriteStartArray("operations");
        WriteOperations(json, txn, response, ref written);
        json.WriteEndArray();
        written.WriteOmitted(json);
    }

    private static void WriteOperations(
        Utf8JsonWriter json, TxnRequest txn, TxnResponse? response, ref LoggedOperations written)
    {
        if (response is null)
        {
            WriteOperations(json, txn.Success, null, ref written);
            WriteOperations(json, txn.Failure, null, ref written);
        }
        else
        {
            // The writes of a change have no responses.
            var responses = response.Responses.Count > 0 ? response.Responses : null;
            WriteOperations(json, response.Succeeded ? txn.Success : txn.Failure, responses, ref written);
        }
    }

    private static void WriteOperations(
        Utf8JsonWriter json, RepeatedField<RequestOp> operations, RepeatedField<ResponseOp>? responses,
        ref LoggedOperations written)
    {
        for (var i = 0; i < operations.Count; i++)
        {
            var operation = operations[i];
            if (operation.RequestCase == RequestOp.RequestOneofCase.RequestTxn)
            {
                WriteOperations(json, operation.RequestTxn, responses?[i].ResponseTxn, ref written);
            }
            else if (written.TryAdd(operation))
            {
                json.WriteStartObject();
                WriteOperation(json, operation, responses?[i]);
                json.WriteEndObject();
            }
        }
    }

    private static void WriteOperation(Utf8JsonWriter json, RequestOp operation, ResponseOp? response)
    {
        switch (operation.RequestCase)
        {
            case RequestOp.RequestOneofCase.RequestPut:
                json.WriteString("operation", "put");
                Write(json, operation.RequestPut, null);
                break;
            case RequestOp.RequestOneofCase.RequestDeleteRange:
                json.WriteString("operation", "delete");
                Write(json, operation.RequestDeleteRange, response?.ResponseDeleteRange);
                break;
            case RequestOp.RequestOneofCase.RequestRange:
                json.WriteString("operation", "range");
                Write(json, operation.RequestRange, null);
                break;
        }
    }

    /// <summary>Writes a lease ID in hex, like etcdctl.</summary>
    private static void WriteLease(Utf8JsonWriter json, long id)
    {
        if (id != 0)
        {
            json.WriteString("lease", id.ToString("x16", CultureInfo.InvariantCulture));
        }
    }

    private static void WriteMember(Utf8JsonWriter json, ulong id)
    {
        if (id != 0)
        {
            json.WriteString("member", id.ToString("x", CultureInfo.InvariantCulture));
        }
    }

    private static void WriteUrls(Utf8JsonWriter json, RepeatedField<string> urls)
    {
        json.WriteStartArray("peer_urls");
        foreach (var url in urls.Take(OperationsMax))
        {
            json.WriteStringValue(Shorten(url));
        }

        json.WriteEndArray();
    }

    private static void WriteNames(Utf8JsonWriter json, string? user, string? role = null)
    {
        if (user is not null)
        {
            WriteText(json, "target_user", user);
        }

        if (role is not null)
        {
            WriteText(json, "role", role);
        }
    }
}
