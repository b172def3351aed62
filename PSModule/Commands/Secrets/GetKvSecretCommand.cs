using System.Management.Automation;
using System.Net;
using System.Security;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;
using Kv.PowerShell.Values;

namespace Kv.PowerShell.Commands;

/// <summary>Reads the current versions of secrets.</summary>
[Cmdlet(VerbsCommon.Get, "KvSecret")]
[OutputType(typeof(SecureString), typeof(string), typeof(byte[]), typeof(KvSecretInfo))]
public sealed class GetKvSecretCommand : KvConnectedCommandBase
{
    /// <summary>The limit of .NET, in characters.</summary>
    private const int SecureLengthMax = 65_536;

    /// <summary>The exact names of the keys, or with -Prefix their prefixes.</summary>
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

    /// <summary>Returns the origin and the readers of each secret, and does not read its text.</summary>
    [Parameter]
    public SwitchParameter Info { get; set; }

    /// <summary>Selects all secrets that begin with -Key. It needs -Info.</summary>
    [Parameter]
    [UnsetTransformation(false)]
    public SwitchParameter Prefix { get; set; }

    /// <summary>Makes GitHub Actions or Azure Pipelines hide the text in the log of the job.</summary>
    [Parameter]
    public SwitchParameter Mask { get; set; }

    /// <summary>Returns the type and the value. Only for the module's SecretManagement vault.</summary>
    [Parameter(DontShow = true)]
    public SwitchParameter AsVaultEntry { get; set; }

    private protected override bool IsLookup => true;

    private protected override bool FollowsInput => true;

    /// <summary>No script expects an empty password, so a missing secret is a failure.</summary>
    private protected override bool IsAnswer(KvException error) => false;

    private protected override void ProcessItem()
    {
        if (FindConflict() is { } conflict)
        {
            End(KvValueException.Conflict(conflict), Key);
        }

        if (Info)
        {
            var isTyped = !IsPiped(nameof(Key));
            ForEach(Key, key => Describe(Prefix ? KeyRange.UserPrefix(key, isTyped) : OneKey(key, isTyped)));
        }
        else
        {
            ForEach(Key, key => WriteObject(Convert(Read(key), key)));
        }
    }

    private static KeyRange OneKey(string key, bool isTyped) => KeyRange.OneKey(key, isTyped, "Add -Prefix.");

    private static LogMasks? FindMasks() => LogMasks.Find(Environment.GetEnvironmentVariable);

    private string? FindConflict()
    {
        if (new[] { AsPlainText, AsBytes, AsVaultEntry, Info }.Count(static form => form) > 1)
        {
            return "Only one of -AsPlainText, -AsBytes and -Info can be used.";
        }

        if (Prefix && !Info)
        {
            return "-Prefix needs -Info, so that no single command prints a folder of secrets.";
        }

        if (Mask && (Info || AsBytes))
        {
            return "-Mask hides text, and cannot be used with -Info or -AsBytes.";
        }

        return Mask && FindMasks() is null ? $"-Mask {LogMasks.Unavailable}." : null;
    }

    private void Describe(KeyRange range)
    {
        var secrets =
            Send((client, call) => new SecretClient(client.Core, call).ListAsync(range.Start, range.End));
        if (secrets.Count == 0 && range.IsSingle)
        {
            var message = $"The {range.Description} does not exist, or is not a secret.";
            throw new KvNotFoundException(KvErrorId.SecretNotFound, message);
        }

        SecretReaders.DescribeDoubts(secrets).Select(Printable.Line).ToList().ForEach(WriteWarning);
        secrets.ForEach(secret => WriteObject(new KvSecretInfo(secret)));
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

        if (Mask)
        {
            // The streams of PowerShell could end in a variable or a transcript.
            FindMasks()!.CommandsFor(text).ToList().ForEach(Console.Out.WriteLine);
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
