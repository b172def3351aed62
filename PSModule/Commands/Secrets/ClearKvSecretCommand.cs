using System.Management.Automation;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Values;

namespace Kv.PowerShell.Commands;

/// <summary>Destroys the earlier versions of secrets, also those of removed keys.</summary>
[Cmdlet(VerbsCommon.Clear, "KvSecret", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High)]
[OutputType(typeof(void))]
public sealed class ClearKvSecretCommand : KvConnectedCommandBase
{
    /// <summary>The exact names of the keys, which may be removed ones, or with -Prefix their
    /// prefixes.</summary>
    [Parameter(
        Mandatory = true, Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [AllowNull, AllowEmptyString, AllowEmptyCollection]
    [NotEmpty]
    [ArgumentCompleter(typeof(KvKeyCompleter))]
    [NameTransformation]
    public string[] Key { get; set; } = [];

    /// <summary>Selects all secrets that begin with -Key.</summary>
    [Parameter]
    [UnsetTransformation(false)]
    public SwitchParameter Prefix { get; set; }

    private protected override bool FollowsInput => true;

    private protected override void ProcessItem()
    {
        foreach (var range in EndOnFailure(Key, () => Array.ConvertAll(Key, RangeOf)))
        {
            Try(range.Target, () => Clear(range));
        }
    }

    /// <summary>No read shows the removed secrets outside a folder, so the prefix must say what it
    /// means.</summary>
    private KeyRange RangeOf(string key)
    {
        var range = Prefix ? KeyRange.UserPrefix(key, !IsPiped(nameof(Key))) : KeyRange.Single(key);
        if (range.FolderName is not { } name)
        {
            return range;
        }

        var message = Selection.Parse(name).DescribeAmbiguity();
        throw new KvValueException(KvErrorId.PrefixAmbiguous, ErrorCategory.InvalidArgument, message);
    }

    private void Clear(KeyRange range)
    {
        if (!ShouldProcess(range.Description, "Destroy the earlier versions of secrets"))
        {
            return;
        }

        var cleared =
            Send((client, call) => new SecretClient(client.Core, call).ClearAsync(range.Start, range.End));
        if (cleared.Keys == 0)
        {
            var message = $"There is no secret, and no earlier version of one: {range.Description}. Nothing "
                + "was destroyed. Earlier plain values remain until Compress-KvHistory deletes them.";
            throw new KvNotFoundException(KvErrorId.SecretNotFound, message);
        }

        WriteVerbose($"Destroyed versions of {range.Description}: {cleared.Destroyed}.");
    }
}
