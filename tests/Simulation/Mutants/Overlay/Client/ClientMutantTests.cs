using Kv.PlantedBugs;
using Xunit;

// A planted bug affects the whole process.
[assembly: Xunit.v3.Parallelization(Mode = Xunit.Sdk.ParallelMode.None)]

namespace Kv.ClientSimulation;

[Trait("Tier", "mutants")]
public sealed class ClientMutantTests
{
    public static TheoryData<string> Names => [.. ClientMutantSearch.Bugs.Select(bug => bug.Name)];

    [Theory]
    [MemberData(nameof(Names))]
    public void A_planted_bug_is_found(string name)
    {
        var bug = Bug.Named(name);
        var seed = ClientMutantSearch.Find(bug);

        Assert.True(seed is not null, $"No seed violates the rule {bug.Rule} with {name}.");
        // The seed must pass without the bug, to exclude other causes.
        Assert.Null(ClientMutantSearch.ViolationOf(bug, seed.Value));
    }
}
