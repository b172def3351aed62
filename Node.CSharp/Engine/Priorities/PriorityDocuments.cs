using System.Text.Json.Serialization;
using Kv.Core.Rules;
using Kv.Node.Engine.Requests;

namespace Kv.Node.Engine.Priorities;

/// <summary>A request for a member's <see cref="PriorityReport"/>.</summary>
/// <param name="Choice">The latest choice of a leader that the sender knows; null if there is none.</param>
internal sealed record PriorityQuery([property: JsonPropertyName("choice")] LeaderChoice? Choice)
    : IPeerDocument
{
    [JsonIgnore]
    public bool IsValid => Choice?.IsValid ?? true;
}

/// <summary>How well a member would do as the leader. <see cref="VoterReport"/> explains the
/// fields.</summary>
/// <param name="MajorityMs">Its round trip to a majority; null if that is unknown.</param>
internal sealed record PriorityReport(
    [property: JsonPropertyName("priority")] int Priority,
    [property: JsonPropertyName("fit")] bool IsFit,
    [property: JsonPropertyName("reach")] int Reach,
    [property: JsonPropertyName("majorityMs")] int? MajorityMs,
    [property: JsonPropertyName("choice")] LeaderChoice? Choice) : IPeerDocument
{
    [JsonIgnore]
    public bool IsValid => MajorityMs is null or >= 0 && (Choice?.IsValid ?? true);
}

/// <summary>An operator has moved the leadership to a member.</summary>
/// <param name="Term">The term of the leader that received the request.</param>
/// <param name="Number">Orders the requests within the term.</param>
/// <param name="RemainingMs">For how long the choice still applies.</param>
internal sealed record LeaderChoice(
    [property: JsonPropertyName("member")] ulong Member,
    [property: JsonPropertyName("term")] ulong Term,
    [property: JsonPropertyName("number")] long Number,
    [property: JsonPropertyName("remainingMs")] long RemainingMs)
{
    [JsonIgnore]
    public bool IsValid => RemainingMs >= 0 && RemainingMs <= LeaderPreference.ChoiceMs;
}
