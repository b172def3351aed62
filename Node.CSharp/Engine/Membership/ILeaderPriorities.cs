namespace Kv.Node.Engine.Membership;

/// <summary>What a transfer of leadership needs from the priorities of the members.</summary>
internal interface ILeaderPriorities
{
    /// <summary>Returns 0 for a member that has not reported a priority.</summary>
    int PriorityOf(ulong member);

    /// <summary>Announces that an operator moves the leadership. Waits only for the chosen member, and ends
    /// without an error when the token is cancelled.</summary>
    Task AnnounceAsync(ulong chosen, CancellationToken token);
}
