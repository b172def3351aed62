using System.Runtime.CompilerServices;
using Kv.PowerShell.Client;

namespace Kv.PowerShell.Provider;

/// <summary>What one command has written. PowerShell passes its items to the provider one by one, and only
/// the instance of its dynamic parameters shows that they belong together.</summary>
internal sealed class DriveCommand(bool isUnknown)
{
    private static readonly ConditionalWeakTable<object, DriveCommand> ByParameters = new();

    private readonly Dictionary<KvClient, CommandRevisions> _links = [];

    /// <summary>The revisions of the copied and moved items, which a later item must not overwrite.</summary>
    public HashSet<long> Transfers { get; } = [];

    /// <param name="parameters">Null for piped items, if the current location is on a drive that has no
    /// dynamic parameters for the command.</param>
    public static DriveCommand Of(object? parameters) => parameters is null
        ? new(isUnknown: true)
        : ByParameters.GetValue(parameters, static _ => new(isUnknown: false));

    public CommandRevisions RevisionsIn(KvClient client)
    {
        if (!_links.TryGetValue(client, out var revisions))
        {
            revisions = _links[client] = new() { IsFragment = isUnknown };
        }

        return revisions;
    }
}

/// <summary>The dynamic parameters of a command that reads or removes items. They add nothing to it.</summary>
internal sealed class ItemParameters;

/// <summary>The dynamic parameters of Set-Item and Clear-Item. They add nothing to the command.</summary>
internal sealed class ValueParameters;
