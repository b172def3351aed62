using System.Text.Json.Serialization;
using Kv.Core.Apply;
using Kv.Node.Engine.Requests;
using Kv.Node.Protocol;

namespace Kv.Node.Engine.Values;

/// <summary>Prevents the removal of the last member that has a value. Hashes cannot show this: they cover only checksums of values.</summary>
/// <param name="latest">Returns the latest state.</param>
internal sealed class RemovalGuard(NodeContext node, FileRepair repair, IPeerRequests peers, Func<StoreState> latest)
{
    public ValueStatus Status => new(latest().Revision, repair.IsComplete);

    /// <summary>Checks that one of the remaining members has all values.</summary>
    /// <exception cref="EtcdException">None confirms that.</exception>
    public async Task RequireCopyAsync(ulong removed, CancellationToken token)
    {
        var state = latest();
        var hasStarted = state.Members.Any(member => member.Id == removed && member.Name.Length > 0);
        if (!node.Options.StrictReconfigCheck || !hasStarted || repair.IsComplete)
        {
            return;
        }

        // A new member reports no missing values before it has received any, so it needs this revision. Give followers time for that.
        await node.PauseAsync(token);
        var others = state.Members.Where(member => member.Id != removed && member.Id != node.MemberId);
        foreach (var reply in others.Select(member => peers.AskAsync(PeerAddress.Of(member), PeerCatalog.Values, NoQuery.Value, token)).ToArray())
        {
            if ((await reply).Value is { IsComplete: true } status && status.Revision >= state.Revision)
            {
                return;
            }
        }

        throw EtcdErrors.MemberHasLastValues;
    }
}

/// <param name="IsComplete">True if the member knows of no missing value up to the revision.</param>
internal sealed record ValueStatus(
    [property: JsonPropertyName("revision")] long Revision, [property: JsonPropertyName("complete")] bool IsComplete);
