namespace Torture.Hosts;

internal sealed record ClusterSize(int Voters, int Learners = 0)
{
    public static ClusterSize SingleVoter { get; } = new(Voters: 1, Learners: 2);

    public int Members => Voters + Learners;

    /// <inheritdoc/>
    public override string ToString() => Learners == 0 ? $"{Members} members" : $"{Members} members ({Learners} learners)";
}
