using System.Text.Json;
using Google.Protobuf;
using Kv.Common.Protos;
using Kv.Common.Protos.Changes;
using Kv.Common.Protos.Elections;
using Kv.Common.Protos.Secrets;
using Kv.Core.Secrets;
using Kv.Node.Api.Secrets;

namespace Kv.Node.Api.Logging;

/// <summary>Describes the secrets of a call for the logs: their keys and versions, but never their
/// values.</summary>
internal static class SecretSubject
{
    /// <summary>Writes the id of a version, if the value is a reference. A copy of a secret keeps the id, so
    /// the log leads from a read to the original key.</summary>
    public static void WriteId(Utf8JsonWriter json, ByteString value)
    {
        if (SecretReference.IdIn(value.Span) is var id && id != Guid.Empty)
        {
            json.WriteString("secret", id.ToString("N"));
        }
    }

    public static void Write(Utf8JsonWriter json, StoreSecretsRequest request, StoreSecretsResponse? response)
    {
        var stored = request.Secrets.Select((secret, index) =>
            new Secret { Key = secret.Key, Reference = response?.References[index] ?? ByteString.Empty });
        Write(json, stored);
    }

    /// <summary>Writes the secrets that were returned, or the keys of a call that has failed.</summary>
    public static void Write(Utf8JsonWriter json, ReadSecretsRequest request, ReadSecretsResponse? response) =>
        Write(json, response?.Secrets ?? request.Keys.Select(key => new Secret { Key = key }));

    /// <summary>Writes the other keys of the secrets that a request puts. A copy gives its author the value
    /// without a read of the original key.</summary>
    public static void WriteCopies(Utf8JsonWriter json, IMessage? request, SecretState state)
    {
        if (request is PutRequest single && SecretReference.IdIn(single.Value.Span) == Guid.Empty)
        {
            return;
        }

        var sources =
            from put in PutsOf(request)
            from holder in state.HoldersOf(SecretReference.IdIn(put.Value.Span))
            where !holder.Span.SequenceEqual(put.Key.Span)
            select new Secret { Key = UnsafeByteOperations.UnsafeWrap(holder), Reference = put.Value };
        if (sources.Any())
        {
            Write(json, sources, "copied_secrets");
        }
    }

    private static IEnumerable<PutRequest> PutsOf(IMessage? request) => request switch
    {
        PutRequest put => [put],
        CampaignRequest campaign => [new() { Key = campaign.Name, Value = campaign.Value }],
        ProclaimRequest { Leader: { } leader } claim => [new() { Key = leader.Key, Value = claim.Value }],
        ApplyRequest { CheckOnly: false } change => PutsOf(change.Txn),
        TxnRequest txn => txn.Success.Concat(txn.Failure)
            .SelectMany(operation => PutsOf(operation.RequestPut ?? (IMessage?)operation.RequestTxn)),
        _ => [],
    };

    private static void Write(Utf8JsonWriter json, IEnumerable<Secret> secrets, string name = "secrets")
    {
        json.WriteStartArray(name);
        foreach (var secret in secrets.Take(SecretCalls.KeysMax))
        {
            json.WriteStartObject();
            CallSubject.WriteKey(json, "key", secret.Key.Span);
            WriteId(json, secret.Reference);
            if (secret.Version > 0)
            {
                json.WriteNumber("version", secret.Version);
                json.WriteNumber("mod_revision", secret.ModRevision);
            }

            json.WriteEndObject();
        }

        json.WriteEndArray();
    }
}
