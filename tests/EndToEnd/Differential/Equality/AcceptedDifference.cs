using Differential.Model;
using Differential.Play;
using Google.Protobuf;

namespace Differential.Equality;

/// <summary>An intentional difference.</summary>
/// <param name="What">Where the difference is visible.</param>
/// <param name="Reason">Why it is intentional.</param>
internal sealed record AcceptedDifference(string What, string Reason)
{
    /// <summary>Removes the difference from the responses of both servers; null if it is not in a field.</summary>
    public Action<IMessage>? Clear { get; init; }

    /// <summary>Whether the difference explains two different responses (ours, theirs) to a step; null if it never
    /// does.</summary>
    public Func<Step, Answer, Answer, bool>? Covers { get; init; }
}
