using System.Text.Json.Serialization;
using Kv.Core.Rules;
using Kv.Node.Engine.Membership;
using Kv.Node.Engine.Requests;
using Kv.Node.Options;

namespace Kv.Node.Engine.Joining;

/// <summary>What a node reports to nodes without data, to <c>kvnode init</c>, and to a leader that verifies its address.</summary>
/// <param name="Nonce">See <see cref="HostAnswer.Nonce"/>; 0 for a member.</param>
/// <param name="Member">Null for a node without data.</param>
/// <param name="Obstacle">Why the node has not joined or is not promoted yet; empty if there is no known reason.</param>
internal sealed record HostStatus(string Name, ulong Nonce, MemberStatus? Member, string Obstacle) : IPeerDocument
{
    [JsonIgnore]
    public bool IsValid => Member is null
        || (IPeerDocument.HasNoNull(Member.LeaderUrls)
            && (Member.LeaderUrls.Length == 0 || UrlList.Canonical(Member.LeaderUrls) is not null)
            && Array.TrueForAll(Member.Joins, join => join is not null));
}

/// <param name="LeaderUrls">The leader's peer URLs; empty if the member has no leader.</param>
/// <param name="IsServing">True once the client port is open.</param>
internal sealed record MemberStatus(
    ulong ClusterId, ulong Term, string[] LeaderUrls, int Voters, bool IsServing, bool RequiresLogin, JoinProgress[] Joins);

/// <param name="Stage"><c>connecting</c>, <c>snapshot</c>, <c>log</c> or <c>promotion</c>; <c>unknown</c> except on the leader.</param>
internal sealed record JoinProgress(
    [property: JsonNumberHandling(JsonNumberHandling.WriteAsString | JsonNumberHandling.AllowReadingFromString)] ulong Id,
    string Stage,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] ulong? EntriesBehind = null);

/// <summary>A <see cref="JoinRequest"/> as it is sent.</summary>
internal sealed record JoinQuery(ulong ClusterId, ulong Nonce, string Name, string[] PeerUrls, bool StaysLearner = false) : IPeerDocument
{
    [JsonIgnore]
    public bool IsValid => Name.Length > 0 && !Name.Any(char.IsControl) && IPeerDocument.HasNoNull(PeerUrls)
        && UrlList.Canonical(PeerUrls)?.SequenceEqual(PeerUrls) is true;

    public JoinRequest ToRequest() => new(ClusterId, Nonce, Name, PeerUrls, StaysLearner);
}

/// <param name="RecentCommit">The commit index in the response to the previous request.</param>
internal sealed record PromotionQuery(ulong Id, ulong Applied, ulong RecentCommit);

/// <summary>The leader's response to a request to join or to be promoted.</summary>
/// <param name="Obstacle">The reason for waiting, for the log.</param>
internal sealed record JoinReply(JoinAction Action, string Obstacle, ulong Commit, MemberDocument[] Members) : IPeerDocument
{
    [JsonIgnore]
    public bool IsValid => Array.TrueForAll(Members, member => member is { IsValid: true });
}

/// <summary>A request to create a cluster, either with a user root or from saved data.</summary>
/// <param name="Nonce">Identifies the process that was found to be empty.</param>
internal sealed record InitRequest(ulong Nonce = 0, string PasswordHash = "", RestoreSource? Restore = null) : IPeerDocument
{
    [JsonIgnore]
    public bool IsValid => (PasswordHash.Length > 0) == (Restore is null) && Restore is not { Bump: < 0 }
        && Array.TrueForAll(Restore?.DataKeys ?? [], key => key is { Length: Storage.Cipher.KeyBytes });
}

/// <summary>A snapshot file or a backup, as seen from the node that restores it.</summary>
/// <param name="Before">Seconds since 1970.</param>
/// <param name="Bump">The number of revisions to skip.</param>
/// <param name="HasDefaultBump">True if the node may derive a better number from the saved revision.</param>
/// <param name="AllowsOpen">Whether to restore data in which authentication is disabled.</param>
/// <param name="DataKeys">The keys from the user's file; null for none.</param>
/// <param name="WithoutSecrets">Whether to continue without the secrets whose keys are missing.</param>
internal sealed record RestoreSource(
    string File, string Backup, string KeyFile, long? Before, long? Revision, long Bump,
    bool AllowsPartial = false, bool HasDefaultBump = false, bool AllowsOpen = false,
    byte[][]? DataKeys = null, bool WithoutSecrets = false);

/// <param name="ClusterId">0 if no cluster was created.</param>
/// <param name="IsFinal">True if repeating the request will not solve the problem.</param>
/// <param name="Restored">Null if nothing was restored, and from Kv 0.3.0.</param>
internal sealed record InitReply(ulong ClusterId, string Problem = "", bool IsFinal = false, RestoreReport? Restored = null) : IPeerDocument
{
    [JsonIgnore]
    public bool IsValid => IPeerDocument.HasNoNull(Restored?.Warnings ?? []);
}

/// <param name="Summary">The source, revision and time of a restored state.</param>
internal sealed record RestoreReport(string Summary, string[] Warnings);

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(HostStatus))]
[JsonSerializable(typeof(JoinQuery))]
[JsonSerializable(typeof(PromotionQuery))]
[JsonSerializable(typeof(JoinReply))]
[JsonSerializable(typeof(InitRequest))]
[JsonSerializable(typeof(InitReply))]
internal sealed partial class JoinJson : JsonSerializerContext;
