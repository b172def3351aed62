using System.Text.Json;
using Google.Protobuf;
using Kv.Core.Secrets;
using Kv.Node.Api.Secrets;
using Kv.Common.Protos.Secrets;

namespace Kv.Node.Api.Grpc;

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

    private static void Write(Utf8JsonWriter json, IEnumerable<Secret> secrets)
    {
        json.WriteStartArray("secrets");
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
