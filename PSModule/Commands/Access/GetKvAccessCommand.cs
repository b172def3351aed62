using System.Management.Automation;
using Kv.PowerShell.Access;
using Kv.PowerShell.Errors;
using Kv.PowerShell.Model;
using Kv.PowerShell.Values;

namespace Kv.PowerShell.Commands;

/// <summary>Lists who may read or write a key or a folder, or the caller's own permissions.</summary>
[Cmdlet(VerbsCommon.Get, "KvAccess")]
[OutputType(typeof(KvAccessEntry))]
public sealed class GetKvAccessCommand : KvConnectedCommandBase
{
    /// <summary>The key, or a folder if it ends in '/'. A * at the end selects all keys with this beginning.
    /// Without a key, the cmdlet lists your own permissions.</summary>
    [Parameter(Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [NotEmpty]
    [ArgumentCompleter(typeof(KvKeyCompleter))]
    [NameTransformation]
    public string? Key { get; set; }

    private protected override bool IsLookup => true;

    private protected override void ProcessItem() => Try(Key, () =>
    {
        var range = Key is null ? null : KeyRange.KeyOrFolder(Key, isTyped: !IsPiped(nameof(Key)));
        var entries = List(range);
        var doubt = Send(
            (client, call) => new SecurityClient(client.Core, call).CheckKeyAsync(range?.Start, range?.End));
        if (doubt is not null)
        {
            WriteWarning(doubt);
        }

        foreach (var entry in entries)
        {
            WriteObject(new KvAccessEntry(entry, Key));
        }
    });

    private IEnumerable<AccessEntry> List(KeyRange? range)
    {
        try
        {
            var keys = range?.ToRequest();
            return Send((client, call) => new SecurityClient(client.Core, call).ListAccessAsync(keys))
                .Entries;
        }
        catch (KvException failure) when (failure.ErrorId == KvErrorId.PermissionDenied)
        {
            failure.Advice =
                "Only root can list other users. Without a key, Get-KvAccess lists your own permissions.";
            throw;
        }
        catch (KvException failure) when (failure.Code == KvStatusCode.Unimplemented && range is not null)
        {
            var cluster = Send(static (client, call) => client.ReadPolicyAsync(call));
            return cluster.Status.Enabled
                ? EtcdAccess.List(cluster.Policy, new(range.Start, range.End ?? []))
                : [SecurityClient.OpenEntry()];
        }
    }
}
