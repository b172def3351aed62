using Kv.Core.Rules;
using Kv.Node.Engine.Replication;
using Kv.Node.Engine.Requests;

namespace Kv.Node.Engine.Compaction;

/// <summary>Asks the voters which revisions are older than the retention.</summary>
internal sealed class ExpiryPoll(
    NodeContext node, ReplicatedStore store, PeerCalls calls, IPeerNetwork network, RevisionAges ages)
{
    /// <returns>The latest revision that a majority confirms; null if too few voters responded.</returns>
    public async Task<long?> RunAsync(TimeSpan retention)
    {
        var state = store.State;
        var voters = state.Configuration.Voters;
        var query = new ExpiryQuery(retention);
        var requests = state.Members.Where(member => member.Id != node.MemberId && voters.Contains(member.Id))
            .Select(member => (member.Id, calls.AskAsync(member, PeerCatalog.Expiry, query, node.Stopping)))
            .ToArray();

        List<long> reported = voters.Contains(node.MemberId) ? [ages.LatestOlderThan(retention)] : [];
        List<long> inferred = [];
        foreach (var (voter, request) in requests)
        {
            var reply = await request;
            if (reply.Value is { } report)
            {
                reported.Add(report.Revision);
            }
            else if (reply.Outcome == PeerOutcome.Unsupported && network.TimeOfDayOf(voter) is { } time)
            {
                inferred.Add(ages.LatestOlderThan(retention, time.Earliest));
            }
        }

        return ClockRules.ExpiredRevision([.. reported], [.. inferred], voters.Length)?.Value;
    }
}
