using System.Runtime.InteropServices;
using System.Security;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Values;

namespace Kv.PowerShell.Calls;

/// <summary>The write of a plain value or a secret. A secret is stored first, and its key then gets the
/// reference. This type is no request, so that the text cannot be sent as a put by mistake.</summary>
/// <param name="SecretType">Null for a plain value.</param>
internal sealed record KeyWrite(byte[] Key, byte[] Value, string? SecretType = null)
{
    public long Lease { get; init; }

    /// <inheritdoc cref="NewSecret.RotateBy"/>
    public long RotateBy { get; init; }

    /// <summary>True if the key is removed instead. A queue has either only removals or none.</summary>
    public bool IsRemoval { get; init; }

    /// <summary>Converts a user's value. A SecureString is always a secret.</summary>
    /// <exception cref="KvValueException">The value has no natural text form, or is nested too
    /// deeply.</exception>
    public static KeyWrite Of(byte[] key, object? value, bool isSecret, bool asJson, int depth)
    {
        var plain = KvValue.AsTyped(value);
        if (plain is VaultSecret entry)
        {
            return new(key, entry.Bytes, entry.Type);
        }

        if (plain is SecureString secure && !asJson)
        {
            return Secret(key, KvText.Encode(Reveal(secure)), isText: true);
        }

        var bytes = KvValue.Write(value, asJson, depth);
        var isText = asJson || (plain is not byte && KvValue.Text(plain) is not null);
        return isSecret ? Secret(key, bytes, isText) : new(key, KvValue.RequirePlain(key, bytes));
    }

    /// <summary>Stores the secrets among the writes, and returns a put for each write. No key
    /// changes.</summary>
    public static async Task<List<PutRequest>> PrepareAsync(
        ClusterClient client, IReadOnlyList<KeyWrite> writes, Call call)
    {
        var secrets = writes.Where(static one => one.SecretType is not null).Select(one => one.ToSecret());
        Queue<byte[]> references =
            new(await new SecretClient(client, call).StoreAsync([.. secrets]).ConfigureAwait(false));
        return
        [
            .. writes.Select(one => new PutRequest
            {
                Key = one.Key,
                Value = one.SecretType is null ? one.Value : references.Dequeue(),
                Lease = one.Lease,
            }),
        ];
    }

    /// <summary>Returns this write as a secret. A plain value from a file is text if it is UTF-8.</summary>
    public NewSecret ToSecret() =>
        new() { Key = Key, Value = Value, Type = SecretType ?? TypeOf(Value), RotateBy = RotateBy };

    private static string TypeOf(byte[] bytes) =>
        KvText.IsText(KvText.Decode(bytes)) ? SecretValues.Text : SecretValues.Bytes;

    private static KeyWrite Secret(byte[] key, byte[] bytes, bool isText)
    {
        if (bytes.Length == 0)
        {
            throw KvValueException.InvalidArgument(Printable.Line(
                $"The secret for '{KvText.Decode(key)}' is empty. Check that its variable is set."));
        }

        return new(key, bytes, isText ? TypeOf(bytes) : SecretValues.Bytes);
    }

    /// <summary>NetworkCredential would cut the text at its first zero character.</summary>
    private static string Reveal(SecureString secure)
    {
        var characters = Marshal.SecureStringToGlobalAllocUnicode(secure);
        try
        {
            return Marshal.PtrToStringUni(characters, secure.Length);
        }
        finally
        {
            Marshal.ZeroFreeGlobalAllocUnicode(characters);
        }
    }
}
