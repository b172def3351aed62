using System.Text.Json.Serialization;
using Kv.Client.Core.Locks;
using Kv.Client.Core.Members;
using Kv.Node.Engine.Integrity;
using Kv.Node.Peers;

namespace Kv.Node.Console;

/// <summary>The settings that the console needs before login.</summary>
/// <param name="MayWrite">True if the node was started with <c>--console=write</c>.</param>
/// <param name="HasUsers">True if users must log in.</param>
/// <param name="Name">The cluster's name in the console; may be empty.</param>
/// <param name="Color">The cluster's color in the console; may be empty.</param>
/// <param name="Outage">See <see cref="ClusterStats.FindOutage"/>.</param>
/// <param name="HasAuthority">Whether the cluster has its own certificate authority, which clients must be given.</param>
/// <param name="HasKerberos">Whether people can sign in with their domain accounts.</param>
internal sealed record ConsoleSettings(
    bool MayWrite, bool HasUsers, string Name, string Color, string Version, string? Outage,
    bool HasAuthority, bool HasKerberos);

/// <summary>Requests the first error in a YAML text.</summary>
internal sealed record YamlQuery(string Text);

/// <param name="Line">The line of the first error; 0 if there is none.</param>
/// <param name="Problem">Describes the error.</param>
internal sealed record YamlAnswer(long Line, string? Problem);

/// <summary>The cluster as one member sees it. IDs are hexadecimal, and times are milliseconds since 1970.</summary>
/// <param name="Self">The ID of the responding member.</param>
/// <param name="Time">The responding member's clock.</param>
/// <param name="Leader">Null if there is no known leader.</param>
/// <param name="Outage">See <see cref="ClusterStats.FindOutage"/>.</param>
/// <param name="LeaderSince">When the responding member learned of the leader.</param>
/// <param name="Revision">The latest revision on the responding member.</param>
/// <param name="Bytes">Size of keys, values and history.</param>
/// <param name="Quota">The size at which the store is full.</param>
/// <param name="SpaceAdvice">What to do if it is nearly full.</param>
/// <param name="Backup">Null if the responding member makes no backups.</param>
internal sealed record ClusterView(
    string Self, string Cluster, long Time, string? Leader, string? Outage, long LeaderSince, long Revision, long Keys, long Bytes, long Quota,
    string SpaceAdvice,
    IReadOnlyList<AlarmView> Alarms,
    IReadOnlyList<MemberView> Members,
    BackupView? Backup)
{
    /// <summary>True if users must log in.</summary>
    public bool HasUsers { get; init; }

    /// <summary>Changes with the users and roles, so that pages can follow their permissions.</summary>
    public string AuthRevision { get; init; } = "";

    /// <summary>Counts the healthy voters, like Get-KvClusterStatus.</summary>
    public Voters Voters => Voters.Of(Members.Where(IsVoter).Select(member => member.IsHealthy));

    [JsonConverter(typeof(JsonStringEnumConverter<ClusterHealth>))]
    public ClusterHealth Health =>
        Voters.Judge(Leader is not null, Alarms.Count > 0, Members.All(member => member.IsHealthy));

    /// <summary>Counts the responsive voters after adding one, which has not started yet.</summary>
    public Voters VotersAfterAdding =>
        Voters.Of(Members.Where(IsVoter).Select(member => member.IsResponsive).Append(false));

    /// <summary>Counts the responsive voters after removing a member, by its ID.</summary>
    public Dictionary<string, Voters> VotersAfterRemoving => Members.ToDictionary(
        removed => removed.Id,
        removed => Voters.Of(Members.Where(member => IsVoter(member) && member.Id != removed.Id)
            .Select(member => member.IsResponsive)));

    private static bool IsVoter(MemberView member) => !member.IsLearner;
}

/// <param name="Age">Seconds since the latest restorable point; null if none is known.</param>
/// <param name="IsLate">True if the backup is further behind than a few failed uploads explain.</param>
/// <param name="Problem">Why the backup does not progress; empty if it does.</param>
internal sealed record BackupView(double? Age, bool IsLate, string Problem);

/// <param name="Member">The ID of the member that raised the alarm.</param>
/// <param name="Kind"><c>NOSPACE</c> or <c>CORRUPT</c>.</param>
internal sealed record AlarmView(string Member, string Kind);

/// <param name="Name">Empty until the member has started.</param>
/// <param name="IsConnected">True if the member is connected to the responding member.</param>
/// <param name="IsReporting">True if the member has sent its statistics in the last few seconds.</param>
/// <param name="EtcdRelease">Null unless the member is a connected etcd.</param>
/// <param name="Figures">The member's last statistics; null if its release has no console or the console is disabled.</param>
internal sealed record MemberView(
    string Id, string Name, IReadOnlyList<string> PeerUrls, IReadOnlyList<string> ClientUrls, bool IsLearner, bool IsConnected,
    bool IsJoining, bool IsReporting, string? EtcdRelease, MemberStats? Figures)
{
    /// <summary>Whether the member can help to form a quorum.</summary>
    public bool IsResponsive => IsConnected && Problems.All(problem => problem.Kind != HealthProblem.Stall);

    /// <summary>A connected member that reports nothing, such as etcd, counts as healthy.</summary>
    internal bool IsHealthy => IsConnected && Problems.Count == 0;

    private IReadOnlyList<HealthProblem> Problems => IsReporting ? Figures?.Problems ?? [] : [];
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(ConsoleSettings))]
[JsonSerializable(typeof(ClusterView))]
[JsonSerializable(typeof(YamlQuery))]
[JsonSerializable(typeof(YamlAnswer))]
internal sealed partial class ConsoleJson : JsonSerializerContext;
