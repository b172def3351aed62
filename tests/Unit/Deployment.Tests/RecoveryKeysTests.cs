using System.Text;
using Kv.Common.Recovery;
using static Deployment.Tests.Given;

namespace Deployment.Tests;

public sealed class RecoveryKeysTests
{
    private const string KeyId = "f8dc368b56da114b";
    private const string Line = KeyId + " BwcHBwcHBwcHBwcHBwcHBwcHBwcHBwcHBwcHBwcHBwc=";

    private static readonly Inventory Lacking = new() { MissingDataKeys = [KeyId] };

    [Fact]
    public void Only_intact_lines_count_as_keys()
    {
        var file = $"# comment\r\n{Line.Replace("BwcH", "BwcI")}\r\n{Line[..30]}\r\n{Line}\r\n";
        Assert.Equal([Line], DataKeyLines.In(Encoding.UTF8.GetBytes(file)));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_recovery_without_a_needed_key_is_refused_unless_it_may_lose_the_secrets(bool isRepair)
    {
        Assert.Matches($"^refused .*{KeyId}.*-DataKeyFile", Outcome(() => PlanOf(isRepair, Recovery)));

        var plan = PlanOf(isRepair, Recovery with { WithoutSecrets = true });
        Assert.Equal([KeyId], KeysIn(plan).Lost);
        Assert.Contains(plan.Warnings, warning => warning.Contains("lose their values"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_recovery_takes_the_keys_from_the_user_or_from_any_machine(bool isRepair)
    {
        Plan[] plans =
        [
            PlanOf(isRepair, Recovery with { DataKeys = [Line] }),
            PlanOf(isRepair, Recovery with { WithoutSecrets = true }, Line),
        ];
        Assert.All(plans, plan => Assert.Equal([Line], KeysIn(plan).Lines));
        Assert.All(plans, plan => Assert.Empty(KeysIn(plan).Lost));
    }

    private static RecoveryKeys KeysIn(Plan plan) => plan.Steps.OfType<Step.Restore>().Select(s => s.Keys)
        .Concat(plan.Steps.OfType<Step.Salvage>().Select(s => s.Keys)).Single();

    private static Plan PlanOf(bool isRepair, RecoveryRequest request, params string[] onMachines)
    {
        var facts = Cluster("stopped lost lost") with { DataKeys = onMachines };
        if (isRepair)
        {
            var survivor = facts.Machines[0];
            survivor = survivor with { Data = survivor.Data with { Inventory = Lacking } };
            return RecoveryPlan.Repair(facts with { Machines = [survivor] }, request);
        }

        var source = facts.WithSource(5).Source!;
        source = source with { Data = source.Data with { Inventory = Lacking } };
        return RecoveryPlan.Restore(facts with { Source = source }, request);
    }
}
