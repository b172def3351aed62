using System.Management.Automation;
using System.Net;
using System.Security;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;
using Kv.PowerShell.Values;

namespace Kv.PowerShell.Commands;

/// <summary>Reads the current versions of secrets.</summary>
[Cmdlet(VerbsCommon.Get, "KvSecret")]
[OutputType(typeof(SecureString), typeof(string), typeof(byte[]))]
public sealed class GetKvSecretCommand : KvConnectedCommandBase
{
    /// <summary>The limit of .NET, in characters.</summary>
    private const int SecureLengthMax = 65_536;

    /// <summary>The exact names of the keys.</summary>
    [Parameter(
        Mandatory = true, Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [Alias("LiteralKey")]
    [AllowNull, AllowEmptyString, AllowEmptyCollection]
    [NotEmpty]
    [ArgumentCompleter(typeof(KvKeyCompleter))]
    [NameTransformation]
    public string[] Key { get; set; } = [];

    /// <summary>Returns a string instead of a SecureString.</summary>
    [Parameter]
    public SwitchParameter AsPlainText { get; set; }

    /// <summary>Returns a byte array instead of a SecureString.</summary>
    [Parameter]
    public SwitchParameter AsBytes { get; set; }

    /// <summary>Returns the type and the value. Only for the module's SecretManagement vault.</summary>
    [Parameter(DontShow = true)]
    public SwitchParameter AsVaultEntry { get; set; }

    private protected override bool IsLookup => true;

    private protected override bool FollowsInput => true;

    /// <summary>No script expects an empty password, so a missing secret is a failure.</summary>
    private protected override bool IsAnswer(KvException error) => false;

    private protected override void ProcessItem()
    {
        if (new[] { AsPlainText, AsBytes, AsVaultEntry }.Count(static form => form) > 1)
        {
            End(KvValueException.Conflict("Only one of -AsPlainText and -AsBytes can be used."), Key);
        }

        ForEach(Key, key => WriteObject(Convert(Read(key), key)));
    }

    private StoredSecret Read(string key)
    {
        if (PipedItem is not KvRow { Secret: not null } piped || piped.Key != key)
        {
            return Send((client, call) => new SecretClient(client.Core, call).ReadAsync(KvText.Encode(key)));
        }

        // A key from the history must not yield the text of a later version.
        var row = new KeyValue { Key = piped.RawKey, Value = piped.RawValue };
        return Send((client, call) => new SecretClient(client.Core, call).RevealAsync([row]))[key];
    }

    private object? Convert(StoredSecret secret, string key)
    {
        if (AsVaultEntry)
        {
            return VaultSecret.ToEntry(secret);
        }

        if (AsBytes)
        {
            return secret.Value;
        }

        var text = KvText.Decode(secret.Value);
        if (!KvText.IsText(text))
        {
            throw Unfit($"The secret '{key}' is not text. Add -AsBytes.");
        }

        if (AsPlainText)
        {
            return text;
        }

        return text.Length <= SecureLengthMax
            ? new NetworkCredential("", text).SecurePassword
            : throw Unfit($"The secret '{key}' is too long for a SecureString. Add -AsPlainText.");
    }

    private static KvValueException Unfit(string message) =>
        new(KvErrorId.ValueNotText, ErrorCategory.InvalidData, message);
}
