using System.Collections.Concurrent;
using System.Text.Json.Serialization;
using Kv.Core.Apply;
using Kv.Node.Diagnostics;
using Kv.Node.Engine.Replication;
using Kv.Node.Engine.Requests;
using Kv.Node.Platform;
using Kv.Node.Platform.Threads;
using Kv.Node.Storage;

namespace Kv.Node.Engine.Secrets;

/// <summary>Sends each other member the data keys that it lacks. Keys are only pushed to the addresses of
/// members, so no request returns one.</summary>
internal sealed class DataKeyExchange(
    NodeContext node, ReplicatedStore store, IPeerNetwork network, PeerCalls calls, DataKeyRing ring,
    KeyRecipients recipients)
{
    /// <summary>A member that is down must not hold up a client for longer.</summary>
    private static readonly TimeSpan AttemptTimeout = TimeSpan.FromSeconds(2);

    /// <summary>A report expires even if the connection lasts.</summary>
    private static readonly TimeSpan ReportLifetime = TimeSpan.FromMinutes(1);

    private readonly ConcurrentDictionary<ulong, Report> _reports = new();
    private readonly ConcurrentDictionary<ulong, BackgroundTask> _sending = new();

    /// <summary>Called regularly. Contacts the members that have reconnected, or that lack a key.</summary>
    public void Check()
    {
        if (ring.Keys.IsEmpty || store.State is not { Etcd: null } state)
        {
            return;
        }

        foreach (var member in OthersIn(state))
        {
            if (network.ConnectedFor(member.Id) is { } connected && IsDue(member.Id, connected))
            {
                _sending.GetOrAdd(member.Id, _ => new(node.OnFault)).Start(() => SendAsync(member));
            }
        }

        foreach (var removed in state.RemovedMembers)
        {
            _reports.TryRemove(removed, out _);
            _sending.TryRemove(removed, out _);
        }
    }

    /// <summary>Sends a new key to the connected members at once, so that they need not drop the entry that
    /// names it.</summary>
    public Task SpreadAsync() => Task.WhenAll(
        OthersIn(store.State).Where(member => network.ConnectedFor(member.Id) is not null).Select(SendAsync));

    /// <summary>Stores the keys of another member, and returns the ids of all own keys.</summary>
    /// <returns>Null if the keys could not be stored.</returns>
    public async ValueTask<DataKeyReport?> ReceiveAsync(DataKeyOffer offer)
    {
        if (offer.Keys.Length > 0 && !await TryAddAsync(offer.Keys, offer.Removed ?? []))
        {
            return null;
        }

        return new([.. ring.Keys.Keys]);
    }

    /// <param name="removed">Further members that must not get these keys.</param>
    public async Task<bool> TryAddAsync(byte[][] keys, params ulong[] removed)
    {
        var problem = await node.Host.Threads.ReadAsync(() =>
        {
            try
            {
                recipients.Exclude([.. store.State.RemovedMembers, .. removed]);
                ring.Add(keys);
                return null;
            }
            catch (Exception failure) when (failure is DiskFailureException or InvalidDataException)
            {
                return failure.Message;
            }
        });
        if (problem is not null)
        {
            node.Logger.DataKeyNotStored(problem);
        }

        return problem is null;
    }

    private IEnumerable<Member> OthersIn(StoreState state) =>
        state.Members.Where(member => member.Id != node.MemberId && recipients.Includes(member.Id));

    private bool IsDue(ulong member, TimeSpan connected)
    {
        if (!_reports.TryGetValue(member, out var report))
        {
            return true;
        }

        var age = node.Clock.GetElapsedTime(report.At);
        return age > connected || age > ReportLifetime || MissingAt(member).Length > 0;
    }

    /// <summary>Returns the keys that a member lacked at its last report.</summary>
    private byte[][] MissingAt(ulong member)
    {
        if (_reports.GetValueOrDefault(member)?.Ids is not { } ids)
        {
            return [];
        }

        var missing = ring.Keys.Where(key => !ids.Contains(key.Key));
        return [.. missing.Select(key => key.Value).Take(DataKeyRing.KeysMax)];
    }

    private async Task SendAsync(Member member)
    {
        // The first response may show further keys that the member lacks.
        if (await TryOfferAsync(member) && MissingAt(member.Id).Length > 0)
        {
            await TryOfferAsync(member);
        }
    }

    private async Task<bool> TryOfferAsync(Member member)
    {
        // The keys are read first, because they are stored after their removals.
        var keys = MissingAt(member.Id);
        if (!recipients.Includes(member.Id))
        {
            return false;
        }

        using var bounded = new BoundedToken(node.Clock, AttemptTimeout, default, node.Stopping);
        var offer = new DataKeyOffer(keys, keys.Length > 0 ? recipients.RemovedIn(store.State) : []);
        var at = node.Clock.GetTimestamp();
        try
        {
            var reply = await calls.AskAsync(member, PeerCatalog.DataKeys, offer, bounded.Token);
            if (reply.Value is { } report)
            {
                _reports[member.Id] = new([.. report.Ids], at);
            }

            return reply.Outcome == PeerOutcome.Answered;
        }
        catch (OperationCanceledException)
        {
            // The next check repeats the offer.
            return false;
        }
    }

    /// <param name="Ids">The member's keys.</param>
    /// <param name="At">When the request was sent.</param>
    private sealed record Report(HashSet<ulong> Ids, long At);
}

/// <summary>Data keys for a member to store.</summary>
/// <param name="Removed">See <see cref="KeyRecipients"/>. Null from the previous release.</param>
internal sealed record DataKeyOffer(
    [property: JsonPropertyName("keys")] byte[][] Keys,
    [property: JsonPropertyName("removed")] ulong[]? Removed = null) : IPeerDocument
{
    bool IPeerDocument.IsValid => Array.TrueForAll(Keys, key => key is { Length: Cipher.KeyBytes });
}

/// <summary>The ids of the data keys that a member has stored.</summary>
internal sealed record DataKeyReport([property: JsonPropertyName("ids")] ulong[] Ids);
