using System.Text.Json.Serialization;
using Kv.Core.Auth;
using Kv.Node.Engine.Backups;
using Kv.Node.Engine.Compaction;
using Kv.Node.Engine.Integrity;
using Kv.Node.Engine.Joining;
using Kv.Node.Engine.Membership;
using Kv.Node.Engine.Priorities;
using Kv.Node.Engine.Replication;
using Kv.Node.Engine.Secrets;
using Kv.Node.Engine.Snapshots;
using Kv.Node.Engine.Values;

namespace Kv.Node.Engine.Requests;

/// <summary>The short requests between members, each with its path, types and handler. A request for the leader is never
/// forwarded, so that two members with outdated information cannot send it back and forth.</summary>
internal static class PeerCatalog
{
    private static readonly List<PeerRequest> Rows = [];

    public static readonly PeerRequest<LeaseRenewalRequest, LeaseRenewalResponse> RenewLeases = Add<LeaseRenewalRequest, LeaseRenewalResponse>(new(
        HttpMethod.Post, "/leases",
        static async (engine, query, token) => await engine.Leases.RenewHereAsync(query.Ids, token) is { } ttls ? new(ttls) : null));

    public static readonly PeerRequest<LeaseQuery, LeaseTime> LeaseTimeToLive = Add<LeaseQuery, LeaseTime>(new(
        HttpMethod.Post, "/leases/internal", static (engine, query, token) => new(engine.Leases.TimeToLiveHereAsync(query.Id, token))));

    /// <summary>Only the caller's deadline limits it.</summary>
    public static readonly PeerRequest<MembershipRequestDocument, MembershipResultDocument> ChangeMembership =
        Add<MembershipRequestDocument, MembershipResultDocument>(new(
            HttpMethod.Post, "/members/change",
            static (engine, query, token) => MembershipResultDocument.OfAsync(() => engine.Membership.ChangeHereAsync(query.ToRequest(), token)))
        { IsIdempotent = false, Timeout = Timeout.InfiniteTimeSpan });

    /// <summary>The result of a change whose response was lost, from the member that received the client's request.</summary>
    public static readonly PeerRequest<MembershipRequestDocument, MembershipResultDocument> ClaimChange =
        Add<MembershipRequestDocument, MembershipResultDocument>(new(
            HttpMethod.Post, "/members/change/claim",
            static async (engine, query, token) =>
                await engine.UnansweredChanges.ClaimAsync(query.ToRequest(), token) is { } result ? MembershipResultDocument.Of(result) : null));

    /// <summary>Returns the query once the member in it is the leader.</summary>
    public static readonly PeerRequest<LeaderTransferRequest, LeaderTransferRequest> MoveLeader = Add<LeaderTransferRequest, LeaderTransferRequest>(new(
        HttpMethod.Post, "/members/leader",
        static async (engine, query, token) =>
        {
            await engine.Transfer.MoveToAsync(query.Id, token);
            return query;
        })
    { Timeout = TimeSpan.FromSeconds(30) });

    public static readonly PeerRequest<PriorityQuery, PriorityReport> Priority =
        Add<PriorityQuery, PriorityReport>(new(
            HttpMethod.Post, "/members/priority",
            static (engine, query, _) => new(engine.Priorities.ReportTo(query))));

    /// <summary>Reads all keys, so it takes long.</summary>
    public static readonly PeerRequest<HashQuery, EtcdHashAnswer> Hash = Add<HashQuery, EtcdHashAnswer>(new(
        HttpMethod.Get, "/members/hashkv", static async (engine, query, token) => EtcdHashAnswer.Of(await engine.Hashes.AtAsync(query.Revision, token)))
    { Timeout = TimeSpan.FromSeconds(30) });

    /// <summary>Public, because <c>kvnode check</c> needs it before the node is a member.</summary>
    public static readonly PeerRequest<NoQuery, StoreCapacity> Capacity = Add<NoQuery, StoreCapacity>(new(
        HttpMethod.Get, "/members/room", static (engine, _, _) => new(engine.Store.Capacity))
    { Access = PeerAccess.Anyone });

    public static readonly PeerRequest<NoQuery, FeatureReport> Features = Add<NoQuery, FeatureReport>(new(
        HttpMethod.Get, "/members/features", static (engine, _, _) => new(engine.Releases.Report)));

    /// <summary>A member that is behind may not know the sender yet, and needs its keys to catch
    /// up.</summary>
    public static readonly PeerRequest<DataKeyOffer, DataKeyReport> DataKeys =
        Add<DataKeyOffer, DataKeyReport>(new(
            HttpMethod.Post, "/members/data-keys",
            static (engine, offer, _) => engine.Secrets.Exchange.ReceiveAsync(offer))
        { Access = PeerAccess.AnyHistory });

    public static readonly PeerRequest<NoQuery, LogPosition> Position = Add<NoQuery, LogPosition>(new(
        HttpMethod.Get, "/members/position", static (engine, _, _) => new(engine.ReadPosition())));

    /// <summary>Every request carries the sender's roster in a header. Rejected peers get a response too, so that they reach
    /// their own verdict.</summary>
    public static readonly PeerRequest<NoQuery, string> Roster = Add<NoQuery, string>(new(
        HttpMethod.Get, "/members/roster", static (engine, _, _) => new(engine.Roster.Current.Text))
    { Access = PeerAccess.AnyHistory });

    /// <summary>Declined by a member that has no intact copy.</summary>
    public static readonly PeerRequest<ValueQuery, byte[]> Value = Add<ValueQuery, byte[]>(new(
        HttpMethod.Get, "/members/value",
        static (engine, query, _) => new(engine.Context.Host.Threads.ReadAsync(() => engine.Values.Read(query.Revision, query.SubRevision)))));

    public static readonly PeerRequest<NoQuery, ValueStatus> Values = Add<NoQuery, ValueStatus>(new(
        HttpMethod.Get, "/members/values", static (engine, _, _) => new(engine.ValueStatus)));

    public static readonly PeerRequest<ExpiryQuery, ExpiryReport> Expiry = Add<ExpiryQuery, ExpiryReport>(new(
        HttpMethod.Get, "/members/expiry",
        static (engine, query, _) =>
            new(new ExpiryReport(engine.RevisionAges.LatestOlderThan(query.Retention)))));

    /// <summary>Declined by a member that makes no backups.</summary>
    public static readonly PeerRequest<BackupQuery, BackupReport> Backup = Add<BackupQuery, BackupReport>(new(
        HttpMethod.Get, "/members/backup", static (engine, query, _) => new(engine.Backups?.Serve(query))));

    /// <summary>On a node without data, <see cref="Joiner"/> serves it.</summary>
    public static readonly PeerRequest<NoQuery, HostStatus> HostStatus = Add<NoQuery, HostStatus>(new(
        HttpMethod.Get, "/join/status", static (engine, _, _) => new(engine.Joins.Status))
    { Access = PeerAccess.Certified, Json = JoinJson.Default });

    /// <summary>The timeout includes that of the leader's request to the sender.</summary>
    public static readonly PeerRequest<JoinQuery, JoinReply> Join = Add<JoinQuery, JoinReply>(new(
        HttpMethod.Post, "/join", static async (engine, query, token) => await engine.Joins.Keeper.JoinAsync(query, token))
    { Access = PeerAccess.Certified, Json = JoinJson.Default, Timeout = TimeSpan.FromSeconds(15) });

    /// <summary>Separate from <see cref="ChangeMembership"/>, which older leaders would accept without the checks of a join.</summary>
    public static readonly PeerRequest<PromotionQuery, JoinReply> Promotion = Add<PromotionQuery, JoinReply>(new(
        HttpMethod.Post, "/join/promote", static async (engine, query, token) => await engine.Joins.Keeper.PromoteAsync(query, token))
    { Json = JoinJson.Default });

    /// <summary>Only <see cref="Joiner"/> serves it. A restore can take any time.</summary>
    public static readonly PeerRequest<InitRequest, InitReply> Init = Add<InitRequest, InitReply>(new(HttpMethod.Post, "/join/init", handle: null)
    { Access = PeerAccess.Certified, Json = JoinJson.Default, Timeout = Timeout.InfiniteTimeSpan });

    /// <summary>For a repeated <c>kvnode init</c>. Declined without --join; with it, the sender could also get the hash by joining.</summary>
    public static readonly PeerRequest<NoQuery, string> RootPasswordHash = Add<NoQuery, string>(new(
        HttpMethod.Get, "/join/root",
        static (engine, _, _) => new(engine.Context.Options.Joins ? engine.Store.State.Auth.FindUser(Names.RootUser)?.PasswordHash : null))
    { Access = PeerAccess.Certified });

    public static IReadOnlyList<PeerRequest> All => Rows;

    private static PeerRequest<TQuery, TAnswer> Add<TQuery, TAnswer>(PeerRequest<TQuery, TAnswer> row)
        where TQuery : class
        where TAnswer : class
    {
        Rows.Add(row);
        return row;
    }
}

[JsonSourceGenerationOptions(RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(LeaseRenewalRequest))]
[JsonSerializable(typeof(LeaseRenewalResponse))]
[JsonSerializable(typeof(LeaseQuery))]
[JsonSerializable(typeof(LeaseTime))]
[JsonSerializable(typeof(MembershipRequestDocument))]
[JsonSerializable(typeof(MembershipResultDocument))]
[JsonSerializable(typeof(LeaderTransferRequest))]
[JsonSerializable(typeof(PriorityQuery))]
[JsonSerializable(typeof(PriorityReport))]
[JsonSerializable(typeof(HashQuery))]
[JsonSerializable(typeof(EtcdHashAnswer))]
[JsonSerializable(typeof(StoreCapacity))]
[JsonSerializable(typeof(FeatureReport))]
[JsonSerializable(typeof(DataKeyOffer))]
[JsonSerializable(typeof(DataKeyReport))]
[JsonSerializable(typeof(LogPosition))]
[JsonSerializable(typeof(ValueQuery))]
[JsonSerializable(typeof(ValueStatus))]
[JsonSerializable(typeof(byte[]))]
[JsonSerializable(typeof(ExpiryQuery))]
[JsonSerializable(typeof(ExpiryReport))]
[JsonSerializable(typeof(BackupQuery))]
[JsonSerializable(typeof(BackupReport))]
internal sealed partial class CatalogJson : JsonSerializerContext;

/// <summary>A request for the hash at a revision, with etcd's field name.</summary>
internal sealed record HashQuery([property: JsonPropertyName("revision")] long Revision);

/// <summary>A request for the value of a row.</summary>
internal sealed record ValueQuery(
    [property: JsonPropertyName("revision")] long Revision, [property: JsonPropertyName("sub")] long SubRevision);

/// <summary>A request to make a member the leader.</summary>
internal sealed record LeaderTransferRequest([property: JsonPropertyName("id")] ulong Id);

/// <summary>A request for a lease's remaining time.</summary>
internal sealed record LeaseQuery([property: JsonPropertyName("id")] long Id);

internal sealed record LeaseRenewalRequest([property: JsonPropertyName("ids")] long[] Ids);

/// <param name="Ttls">Granted seconds of each lease, in the order of the request; 0 if the lease does not exist.</param>
internal sealed record LeaseRenewalResponse([property: JsonPropertyName("ttls")] long[] Ttls);

/// <summary>The time of a lease in seconds.</summary>
/// <param name="Remaining">Seconds left; -1 if the lease does not exist.</param>
internal sealed record LeaseTime(
    [property: JsonPropertyName("remaining")] long Remaining,
    [property: JsonPropertyName("granted")] long Granted);
