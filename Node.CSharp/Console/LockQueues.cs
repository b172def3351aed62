using System.Text;
using Google.Protobuf;
using Kv.Client.Core.Locks;
using Kv.Core.Apply;
using Kv.Core.Auth;
using Kv.Core.Mvcc;
using Kv.Node.Api.Inventories;
using Kv.Node.Api.Locks;
using Kv.Node.Engine.Replication;
using Kv.Node.Protocol;
using Kv.Node.Storage.Times;

namespace Kv.Node.Console;

/// <summary>Finds the locks and elections for one request of the console. <see cref="LockState"/> decides who
/// holds them.</summary>
/// <param name="now">The cluster's time, in milliseconds since 1970.</param>
internal sealed class LockQueues(ReplicatedStore store, RevisionTimes revisions, Caller caller, long now)
{
    /// <summary>Maximum number of leases that are searched, and of claims in a response.</summary>
    public const int LeasesMax = 10_000;

    /// <summary>Maximum number of bytes returned of a candidate's value, which is usually an
    /// address.</summary>
    public const int ValueMax = 1_000;

    /// <summary>Maximum number of keys per queue that are returned although they are not claims.</summary>
    private const int BlockersMax = 3;

    private readonly StoreState _state = store.State;

    public async ValueTask<QueuesAnswer> FindAsync(QueuesQuery query, CancellationToken token)
    {
        var claims = await FindClaimsAsync(query, token);
        List<QueueFacts> queues = [];
        List<Contender> contenders = [];
        foreach (var group in claims.Take(LeasesMax).GroupBy(claim => ByteString.CopyFrom(claim.Name)))
        {
            var name = group.Key.ToByteArray();
            var queue = new LockState(name, group.Concat(await OldestAsync(new QueueKeys(group.Key), token)));
            contenders.AddRange(queue.Holders.Select(claim => Describe(claim, name, isHolder: true)));
            contenders.AddRange(queue.Waiters.Select(claim => Describe(claim, name, isHolder: false)));
            queues.Add(new QueueFacts(
                name,
                queue.Use == LockUse.Election,
                queue.MaxHolders,
                [.. queue.Blockers.Take(BlockersMax).Select(Describe)],
                HasMoreBlockers: queue.Blockers.Count > BlockersMax));
        }

        return new QueuesAnswer(
            queues, contenders, IsWhole: _state.LeaseCount <= LeasesMax && claims.Count <= LeasesMax);
    }

    private async Task<List<LockEntry>> FindClaimsAsync(QueuesQuery query, CancellationToken token)
    {
        List<LockEntry> claims = [];
        foreach (var lease in _state.Leases.Take(LeasesMax))
        {
            // Checking the end of a key first avoids reading the values of most other keys.
            var decimalEnd = Encoding.ASCII.GetBytes(FormattableString.Invariant($"/{lease.Id}"));
            foreach (var key in _state.LeaseKeys(lease.Id))
            {
                if ((LockClaims.MayBeClaim(key.Span) || key.Span.EndsWith(decimalEnd))
                    && IsShown(key.Span, query)
                    && _state.Get(key, 0) is { } row
                    && await ReadAsync(row, token) is { IsClaim: true } claim)
                {
                    claims.Add(claim);
                    if (claims.Count > LeasesMax)
                    {
                        return claims;
                    }
                }
            }
        }

        return claims;
    }

    /// <summary>Each key below a name affects the places of the others. So like every client, the caller
    /// needs the permission to read all of those keys.</summary>
    private bool IsShown(ReadOnlySpan<byte> key, QueuesQuery query)
    {
        var queue = new QueueKeys(ByteString.CopyFrom(key[..key.LastIndexOf((byte)'/')]));
        return KeyQueries.IsWithin(queue.Prefix.Span, query.Key, query.RangeEnd)
            && KeyQueries.MayRead(_state, caller, queue.Prefix, queue.PrefixEnd);
    }

    /// <summary>Reads enough keys to find all holders, including the keys that are not claims.</summary>
    private async Task<List<LockEntry>> OldestAsync(QueueKeys queue, CancellationToken token)
    {
        var oldest = queue.First;
        oldest.Limit = LockNote.HoldersMax;
        var (error, reply) = _state.Range(oldest);
        StoreErrors.ThrowIfAny(error);
        if (LockState.NeedsAllKeys(reply.More, reply.Rows.Select(row => row.Lease)))
        {
            oldest.Limit = 0;
            (error, reply) = _state.Range(oldest);
            StoreErrors.ThrowIfAny(error);
        }

        List<LockEntry> entries = [];
        foreach (var row in reply.Rows.Where(row => LockState.IsQueued(row.Lease)).Take(LockNote.HoldersMax))
        {
            entries.Add(await ReadAsync(row, token));
        }

        return entries;
    }

    private async ValueTask<LockEntry> ReadAsync(Row row, CancellationToken token)
    {
        // A large value cannot be a note, so it matters only for a candidate.
        if (row.ValueLength > LockNote.BytesMax && EntryWith([]) is { IsClaim: false } other)
        {
            return other;
        }

        var value = await store.Values.ReadAsync(row, token);
        return EntryWith(value[..Math.Min(value.Length, LockNote.BytesMax + 1)].ToArray());

        LockEntry EntryWith(byte[] bytes) =>
            new(row.Key.ToArray(), bytes, row.Lease, row.CreateRevision, row.ModRevision);
    }

    private Contender Describe(LockEntry claim, byte[] name, bool isHolder)
    {
        var (age, isExact) = revisions.AgeOf(claim.CreateRevision, now);
        var value = claim.Note is null ? claim.Value : Encoding.UTF8.GetBytes(claim.Note.ToString());
        return new Contender(
            name,
            claim.Key,
            RowFacts.Of(_state.Get(claim.Key, 0))!,
            claim.CreateRevision,
            value[..Math.Min(value.Length, ValueMax)],
            claim.Note is { } note ? new ClientFacts(note) : null,
            isHolder,
            age / 1_000,
            isExact);
    }

    private Blocker Describe(LockEntry blocker)
    {
        var (age, isExact) = revisions.AgeOf(blocker.CreateRevision, now);
        return new Blocker(
            blocker.Key,
            RowFacts.Of(_state.Get(blocker.Key, 0))!,
            blocker.CreateRevision,
            blocker.IsClaim ? blocker.Name : null,
            age / 1_000,
            isExact);
    }
}
