using System.Text.Json.Serialization;
using Kv.Core.Apply;
using Kv.Node.Engine.Backups;
using Kv.Node.Engine.Integrity;
using Kv.Node.Engine.Membership;
using Kv.Node.Engine.Replication;
using Kv.Node.Engine.Snapshots;
using Kv.Node.Protocol;

namespace Kv.Node.Engine;

/// <summary>Sends short requests to other members; the simulator replaces it. Requests may fail.</summary>
internal interface IPeerQuestions
{
    /// <returns>The granted TTL of each lease in seconds, 0 if the lease does not exist. Null if the member did not
    /// respond or is not the leader.</returns>
    Task<long[]?> RenewLeasesAsync(PeerAddress leader, long[] ids, CancellationToken token);

    /// <summary>Requests the remaining time of a lease from the leader.</summary>
    /// <returns>Null if the member did not respond or is not the leader.</returns>
    Task<LeaseTime?> LeaseTimeToLiveAsync(PeerAddress leader, long id, CancellationToken token);

    /// <summary>Requests the hash of another member's key space at a revision, or at its latest revision if that is
    /// lower. A member that lags behind may lack writes that this member has.</summary>
    /// <returns>The hash with its revision; null if the member did not respond or has compacted the revision.</returns>
    Task<KeySpaceHash?> HashKvAsync(PeerAddress member, long revision, CancellationToken token);

    /// <returns>Null if nothing changed because the member was unreachable or is not the leader.</returns>
    /// <exception cref="EtcdException">The leader refused the change, or did not respond and the outcome is unknown.</exception>
    Task<MembershipResult?> ChangeMembershipAsync(PeerAddress leader, MembershipRequest change, CancellationToken token);

    /// <summary>Fetches the result of a membership change from the member that received the original request and
    /// could not respond (<see cref="UnansweredChanges"/>).</summary>
    /// <returns>Null if there is no result or the member did not respond.</returns>
    Task<MembershipResult?> ClaimChangeAsync(PeerAddress member, MembershipRequest change, CancellationToken token);

    /// <summary>Requests another member's store size and quota.</summary>
    /// <returns>Null if the member did not respond.</returns>
    Task<StoreRoom?> RoomAsync(PeerAddress member, CancellationToken token);

    /// <summary>Requests how far a follower's log is committed.</summary>
    /// <returns>Null if the member did not respond or runs an older release.</returns>
    Task<LogPosition?> PositionAsync(PeerAddress member, CancellationToken token);

    /// <summary>Sends this member's roster and returns that of the other member, even if they conflict.</summary>
    /// <returns>Null if the member did not respond or runs an older release.</returns>
    Task<Roster?> ExchangeRostersAsync(PeerAddress member, Roster own, CancellationToken token);

    /// <summary>Requests the value of a row, which is the same on all members.</summary>
    /// <param name="subRevision">Position of the row within its transaction.</param>
    /// <returns>Null if the member did not respond or does not have the value.</returns>
    Task<byte[]?> ValueAsync(PeerAddress member, long revision, long subRevision, CancellationToken token);

    /// <summary>Requests what another member knows about the backup.</summary>
    /// <param name="after">The index after which the times of entries are needed.</param>
    /// <returns>Null if the member did not respond or makes no backups.</returns>
    Task<BackupReport?> BackupAsync(PeerAddress member, ulong after, CancellationToken token);
}

/// <summary>The time of a lease in seconds.</summary>
/// <param name="Remaining">Seconds left; -1 if the lease does not exist.</param>
internal sealed record LeaseTime(
    [property: JsonPropertyName("remaining")] long Remaining,
    [property: JsonPropertyName("granted")] long Granted);
