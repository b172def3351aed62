using Kv.PlantedBugs;
using Kv.Simulation.Runs;
using Xunit;

// A planted bug affects the whole process.
[assembly: Xunit.v3.Parallelization(Mode = Xunit.Sdk.ParallelMode.None)]

namespace Kv.Simulation;

[Trait("Tier", "mutants")]
public sealed class MutantTests(ITestOutputHelper output)
{
    public static TheoryData<string> Names =>
    [
        .. Bug.All.Where(bug => bug.Simulator
            is SimulatorKind.Nodes or SimulatorKind.Etcd or SimulatorKind.Join or SimulatorKind.Secrets)
            .Select(bug => bug.Name),
    ];

    [Theory]
    [MemberData(nameof(Names))]
    public void A_planted_bug_is_found(string name)
    {
        var bug = Bug.Named(name);
        var found = MutantTable.Find(bug, seedsMax: 300, bug.FirstSeed);

        Assert.True(found is not null, bug.NotFoundMessage);
        output.WriteLine($"{name}: seed {found.Value.Seed}, {found.Value.Rule}");
        Assert.StartsWith(bug.Rule, found.Value.Rule, StringComparison.Ordinal);
        // The seed must pass without the bug, to exclude other causes.
        Assert.Null(Simulator.Run(MutantTable.OptionsOf(bug, (ulong)found.Value.Seed)).Broken);
    }
}
