using System.Runtime.CompilerServices;
using Kv.PowerShell.Client;

namespace Kv.PowerShell.Provider;

/// <summary>What one command has written. PowerShell passes its items to the provider one by one, and only
/// the instance of its dynamic parameters shows that they belong together.</summary>
internal sealed class DriveCommand(bool isUnknown)
{
    private static readonly ConditionalWeakTable<object, DriveCommand> ByParameters = new();

    /// <summary>The moves of unknown commands, any of which may be the running one. Each cluster counts its
    /// own revisions.</summary>
    [ThreadStatic]
    private static ConditionalWeakTable<KvClient, SortedSet<long>>? _unknownMoves;

    private readonly Dictionary<KvClient, CommandRevisions> _links = [];
    private readonly SortedSet<long> _transfers = [];

    /// <param name="parameters">Null for piped items, if the current location is on a drive that has no
    /// dynamic parameters for the command.</param>
    public static DriveCommand Of(object? parameters) => parameters is null
        ? new(isUnknown: true)
        : ByParameters.GetValue(parameters, static _ => new(isUnknown: false));

    /// <summary>Returns the revisions of the copied or moved items that the next item must not overwrite. An
    /// overwritten copy still has its source, but an overwritten move would be lost.</summary>
    /// <param name="client">The client of the destination.</param>
    /// <param name="sources">The keys of the next item.</param>
    public SortedSet<long> EarlierItems(KvClient client, List<KeyValue> sources, bool isMove)
    {
        if (!isUnknown || !isMove)
        {
            return _transfers;
        }

        // An item that is newer than those moves belongs to a later command.
        var moves = (_unknownMoves ??= new()).GetValue(client, static _ => []);
        if (sources.Count > 0 && sources.TrueForAll(row => row.CreateRevision > moves.Max))
        {
            moves.Clear();
        }

        return moves;
    }

    public CommandRevisions RevisionsIn(KvClient client)
    {
        if (!_links.TryGetValue(client, out var revisions))
        {
            revisions = _links[client] = new() { IsFragment = isUnknown };
        }

        return revisions;
    }
}

/// <summary>The dynamic parameters of a command that reads or removes items. They add nothing to
/// it.</summary>
internal sealed class ItemParameters;

/// <summary>The dynamic parameters of Set-Item and Clear-Item. They add nothing to the command.</summary>
internal sealed class ValueParameters;
