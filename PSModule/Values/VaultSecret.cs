using System.ComponentModel;
using System.Management.Automation;
using Kv.PowerShell.Errors;
using Newtonsoft.Json;
using Newtonsoft.Json.Linq;

namespace Kv.PowerShell.Values;

/// <summary>For the module's SecretManagement vault, which is a script. Not for other use. It converts
/// between a secret and the vault's entry, which has the properties Type and Value and which the vault stores
/// as JSON if it stores plain values. A secret has only the text or the bytes, because applications read
/// it.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class VaultSecret
{
    private const string TextOf = SecretValues.Text + ":";

    private VaultSecret(string type, byte[] bytes) => (Type, Bytes) = (type, bytes);

    internal string Type { get; }

    internal byte[] Bytes { get; }

    /// <summary>Returns the value with which New-KvOperation writes an entry as a secret.</summary>
    /// <param name="entry">The type and the value.</param>
    public static VaultSecret FromEntry(object entry) =>
        Parse(JsonObjects.Format(entry, KvValue.DepthDefault))
        ?? throw KvValueException.InvalidArgument("The object is not an entry of a vault.");

    /// <summary>Returns null if the text is not an entry.</summary>
    internal static VaultSecret? Parse(string json)
    {
        try
        {
            // Strings that look like dates must remain strings.
            using var reader = new JsonTextReader(new StringReader(json));
            reader.DateParseHandling = DateParseHandling.None;
            var entry = JObject.Load(reader);
            var type = TextIn(entry[nameof(Type)]);
            return (type, TextIn(entry["Value"])) switch
            {
                ("String" or "SecureString", { } text) => new(TextOf + type, KvText.Encode(text)),
                ("ByteArray", { } base64) => new(SecretValues.Bytes, Convert.FromBase64String(base64)),
                ("PSCredential" or "Hashtable", _) => new(TextOf + type, KvText.Encode(json)),
                _ => null,
            };
        }
        catch (Exception invalid) when (invalid is JsonException or FormatException)
        {
            return null;
        }
    }

    /// <summary>Other clients write the types "text" and "bytes".</summary>
    internal static object? ToEntry(StoredSecret secret) => secret.Type switch
    {
        TextOf + "PSCredential" or TextOf + "Hashtable" => JsonObjects.Parse(KvText.Decode(secret.Value)),
        TextOf + "String" => Entry("String", KvText.Decode(secret.Value)),
        _ when secret.Type.StartsWith(SecretValues.Text, StringComparison.Ordinal) =>
            Entry("SecureString", KvText.Decode(secret.Value)),
        _ => Entry("ByteArray", Convert.ToBase64String(secret.Value)),
    };

    private static string? TextIn(JToken? token) => (token as JValue)?.Value as string;

    private static PSObject Entry(string type, string value)
    {
        var entry = new PSObject();
        entry.Properties.Add(new PSNoteProperty("Type", type));
        entry.Properties.Add(new PSNoteProperty("Value", value));
        return entry;
    }
}
