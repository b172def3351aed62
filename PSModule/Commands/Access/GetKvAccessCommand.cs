using System.Management.Automation;
using Kv.PowerShell.Access;
using Kv.PowerShell.Client.Json;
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

    /// <summary>Lists only the permissions of this user. Without a key, it lists all of them.</summary>
    [Parameter]
    [Alias("User")]
    [NotEmpty]
    [ArgumentCompleter(typeof(KvUserCompleter))]
    public string? UserName { get; set; }

    private protected override bool IsLookup => true;

    private protected override void ProcessItem() => Try(Key, () =>
    {
        var range = Key is null ? null : KeyRange.KeyOrFolder(Key, isTyped: !IsPiped(nameof(Key)));
        var entries = UserName is null ? List(range) : ListOfUser(UserName, range);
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

    private List<AccessEntry> ListOfUser(string user, KeyRange? range)
    {
        var all = List(range ?? KeyRange.Prefix("")).ToList();

        // A mistyped name would look like a user without access.
        Send((client, call) => client.SendAsync(new UserGetRequest(user), call));
        var entries = all.FindAll(entry => entry.User == user || entry.User == SecurityClient.Anyone);
        entries.ForEach(entry => entry.IsPartial &= range is not null);
        return entries;
    }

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
            failure.Advice = "Only root and auditors can list other users. Without a key, Get-KvAccess "
                + "lists your own permissions.";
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
